/* A store knows neither reasons nor encrypted error texts, and may ignore some fields of a filter. Those criteria are applied here. */
import { InvalidOperationError } from '@litebus/core'
import type {
  Axis,
  BoundedCount,
  MessageChange,
  MessageSummary,
  WorkCount,
  WorkFilter,
  WorkItem,
  WorkStore,
} from '@litebus/core/adapter'
import { filterOfChange, isNewestFirst, statesOfOutcomes } from '@litebus/core/internal'
import { readSituation, reasonOf, type Situation } from '@litebus/processing/internal'
import { noteOnOmitted } from '../families/notes.ts'
import type { Context } from '../options.ts'
import { explain } from '../overviews.ts'
import { readPage } from '../pages.ts'
import { inEachStore } from '../partitions/each-store.ts'
import { largestCounts } from '../partitions/merge.ts'
import type { ExplainedMessage, MessageSelection } from '../service-types.ts'
import { stepFailureOf } from '../steps.ts'
import type { Page, PageRequest } from '../types.ts'
import { currentStepIdOf } from '../workflows/step-ids.ts'
import { factsOf, hasError, isRetryingStep, matches, whyOf, type Loose } from './criteria.ts'
import { describeGaps, searchPayloads } from './search-payloads.ts'

/** A validated selection. */
export type Selector = Loose<MessageSelection>

/** The ids of an action are held in memory. */
const maxIds = 500_000
/** The rows that a bounded count loads, if the store cannot count them. */
const maxExamined = 1000

function needsScan({
  from,
  before,
  handledFrom,
  handledBefore,
  encryptionKey,
  error,
  why,
  activity,
  step,
  outcome,
  payload,
  withoutCancelled,
}: Selector): boolean {
  return (
    withoutCancelled === true ||
    (from ??
      before ??
      handledFrom ??
      handledBefore ??
      encryptionKey ??
      error ??
      why ??
      activity ??
      step ??
      outcome ??
      payload) !== undefined
  )
}

function withState(criteria: Selector): Selector {
  const { state, outcome, why = '', handledFrom, handledBefore } = criteria
  const [only, other] = outcome === undefined ? [] : statesOfOutcomes[outcome]
  if (state === undefined && only !== undefined && other === undefined) return { ...criteria, state: only }
  if (state === undefined && (handledFrom ?? handledBefore) !== undefined)
    return { ...criteria, state: 'succeeded' }
  return state === undefined && ['deadLettered', 'setAside', 'cancelled'].includes(why)
    ? { ...criteria, state: 'parked' }
    : criteria
}

/** Whether a selection can have only waiting and running messages. */
export function listsOnlyQueued(criteria: Selector): boolean {
  const { state } = withState(criteria)
  return state === undefined
    ? (criteria.ids ?? criteria.outcome) === undefined
    : state !== 'parked' && state !== 'succeeded'
}

/** Reads a page of the selected messages. */
export async function listMessages(
  context: Context,
  axis: Axis,
  criteria: Selector,
  request: PageRequest & { readonly limit: number },
): Promise<Page<ExplainedMessage>> {
  const situation = await readSituation(context)
  const page = await listItems(context, axis, criteria, request, situation)
  const items: ExplainedMessage[] = []
  // A selection by reason has to agree with its actions, which examine the whole queue.
  const explaining = criteria.why === undefined ? withoutQueueScan(context, situation) : situation
  for (const item of page.items) {
    const stepFailure = await stepFailureOf(context, item.message)
    items.push({
      ...(await explain(item, explaining)),
      ...(stepFailure && { stepFailure }),
      ...(criteria.step !== undefined && (await currentStepIdOf(context, item.message, situation.instances))),
    })
  }
  return { ...page, items }
}

/** Asks only for the groups of a page whether they have a processor. */
function withoutQueueScan(context: Context, situation: Situation): Situation {
  const answers = new Map<string, Promise<boolean>>()
  const ask = async (axis: Axis, group: string): Promise<boolean> => {
    const found = await inEachStore(context, async ({ store }) => store.hasProcessor?.(axis, group))
    return found.includes(undefined) ? situation.hasProcessor(axis, group) : found.includes(true)
  }
  return {
    ...situation,
    hasProcessor(axis, group) {
      const answer = answers.get(`${axis} ${group}`) ?? ask(axis, group)
      answers.set(`${axis} ${group}`, answer)
      return answer
    },
  }
}

