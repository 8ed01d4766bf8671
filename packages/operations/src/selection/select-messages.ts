/* A store knows neither reasons nor encrypted error texts, and may ignore some fields of a filter. Those criteria are applied here. */
import { InvalidOperationError } from '@litebus/core'
import type {
  Axis,
  BoundedCount,
  MessageChange,
  MessageState,
  MessageSummary,
  WorkCount,
  WorkFilter,
  WorkItem,
  WorkStore,
} from '@litebus/core/adapter'
import { isNewestFirst } from '@litebus/core/internal'
import { readSituation, reasonOf, type Situation } from '@litebus/processing/internal'
import { noteOnCount, type Note } from '../notes/note.ts'
import type { Context, StoreContext } from '../options.ts'
import { explain } from '../overviews.ts'
import { readPage } from '../pages.ts'
import { inEachStore } from '../partitions/each-store.ts'
import { collect, largestCounts } from '../partitions/merge.ts'
import type { ExplainedMessage } from '../service-types.ts'
import { stepFailureOf } from '../steps.ts'
import { sumOf } from '../sum.ts'
import type { Page, PageRequest } from '../types.ts'
import { currentStepIdOf } from '../workflows/step-ids.ts'
import { factsOf, hasError, isRetryingStep, matches } from './criteria.ts'
import { noteOnGaps, searchPayloads } from './search-payloads.ts'
import { resolveSelection, statesOf, unfinishedStates, type Selection, type Selector } from './resolve.ts'
import { skippedAmong } from '../skipped-letters.ts'
import { listOfAttempted } from './attempted.ts'

/** The ids of an action are held in memory. */
const maxIds = 500_000
/** The rows that a bounded count loads, if the store cannot count them. */
const maxExamined = 1000

/** The criteria that are checked again here. */
const rechecked = [
  'from',
  'before',
  'handledFrom',
  'handledBefore',
  'encryptionKey',
  'step',
  'outcome',
] as const

function needsScan(selector: Selector): boolean {
  return (
    rechecked.some((name) => selector[name] !== undefined) ||
    selector.activity !== undefined ||
    isBeyondStore(selector)
  )
}

function isBeyondStore({ error, why, payload, category }: Selector): boolean {
  return (error ?? why ?? payload ?? category) !== undefined
}

/** Reads a page of the selected messages. */
export async function listMessages(
  context: Context,
  axis: Axis,
  selection: Selection,
  request: PageRequest & { readonly limit: number },
): Promise<Page<ExplainedMessage>> {
  const criteria = await resolveSelection(context, axis, selection)
  const situation = await readSituation(context)
  const page = await listItems(context, axis, criteria, { ...request, mayStopEarly: true }, situation)
  const items: ExplainedMessage[] = []
  // A selection by reason has to agree with its actions, which examine the whole queue.
  const explaining = criteria.why === undefined ? withoutQueueScan(context, situation) : situation
  const skipped = await skippedAmong(context, axis, page.items)
  for (const item of page.items) {
    const stepFailure = await stepFailureOf(context, item.message)
    items.push({
      ...(await explain(item, explaining, { isSkipped: skipped.has(item.message.id) })),
      ...(stepFailure && { stepFailure }),
      ...(criteria.step !== undefined && (await currentStepIdOf(context, item.message, situation.instances))),
    })
  }
  return { ...page, items }
}

/** Asks only for the groups of a page whether they have a processor. */
function withoutQueueScan(context: Context, situation: Situation): Situation {
  const answers = new Map<string, Promise<boolean>>()
  const ask = async (axis: Axis, group: string): Promise<boolean> =>
    (await inEachStore(context, ({ store }) => store.hasProcessor(axis, group))).includes(true)
  return {
    ...situation,
    hasProcessor: (axis, group) => answers.getOrInsertComputed(`${axis} ${group}`, () => ask(axis, group)),
  }
}

