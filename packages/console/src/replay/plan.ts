import { definedOptions } from '@litebus/core/internal'
import type { ActionPlan, ReplayAction, ReplayFilter } from '@litebus/operations'
import { approvalFields, approvalOf, confirmationUrl } from '../actions/approval.ts'
import { timeOf } from '../http/form.ts'
import { actionForm, card, empty, hiddenField, notice, partOf, table, urlOf } from '../ui/components.ts'
import { element, tag, type Content } from '../ui/elements.ts'
import { counted, formatTime } from '../ui/format.ts'
import { choiceRows, planCard, planLayout, refusalNotice } from '../ui/plan.ts'
import type { View, Visit } from '../visit.ts'
import { HttpError } from '../http/errors.ts'
import { rateField, rateOf } from './list.ts'
import { withReadableTimes } from '../ui/words.ts'

const labels = {
  to: 'To the service',
  group: 'Or to the group',
  stream: 'Stream',
  contract: 'Contract',
  message: 'Message id',
  key: 'Ordering key',
  tenant: 'Tenant',
  newestOnly: 'Newest only',
  from: 'Stored from (UTC)',
  before: 'Stored before (UTC)',
}

type Field = keyof typeof labels

/** Selects messages, and shows the plan with the form that starts it. */
export async function replayPage(visit: Visit): Promise<View> {
  const { query, operations } = visit
  const planned = async (): Promise<Content> => {
    const filter = filterOf(query)
    if (filter !== undefined) return planCards(await operations.preview(actionOf(filter, visit)), visit)
    return (
      query.has('newestOnly') &&
      notice('warning', 'Select what to replay: fill in at least one field other than “Newest only”.')
    )
  }
  const inputs = Object.entries(labels).map(([name, label]) => {
    const type = name === 'from' || name === 'before' ? 'datetime-local' : undefined
    return tag('label', label, element('input', { name, type, value: query.get(name) ?? undefined }))
  })
  return {
    heading: 'New replay',
    section: 'replays',
    content: [
      card(
        'Selection',
        tag(
          'p',
          'A replay to a service includes its commands, and other subscribers skip it. Under “Newest only”, list the contracts whose handlers overwrite data: separate them with spaces, or with commas if they replace each other.',
        ),
        tag('form.filters', hiddenField('page', 'replay'), inputs, tag('button', 'Show the plan')),
      ),
      await partOf('The plan', planned()),
    ],
  }
}

function planCards(plan: ActionPlan, visit: Visit): Content {
  const { count, refusal, choices } = plan
  const { retained, selected = [], omitted = [], warnings = [] } = plan.replay ?? {}
  return planLayout(
    [
      planCard(
        `${counted(count, 'message')} ${refusal ? 'selected. Nothing would be replayed' : 'would be replayed'}.`,
        {
          Stored: retained && `from ${formatTime(retained.firstAt)} to ${formatTime(retained.lastAt)}`,
          ...choiceRows(visit, choices, ['toAll', 'asTyped']),
        },
        warnings.map(withReadableTimes),
        refusalNotice(refusal),
        retained === undefined && empty('No retained message matches.'),
      ),
      selected.length > 0 &&
        card(
          'Selected',
          table(selected, '', {
            Contract: ({ contractName }) => contractName,
            'Command to': ({ receiver }) => receiver,
            Messages: ({ count }) => count,
          }),
        ),
      card(
        'Omitted',
        table(omitted, 'No retained message of this range is omitted.', {
          Contract: ({ contractName }) => contractName,
          Receiver: ({ receiver }) => receiver,
          Cause: ({ isSuperseded }) => (isSuperseded ? 'Replaced by a newer message' : 'Not selected'),
          Messages: ({ count }) => count,
        }),
      ),
    ],
    retained &&
      refusal === undefined &&
      actionForm(confirmationUrl(visit, plan), 'Replay', rateField(), approvalFields('replay', visit, plan)),
  )
}

export async function startReplay(visit: Visit, form: URLSearchParams): Promise<string> {
  const { operations } = visit
  const filter = filterOf(visit.query)
  if (filter === undefined) throw new HttpError(400, 'Select what to replay. Nothing was changed.')
  const rate = rateOf(form)
  const approval = approvalOf('replay', visit, form)
  const { actionId, replay } = await operations.act(
    { ...actionOf(filter, visit), recordOnly: true },
    approval,
  )
  if (replay?.isFinished !== true) visit.replays.start(operations, actionId, rate)
  return urlOf('replays')
}

function actionOf(filter: ReplayFilter, { query, services }: Visit): ReplayAction {
  const [toAll, asTyped] = ['all', 'as-typed'].map((name) => query.get(name) === 'on')
  return { action: 'replay', ...filter, toAll, asTyped, services: services.flatMap(({ name }) => name ?? []) }
}

/** Undefined if nothing is selected. */
function filterOf(query: URLSearchParams): ReplayFilter | undefined {
  const list = (name: Field): string[] | undefined => {
    const values = query.getAll(name).filter((value) => value !== '')
    return values.length === 0 ? undefined : values
  }
  const time = (name: Field): Date | undefined => list(name) && timeOf(query, name)
  const filter = definedOptions<ReplayFilter>({
    to: list('to')?.[0],
    group: list('group')?.[0],
    streams: list('stream'),
    contracts: list('contract'),
    ids: list('message')?.map((id) => id.trim().toLowerCase()),
    orderingKeys: list('key'),
    tenants: list('tenant'),
    from: time('from'),
    before: time('before'),
  })
  const sets = list('newestOnly')
    ?.join(' ')
    .split(',')
    .map((part) => part.trim())
    .join(',')
    .match(/\S+/gu)
  return Object.keys(filter).length === 0
    ? undefined
    : { ...filter, ...(sets && { newestOnly: sets.map((set) => set.split(',')) }) }
}
