import type { MessageSelection } from '@litebus/operations'
import type { Permissions } from '../http/access.ts'
import { HttpError } from '../http/errors.ts'
import { reasonOf } from '../http/form.ts'
import {
  actionForm,
  buttons,
  choices,
  countField,
  detail,
  link,
  reasonField,
  urlOf,
} from '../ui/components.ts'
import { element, tag, type Content } from '../ui/elements.ts'
import { selectionFacts } from '../ui/filters.ts'
import { counted } from '../ui/format.ts'
import { messageLink } from '../ui/messages.ts'
import { parameterForm, planCard, planLayout, selectionSummary } from '../ui/plan.ts'
import { pageSize, type View, type Visit } from '../visit.ts'
import { approvalOf, confirmationUrl, needsCount } from './approval.ts'
import { asTypedField, requireExactNumbers } from './as-typed.ts'
import { readSelection, selectionUrl } from './selection.ts'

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
  await requireOperator(visit)
  return {
    heading: 'Send signal',
    section: 'workflows',
    content: planLayout(
      planCard(
        '1 signal would be sent.',
        { Workflow: messageLink(details.message), Step: step, Signal: signal },
        ['The workflow continues as if the application had sent it. This cannot be undone.'],
      ),
      actionForm(
        urlOf('signal', { id, step, signal }),
        'Send signal',
        payloadFields(visit.versionOf(signal)),
        reasonField(visit),
      ),
    ),
  }
}

/** Sends the signal, if its step still waits. */
export async function confirmSignal(visit: Visit, form: URLSearchParams): Promise<string> {
  const request = { ...addressOf(visit), ...payloadOf(form) }
  const { count } = await visit.operations.act(
    { action: 'signal', ...request },
    { actor: visit.access.actor, reason: reasonOf(form) },
  )
  if (count === 0)
    throw new HttpError(409, 'This step has its signal already, or its job has ended. Nothing was changed.')
  return urlOf('message', { axis: 'inbox', id: request.id })
}

/** The plan of one signal for all workflows of a selection. */
export async function signalsPage(visit: Visit): Promise<View> {
  const selection = readSelection(visit.query)
  const keepIfFailed = keepsIfFailed(visit)
  const signal = visit.query.get('signal')?.trim() || (await awaitedSignal(selection, visit))
  const plan =
    signal === undefined
      ? undefined
      : await visit.read(visit.operations.preview({ action: 'signal', ...selection, signal, keepIfFailed }))
  if (plan !== undefined) await requireOperator(visit)
  const query = new URLSearchParams(visit.query)
  query.set('signal', signal ?? '')
  return {
    heading: 'Send signal',
    section: 'workflows',
    content: planLayout(
      planCard(
        plan
          ? `${counted(plan.count, 'workflow')} would get the signal.`
          : 'Name the signal to see its plan.',
        {
          Selection: selectionSummary(
            selectionFacts(selection),
            selection.ids,
            link(selectionUrl('messages', selection), 'Show the selection'),
          ),
          Signal: parameterForm({ ...visit, query }, 'signal', 'Contract of the signal'),
          'A dead letter': buttons(
            choices(visit, 'keep-if-failed', keepIfFailed ? 'on' : 'off', ['off', 'on'], (one) =>
              one === 'on' ? 'Keep it for a redrive' : 'Leave out',
            ),
          ),
        },
        plan?.notes ?? [],
      ),
      plan !== undefined &&
        plan.count > 0 &&
        actionForm(
          await confirmationUrl(visit, query, plan),
          `Send ${counted(plan.count, 'signal')}`,
          payloadFields(visit.versionOf(signal ?? '')),
          reasonField(visit),
          needsCount('signal', plan.count) && countField(plan.count),
        ),
    ),
  }
}

/** Sends the signal to no more workflows than its preview has counted. */
export async function confirmSignals(visit: Visit, form: URLSearchParams): Promise<string> {
  const approval = await approvalOf('signal', visit, form)
  const { signal } = addressOf(visit)
  const { count } = await visit.operations.act(
    {
      action: 'signal',
      ...readSelection(visit.query),
      ...payloadOf(form),
      signal,
      keepIfFailed: keepsIfFailed(visit),
    },
    approval,
  )
  if (count === 0)
    throw new HttpError(409, 'These workflows have the signal already, or have ended. Nothing was changed.')
  return urlOf('audit', { done: 'signal', changed: String(count) })
}

function keepsIfFailed({ query }: Visit): true | undefined {
  return query.get('keep-if-failed') === 'on' || undefined
}

/** The signal for which the first waiting workflow of a selection waits. */
async function awaitedSignal(selection: MessageSelection, visit: Visit): Promise<string | undefined> {
  const { items } = await visit.read(visit.operations.messages({ ...selection, limit: pageSize }))
  const waiting = items.find(({ message }) => message.step?.activity === 'signal')?.message
  const details = waiting && (await visit.read(visit.operations.message('inbox', waiting.id)))
  return details?.steps?.flatMap(({ signals = [] }) => signals)[0]
}

async function requireOperator({ operations, read }: Visit): Promise<void> {
  const refusal = await read(operations.redriveRefusal())
  if (refusal !== undefined) throw new HttpError(409, `This console may not send signals: ${refusal}.`)
}

function payloadFields(version: number | undefined): Content {
  return [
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
      element('input', { name: 'version', type: 'number', min: 1, required: true, value: version }),
      detail('As the workflow declares it. A higher version makes the workflow wait for a deployment.'),
    ),
    asTypedField(),
  ]
}

function payloadOf(form: URLSearchParams): { body: string; version: number } {
  requireExactNumbers(form)
  return { body: form.get('body') ?? '', version: Number(form.get('version')) }
}
