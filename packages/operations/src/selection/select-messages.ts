/* A store knows neither reasons nor encrypted error texts, and an older one ignores newer fields. Those criteria are applied here. */
import { InvalidOperationError } from '@litebus/core'
import type {
  Axis,
  MessageChange,
  MessageSummary,
  WorkCount,
  WorkFilter,
  WorkItem,
  WorkStore,
} from '@litebus/core/adapter'
import { filterOfChange, isNewestFirst, readSituation, reasonOf } from '@litebus/core/internal'
import type { ServiceContext } from '../options.ts'
import { explain } from '../overviews.ts'
import { readPage } from '../pages.ts'
import { inEachStore } from '../partitions/each-store.ts'
import { largestCounts } from '../partitions/merge.ts'
import type { ExplainedMessage, MessageSelection } from '../service-types.ts'
import type { Page, PageRequest } from '../types.ts'
import { factsOf, matches } from './criteria.ts'
import { describeGaps, searchPayloads } from './search-payloads.ts'

/** The ids of an action are held in memory. */
const maxIds = 500_000

function needsScan({
  from,
  before,
  handledFrom,
  handledBefore,
  encryptionKey,
  error,
  why,
  step,
  payload,
}: MessageSelection): boolean {
  return (
    (from ?? before ?? handledFrom ?? handledBefore ?? encryptionKey ?? error ?? why ?? step ?? payload) !==
    undefined
  )
}

function withState(criteria: MessageSelection): MessageSelection {
  const { state, why = '', handledFrom, handledBefore } = criteria
  if (state === undefined && (handledFrom ?? handledBefore) !== undefined)
    return { ...criteria, state: 'succeeded' }
  return state === undefined && ['deadLettered', 'setAside', 'cancelled'].includes(why)
    ? { ...criteria, state: 'parked' }
    : criteria
}

/** Reads a page of the selected messages. */
export async function listMessages(
  context: ServiceContext,
  axis: Axis,
  criteria: MessageSelection,
  request: PageRequest & { readonly limit: number },
): Promise<Page<ExplainedMessage>> {
  const situation = await readSituation(context)
  const accepts = async (item: WorkItem): Promise<boolean> =>
    !needsScan(criteria) ||
    matches(criteria, {
      ...factsOf(item.message, await reasonOf(item, situation)),
      keyIds: [item.keyId, item.outcomeKeyId, item.selectedKeyId],
    })
  const { payload, ...filter } = withState(criteria)
  let page: Page<WorkItem>
  if (payload === undefined)
    page = await readPage([(range) => context.work.browse(axis, filter, range)], request, () => 0, accepts)
  else {
    const found = await searchPayloads(context, { ...filter, axis, payload }, request)
    const verdicts = await Promise.all(found.items.map(accepts))
    page = { ...found, items: found.items.filter((_, index) => verdicts[index]) }
  }
  return { ...page, items: await Promise.all(page.items.map((item) => explain(item, situation))) }
}

/** Leaves out what is stored after its start, so that it cannot follow a flood for ever. */
async function* scan(
  context: ServiceContext,
  axis: Axis,
  criteria: MessageSelection,
): AsyncIterable<Page<MessageSummary>> {
  let after: string | undefined
  const end = ((await context.timers?.state())?.now ?? context.clock.now()) + 1
  const before = new Date(Math.min(criteria.before?.getTime() ?? end, end))
  do {
    const page = await listMessages(context, axis, { ...criteria, before }, { limit: 500, after })
    yield { ...page, items: page.items.map(({ message }) => message) }
    after = page.next
  } while (after !== undefined)
}

/** The 100 largest counts of the selected messages. */
export async function countMessages(
  context: ServiceContext,
  axis: Axis,
  criteria: MessageSelection,
  by: Parameters<WorkStore['count']>[2] | 'step',
): Promise<readonly WorkCount[]> {
  if (!needsScan(criteria)) {
    if (by !== 'step') return context.work.count(axis, criteria, by)
    const counts =
      axis === 'inbox'
        ? await inEachStore(context, async ({ store }) => store.work?.countBySteps?.(criteria))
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

/** Filters that any store can apply, and that together select the messages. */
export async function filtersOf(
  context: ServiceContext,
  change: MessageChange,
): Promise<{ readonly filters: readonly WorkFilter[]; readonly gaps: readonly string[] }> {
  const { action, axis } = change
  const criteria: MessageSelection = filterOfChange(change)
  if (!needsScan(criteria)) return { filters: [criteria], gaps: [] }
  const { state } = withState(criteria)
  // Only a purge could reach a message that has finished meanwhile. It removes the attempted first message of a key last.
  const states =
    action === 'purge' && (state ?? criteria.ids) === undefined
      ? (['awaiting', 'retryScheduled'] as const)
      : [state]
  const { batches, ...unsearched } = await collect(context, axis, criteria)
  return {
    filters: (isNewestFirst(change) ? batches.reverse() : batches).flatMap((ids) =>
      states.map((one) => ({ ids, state: one })),
    ),
    gaps: describeGaps(unsearched),
  }
}

/** The ids of the selected messages in the order of their list, and what a payload search has left out. */
export async function collect(
  context: ServiceContext,
  axis: Axis,
  criteria: MessageSelection,
  accepts: (message: MessageSummary) => boolean = () => true,
): Promise<{ batches: string[][]; expired: number; unreadable: number }> {
  const found = { batches: [] as string[][], expired: 0, unreadable: 0 }
  let count = 0
  for await (const { items, coverage } of scan(context, axis, criteria)) {
    const ids = items.filter(accepts).map(({ id }) => id)
    if (ids.length > 0) found.batches.push(ids)
    found.expired += coverage?.expired ?? 0
    found.unreadable += coverage?.unreadable ?? 0
    if ((count += ids.length) > maxIds)
      throw new InvalidOperationError(
        `expected at most ${String(maxIds)} messages in a selection by time, error, reason, payload or encryption key, found more: select a shorter period`,
      )
  }
  return found
}