/** Only a list for a reader may stop early. Actions and counts read on to the end. */
async function listItems(
  context: Context,
  axis: Axis,
  criteria: Selector,
  { mayStopEarly, ...request }: PageRequest & { readonly limit: number; readonly mayStopEarly?: true },
  known?: Situation,
): Promise<Page<WorkItem>> {
  const situation = known ?? (await readSituation(context))
  const accepts = async (item: WorkItem): Promise<boolean> =>
    !needsScan(criteria) ||
    ((criteria.activity === undefined || isRetryingStep(item.message)) &&
      (criteria.category === undefined || criteria.category === item.message.failures.at(-1)?.category) &&
      matches(
        { ...criteria, state: undefined },
        {
          ...factsOf(item.message, await reasonOf(item, situation)),
          keyIds: [item.keyId, item.outcomeKeyId, item.selectedKeyId],
          stepFailure: criteria.error === undefined ? undefined : await stepFailureOf(context, item.message),
        },
      ))
  const { payload, ...filter } = criteria
  if (payload === undefined) {
    const attempted = mayStopEarly && listOfAttempted(context, axis, filter)
    const list = attempted ?? ((range) => context.work.browse(axis, filter, range))
    const page = await readPage(
      [list],
      request,
      () => 0,
      (item) => item !== undefined && accepts(item),
    )
    return { ...page, items: page.items.filter((item) => item !== undefined) }
  }
  const found = await searchPayloads(context, { ...filter, axis, payload }, request)
  const verdicts = await Promise.all(found.items.map(accepts))
  return { ...found, items: found.items.filter((_, index) => verdicts[index]) }
}

/** Leaves out what is stored after its start, so that it cannot follow a flood for ever. */
export async function* scan(
  context: Context,
  axis: Axis,
  criteria: Selector,
): AsyncIterable<Page<MessageSummary>> {
  let after: string | undefined
  const end = (await context.timers.state()).now + 1
  const before = new Date(Math.min(criteria.before?.getTime() ?? end, end))
  do {
    const page = await listItems(context, axis, { ...criteria, before }, { limit: 500, after })
    yield { ...page, items: page.items.map(({ message }) => message) }
    after = page.next
  } while (after !== undefined)
}

/** The 100 largest counts of the selected messages. */
export async function countMessages(
  context: Context,
  axis: Axis,
  selection: Selection,
  by: Parameters<WorkStore['count']>[2] | 'step',
): Promise<readonly WorkCount[]> {
  const criteria = await resolveSelection(context, axis, selection)
  const counts = await countBy(context, axis, criteria, by)
  const parked = by === 'state' ? counts.find(({ name }) => name === 'parked')?.count : undefined
  if (parked === undefined || criteria.parked === 'failed') return counts
  // A store counts cancelled messages as dead letters.
  const [cancelled] = await countBy(context, axis, { ...criteria, state: 'parked', parked: 'cancelled' }, by)
  const count = cancelled?.count ?? 0
  const moved = [
    { name: 'parked', count: -count },
    { name: 'cancelled', count },
  ]
  return largestCounts([counts, moved]).filter((one) => one.count > 0)
}

async function countBy(
  context: Context,
  axis: Axis,
  criteria: Selector,
  by: Parameters<typeof countMessages>[3],
): Promise<readonly WorkCount[]> {
  if (!needsScan(criteria)) {
    if (by !== 'step') return context.work.count(axis, criteria, by)
    if (axis === 'outbox') return []
    return largestCounts(await inEachStore(context, ({ store }) => store.work.countBySteps(criteria)), 100)
  }
  const counts = new Map<string, number>()
  for await (const { items: messages } of scan(context, axis, criteria))
    for (const { state, group, contractName: contract, tenantId: tenant = '', step } of messages) {
      const name = { state, group, contract, tenant, step: step?.name }[by]
      if (name !== undefined) counts.set(name, (counts.get(name) ?? 0) + 1)
    }
  return largestCounts([[...counts].map(([name, count]) => ({ name, count }))], 100)
}

