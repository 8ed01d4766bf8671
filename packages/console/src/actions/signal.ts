import type { Permissions } from '../http/access.ts'
import { HttpError } from '../http/errors.ts'
import { reasonOf } from '../http/form.ts'
import { actionForm, card, detail, facts, notice, reasonField, urlOf } from '../ui/components.ts'
import { element, tag } from '../ui/elements.ts'
import { messageLink } from '../ui/messages.ts'
import type { View, Visit } from '../visit.ts'

export const signalPermissions: Permissions = ['act', 'signal']

function addressOf({ query }: Visit): Record<'id' | 'step' | 'signal', string> {
  const { id = '', step = '', signal = '' } = Object.fromEntries(query)
  return { id, step, signal }
}

/** The form that sends a signal to a waiting step. */
export async function signalPage(visit: Visit): Promise<View> {
  const { operations, read } = visit
  const { id, step, signal } = addressOf(visit)
  const details = await read(operations.message('inbox', id))
  if (details?.steps?.some(({ name, signals }) => name === step && signals?.includes(signal)) !== true)
    throw new HttpError(409, 'This step does not wait for this signal. Reload the page of its message.')
  const refusal = await read(operations.redriveRefusal())
  if (refusal !== undefined) throw new HttpError(409, `This console may not send signals: ${refusal}.`)
  return {
    heading: 'Send signal',
    content: card(
      '1 signal would be sent',
      facts({ Workflow: messageLink(details.message), Step: step, Signal: signal }),
      notice('warning', 'The workflow continues as if the application had sent it. This cannot be undone.'),
      actionForm(
        urlOf('signal', { id, step, signal }),
        'Send signal',
        tag(
          'label',
          'Payload',
          element('textarea', {
            name: 'body',
            rows: 8,
            required: true,
            spellcheck: 'false',
            autocomplete: 'off',
          }),
          detail('Unless the console has this contract, only the JSON syntax is checked.'),
        ),
        tag(
          'label',
          'Version of the contract',
          element('input', { name: 'version', type: 'number', min: 1, required: true }),
        ),
        reasonField(visit),
      ),
    ),
  }
}

/** Sends the signal, if its step still waits. */
export async function confirmSignal(visit: Visit, form: URLSearchParams): Promise<string> {
  const request = { ...addressOf(visit), body: form.get('body') ?? '', version: Number(form.get('version')) }
  const { count } = await visit.signals.act(request, { actor: visit.access.actor, reason: reasonOf(form) })
  if (count === 0)
    throw new HttpError(409, 'This step has its signal already, or its job has ended. Nothing was changed.')
  return urlOf('message', { axis: 'inbox', id: request.id })
}