async function listItems(
  context: Context,
  axis: Axis,
  criteria: Selector,
  request: PageRequest & { readonly limit: number },
  situation: Situation,
): Promise<Page<WorkItem>> {
  const accepts = async (item: WorkItem): Promise<boolean> =>
    !needsScan(criteria) ||
    ((criteria.activity === undefined || isRetryingStep(item.message)) &&
      (criteria.withoutCancelled !== true || whyOf(item.message) !== 'cancelled') &&
      matches(criteria, {
        ...factsOf(item.message, await reasonOf(item, situation)),
        keyIds: [item.keyId, item.outcomeKeyId, item.selectedKeyId],
        stepFailure: criteria.error === undefined ? undefined : await stepFailureOf(context, item.message),
      }))
  const { payload, ...filter } = withState(criteria)
  if (payload === undefined)
    return readPage([(range) => context.work.browse(axis, filter, range)], request, () => 0, accepts)
  const found = await searchPayloads(context, { ...filter, axis, payload }, request)
  const verdicts = await Promise.all(found.items.map(accepts))
  return { ...found, items: found.items.filter((_, index) => verdicts[index]) }
}

/** Leaves out what is stored after its start, so that it cannot follow a flood for ever. */
async function* scan(context: Context, axis: Axis, criteria: Selector): AsyncIterable<Page<MessageSummary>> {
  let after: string | undefined
  const end = (await context.timers.state()).now + 1
  const before = new Date(Math.min(criteria.before?.getTime() ?? end, end))
  do {
    const page = await listItems(
      context,
      axis,
      { ...criteria, before },
      { limit: 500, after },
      await readSituation(context),
    )
    yield { ...page, items: page.items.map(({ message }) => message) }
    after = page.next
  } while (after !== undefined)
}

/** A store cannot count dead letters without the cancelled ones, but it can count both of these selections, whose difference they are. */
function withAndOnlyCancelled({
  withoutCancelled,
  ...all
}: Selector): Record<'all' | 'cancelled', Selector> | undefined {
  return withoutCancelled === true && all.state === 'parked' && all.outcome === undefined
    ? { all, cancelled: { ...all, outcome: 'cancelled' } }
    : undefined
}

/** The 100 largest counts of the selected messages. */
export async function countMessages(
  context: Context,
  axis: Axis,
  criteria: Selector,
  by: Parameters<WorkStore['count']>[2] | 'step',
): Promise<readonly WorkCount[]> {
  const parts = withAndOnlyCancelled(criteria)
  if (parts !== undefined) {
    const [all, cancelled] = [
      await countMessages(context, axis, parts.all, by),
      await countMessages(context, axis, parts.cancelled, by),
    ]
    const negated = cancelled.map(({ name, count }) => ({ name, count: -count }))
    return largestCounts([all, negated]).filter(({ count }) => count > 0)
  }
  if (!needsScan(criteria)) {
    if (by !== 'step') return context.work.count(axis, criteria, by)
    const counts =
      axis === 'inbox'
        ? await inEachStore(context, async ({ store }) => store.work.countBySteps?.(criteria))
        : []
    if (counts.every((one) => one !== undefined)) return largestCounts(counts, 100)
  }
  const counts = new Map<string, number>()
  for await (const { items: messages } of scan(context, axis, criteria))
    for (const { state, group, contractName: contract, tenantId: tenant = '', step } of messages) {
      const name = { state, group, contract, tenant, step: step?.name }[by]
      if (name !== undefined) counts.set(name, (counts.get(name) ?? 0) + 1)
    }
  return [...counts]
    .map(([name, count]) => ({ name, count }))
    .sort((a, b) => b.count - a.count)
    .slice(0, 100)
}