/** Counts the selected messages of one store among `maxRows` rows, or among fewer if the store cannot apply all criteria. */
export async function countSome(
  context: StoreContext,
  axis: Axis,
  selection: Selection,
  maxRows: number,
): Promise<BoundedCount> {
  const criteria = await resolveSelection(context, axis, selection)
  if (!isBeyondStore(criteria) && criteria.encryptionKey === undefined)
    return context.work.countAmong(axis, criteria, maxRows)
  const rows = await context.work.browse(axis, criteria, { limit: maxExamined + 1 })
  const ids = rows.slice(0, maxExamined).map(({ item }) => item.message.id)
  const isExact = rows.length <= maxExamined
  if (ids.length === 0 || !needsScan(criteria)) return { count: ids.length, isExact }
  const { items, next } = await listItems(context, axis, { ...criteria, ids }, { limit: ids.length + 1 })
  return { count: items.length, isExact: isExact && next === undefined }
}

/** Filters that any store can apply, and that together select the messages of a change. */
export interface ChangeFilters {
  readonly filters: readonly WorkFilter[]
  /** The number of those messages. */
  readonly count: number
  /** Names what they leave out. */
  readonly omitted: readonly Note[]
  /** The states in which the action may change them. */
  readonly states: readonly MessageState[]
  readonly refusal?: Note | undefined
}

/** Translates the selection of a change. */
export async function filtersOf(
  context: Context,
  change: Pick<MessageChange, 'action' | 'axis'>,
  selection: Selection,
  accepts?: (message: MessageSummary) => boolean,
): Promise<ChangeFilters> {
  const criteria = await resolveSelection(context, change.axis, selection)
  if (!needsScan(criteria) && accepts === undefined) {
    const counts = await context.work.count(change.axis, criteria, 'state')
    const states = plannedStates(criteria, new Set(counts.map(({ name }) => name)))
    return { filters: [criteria], count: sumOf(collect(counts, 'count')), omitted: [], states }
  }
  const found = new Set<string>()
  const selected = await selectBy(context, change.axis, criteria, (message) => {
    found.add(message.state)
    return accepts?.(message) ?? true
  })
  const { batches } = selected
  const states = plannedStates(criteria, found)
  return {
    filters: (isNewestFirst(change) ? batches.toReversed() : batches).map((ids) => ({ ids, state: states })),
    count: batches.flat().length,
    omitted: noteOnUnselected([selected]),
    states,
  }
}

/** Ids select messages in any state, so their plan holds for the states in which it has found them. An unfinished one may go on running. */
function plannedStates(criteria: Selector, found: ReadonlySet<string>): readonly MessageState[] {
  const kinds = [unfinishedStates, ['parked'], ['succeeded']] as const
  return statesOf(criteria) ?? kinds.filter((kind) => kind.some((state) => found.has(state))).flat()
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
  { axis = 'inbox', ...selection }: Selection,
  accepts: (message: MessageSummary) => boolean = () => true,
): Promise<Selected> {
  return selectBy(context, axis, await resolveSelection(context, axis, selection), accepts)
}

async function selectBy(
  context: Context,
  axis: Axis,
  criteria: Selector,
  accepts: (message: MessageSummary) => boolean,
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
  if (criteria.state === 'succeeded') for (const list of [found.batches, ...found.batches]) list.reverse()
  return found
}

/** Names what some selections have left out. */
export function noteOnUnselected(all: readonly Omit<Selected, 'batches'>[]): Note[] {
  const sum = (name: Exclude<keyof Selected, 'batches'>): number => sumOf(collect(all, name))
  return [
    ...noteOnGaps({ expired: sum('expired'), unreadable: sum('unreadable') }),
    ...noteOnCount('inBackoff', sum('inBackoff')),
  ]
}
