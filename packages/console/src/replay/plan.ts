import { definedOptions } from '@litebus/core/internal'
import type { ReplayFilter, ReplayPlan, ReplayReceivers } from '@litebus/operations'
import { signatureOf, timeOf } from '../http/form.ts'
import {
  actionForm,
  card,
  countField,
  currentUrl,
  empty,
  hiddenField,
  partOf,
  reasonField,
  table,
  urlOf,
} from '../ui/components.ts'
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
    return filter && planCards(await operations.planReplay({ ...filter, ...receiversOf(visit) }), visit)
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

function planCards(
  { retained, omitted = [], warnings, refusal, choices }: ReplayPlan,
  visit: Visit,
): Content {
  const count = retained?.count ?? 0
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
      actionForm(
        currentUrl(visit, { total: String(count) }),
        'Replay',
        rateField(),
        reasonField(visit),
        countField(count),
      ),
  )
}

export async function startReplay(visit: Visit, form: URLSearchParams): Promise<string> {
  const { operations } = visit
  const filter = filterOf(visit.query)
  if (filter === undefined) throw new HttpError(400, 'Select what to replay. Nothing was changed.')
  const rate = rateOf(form)
  const signature = signatureOf(visit, form)
  if (form.get('count')?.trim() !== visit.query.get('total'))
    throw new HttpError(400, 'Type the count of the plan to confirm. Nothing was changed.')
  // With an aborted signal, the call only records the replay.
  const { id } = await operations.replay({
    ...filter,
    ...receiversOf(visit),
    ...signature,
    signal: AbortSignal.abort(),
  })
  visit.replays.start(operations, id, rate)
  return urlOf('replays')
}

function receiversOf({ query, services }: Visit): ReplayReceivers {
  const [toAll, asTyped] = ['all', 'as-typed'].map((name) => query.get(name) === 'on')
  return { toAll, asTyped, services: services.flatMap(({ name }) => name ?? []) }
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
