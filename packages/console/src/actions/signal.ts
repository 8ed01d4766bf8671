import type {
  ActionApproval,
  ActionResult,
  MessageSelection,
  SignalRequest,
  SignalSelection,
} from '@litebus/operations'
import { describePlan } from '@litebus/operations/internal'
import { HttpError } from '../http/errors.ts'
import { signatureOf } from '../http/form.ts'
import { actionForm, inputField, payloadField, reasonField, urlOf } from '../ui/components.ts'
import type { Content } from '../ui/elements.ts'
import { counted, formatCount } from '../ui/format.ts'
import { messageLink } from '../ui/messages.ts'
import {
  parameterForm,
  planCard,
  planLayout,
  choiceRows,
  isChosen,
  refusalNotice,
  selectionRow,
} from '../ui/plan.ts'
import { pageSize, type View, type Visit } from '../visit.ts'
import { approvalOf, confirmationUrl, approvalFields, requireOperator } from './approval.ts'
import { asTypedField, explainingSchema, requireExactNumbers } from './as-typed.ts'
import { readSelection } from './selection.ts'
import { resultQuery } from './result.ts'

function addressOf({ query }: Visit): Record<'id' | 'step' | 'signal', string> {
  const { id = '', step = '', signal = '' } = Object.fromEntries(query)
  return { id, step, signal }
}

/** The form that sends a signal to a waiting step. */
export async function signalPage(visit: Visit): Promise<View> {
  const { operations } = visit
  const { id, step, signal } = addressOf(visit)
  const details = await operations.message('inbox', id)
  if (details?.steps?.some(({ name, signals }) => name === step && signals?.includes(signal)) !== true)
    throw new HttpError(409, 'This step does not wait for this signal. Reload the page of its message.')
  await requireOperator(visit, 'send signals')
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
        payloadFields(visit, signal),
        reasonField(visit),
      ),
    ),
  }
}

/** Sends the signal, if its step still waits. */
export async function confirmSignal(visit: Visit, form: URLSearchParams): Promise<string> {
  const request = { ...addressOf(visit), ...payloadOf(form) }
  const { count } = await send(visit, request, signatureOf(visit, form))
  if (count === 0)
    throw new HttpError(409, 'This step has its signal already, or its job has ended. Nothing was changed.')
  return urlOf('message', { axis: 'inbox', id: request.id })
}

/** The plan of one signal for all workflows of a selection. */
export async function signalsPage(visit: Visit): Promise<View> {
  const selection = readSelection(visit.query)
  const keepIfFailed = isChosen(visit.query, 'keepIfFailed')
  const signal = visit.query.get('signal')?.trim() || (await awaitedSignal(selection, visit))
  const plan =
    signal === undefined
      ? undefined
      : await visit.operations.preview({ action: 'signal', ...selection, signal, keepIfFailed })
  const query = new URLSearchParams(visit.query)
  query.set('signal', signal ?? '')
  return {
    heading: 'Send signal',
    section: 'workflows',
    content: planLayout(
      planCard(
        plan ? describePlan('signal', plan, formatCount) : 'Name the signal to see its plan.',
        {
          Selection: selectionRow(selection),
          Signal: parameterForm({ ...visit, query }, 'signal', 'Contract of the signal'),
          ...choiceRows(visit, plan?.choices ?? [], ['keepIfFailed']),
        },
        plan ? [...plan.omitted, ...plan.notes] : [],
        refusalNotice(plan?.refusal),
      ),
      plan !== undefined &&
        plan.count > 0 &&
        plan.refusal === undefined &&
        actionForm(
          confirmationUrl({ query }, plan),
          `Send ${counted(plan.count, 'signal')}`,
          payloadFields(visit, signal ?? ''),
          approvalFields('signal', visit, plan),
        ),
    ),
  }
}

/** Sends the signal to no more workflows than its preview has counted. */
export async function confirmSignals(visit: Visit, form: URLSearchParams): Promise<string> {
  const approval = approvalOf('signal', visit, form)
  const { signal } = addressOf(visit)
  const keepIfFailed = isChosen(visit.query, 'keepIfFailed')
  const request = { ...readSelection(visit.query), ...payloadOf(form), signal, keepIfFailed }
  const result = await send(visit, request, approval)
  if (result.count === 0)
    throw new HttpError(409, 'These workflows have the signal already, or have ended. Nothing was changed.')
  return urlOf('audit', resultQuery('signal', result, approval))
}

function send(
  visit: Visit,
  request: (SignalRequest | SignalSelection) & { body: string },
  approval: ActionApproval,
): Promise<ActionResult> {
  const explain = explainingSchema(visit, { ...request, contract: request.signal })
  return visit.operations.act({ action: 'signal', ...request }, approval).catch(explain)
}

/** The signal for which the first waiting workflow of a selection waits. */
async function awaitedSignal(selection: MessageSelection, visit: Visit): Promise<string | undefined> {
  const { items } = await visit.operations.messages({ ...selection, limit: pageSize })
  const waiting = items.find(({ message }) => message.step?.activity === 'signal')?.message
  const details = waiting && (await visit.operations.message('inbox', waiting.id))
  return details?.steps?.flatMap(({ signals = [] }) => signals)[0]
}

function payloadFields(visit: Visit, signal: string): Content {
  const version = visit.versionOf(signal)
  return [
    payloadField(8, 'Unless the console has this contract, only the JSON syntax is checked.'),
    inputField(
      'Version of the contract',
      { name: 'version', type: 'number', min: 1, required: true, value: version },
      [
        version === undefined &&
          `This console does not have the contract. Enter the version with which the code defines ${signal}, such as 1. `,
        'A higher version than the workflow knows makes it wait for a deployment.',
      ],
    ),
    asTypedField(),
  ]
}

function payloadOf(form: URLSearchParams): { body: string; version: number } {
  requireExactNumbers(form)
  return { body: form.get('body') ?? '', version: Number(form.get('version')) }
}