/** Counts the selected messages among `maxRows` rows, or among fewer if the store cannot apply all criteria. */
export async function countSome(
  context: Context,
  axis: Axis,
  criteria: Selector,
  maxRows: number,
): Promise<BoundedCount> {
  const parts = withAndOnlyCancelled(criteria)
  if (parts !== undefined) {
    const [all, cancelled] = [
      await countSome(context, axis, parts.all, maxRows),
      await countSome(context, axis, parts.cancelled, maxRows),
    ]
    return { count: Math.max(0, all.count - cancelled.count), isExact: all.isExact && cancelled.isExact }
  }
  const { error, why, payload, encryptionKey, withoutCancelled, ...filter } = withState(criteria)
  if (
    context.work.countAmong !== undefined &&
    withoutCancelled !== true &&
    (error ?? why ?? payload ?? encryptionKey) === undefined
  )
    return context.work.countAmong(axis, filter, maxRows)
  const rows = await context.work.browse(axis, { ...filter, encryptionKey }, { limit: maxExamined + 1 })
  const ids = rows.slice(0, maxExamined).map(({ item }) => item.message.id)
  const isExact = rows.length <= maxExamined
  if (ids.length === 0 || !needsScan(criteria)) return { count: ids.length, isExact }
  const situation = await readSituation(context)
  const { items, next } = await listItems(
    context,
    axis,
    { ...criteria, ids },
    { limit: ids.length + 1 },
    situation,
  )
  return { count: items.length, isExact: isExact && next === undefined }
}

/** Filters that any store can apply, and that together select the messages of a change. */
export interface ChangeFilters {
  readonly filters: readonly WorkFilter[]
  /** The number of those messages. */
  readonly count: number
  /** Names what they leave out. */
  readonly gaps: readonly string[]
  readonly refusal?: string | undefined
}

/** Translates the selection of a change. */
export async function filtersOf(context: Context, change: MessageChange): Promise<ChangeFilters> {
  const { action, axis } = change
  const criteria: Selector = filterOfChange(change)
  if (!needsScan(criteria)) {
    const counts = await context.work.count(axis, criteria, 'state')
    return { filters: [criteria], count: counts.reduce((sum, { count }) => sum + count, 0), gaps: [] }
  }
  const { state } = withState(criteria)
  // Only a purge could reach a message that has finished meanwhile. It removes the attempted first message of a key last.
  const states =
    action === 'purge' && (state ?? criteria.ids ?? criteria.outcome) === undefined
      ? (['awaiting', 'retryScheduled'] as const)
      : [state]
  const selected = await select(context, { ...criteria, axis })
  const { batches } = selected
  return {
    filters: (isNewestFirst(change) ? batches.toReversed() : batches).flatMap((ids) =>
      states.map((one) => ({ ids, state: one })),
    ),
    count: batches.flat().length,
    gaps: describeUnselected([selected]),
  }
}

/** The messages to which an action may apply. */
export interface Selected {
  /** Their ids, oldest first. */
  readonly batches: readonly (readonly string[])[]
  /** The payloads that a search has found deleted. */
  readonly expired: number
  /** The payloads that a search could not read. */
  readonly unreadable: number
  /** The listed messages of which only a step has the selected error. */
  readonly inBackoff: number
}

/** Selects the messages of an action: those that `listMessages` lists, and `accepts` accepts. */
export async function select(
  context: Context,
  { axis = 'inbox', ...criteria }: Selector,
  accepts: (message: MessageSummary) => boolean = () => true,
): Promise<Selected> {
  const found = { batches: [] as string[][], expired: 0, unreadable: 0, inBackoff: 0 }
  let count = 0
  for await (const { items, coverage } of scan(context, axis, criteria)) {
    // A script that cancels or purges by an error must not begin to reach workflows that are still trying.
    const wanted = items.filter(
      ({ failures }) => criteria.activity === 'retry' || hasError(criteria.error, failures.at(-1)),
    )
    const ids = wanted.filter(accepts).map(({ id }) => id)
    if (ids.length > 0) found.batches.push(ids)
    found.inBackoff += items.length - wanted.length
    found.expired += coverage?.expired ?? 0
    found.unreadable += coverage?.unreadable ?? 0
    if ((count += ids.length) > maxIds)
      throw new InvalidOperationError(
        `expected at most ${String(maxIds)} messages in a selection by time, error, reason, payload or encryption key, found more: select a shorter period`,
      )
  }
  // Succeeded messages are listed newest first.
  if (withState(criteria).state === 'succeeded')
    for (const list of [found.batches, ...found.batches]) list.reverse()
  return found
}

/** Names what some selections have left out. */
export function describeUnselected(all: readonly Omit<Selected, 'batches'>[]): string[] {
  const sum = (name: Exclude<keyof Selected, 'batches'>): number =>
    all.reduce((total, one) => total + one[name], 0)
  return [
    ...describeGaps({ expired: sum('expired'), unreadable: sum('unreadable') }),
    ...noteOnOmitted(
      sum('inBackoff'),
      "only a step in its backoff has that error. To select them, add activity: 'retry' (--why step-retry)",
    ),
  ]
}
