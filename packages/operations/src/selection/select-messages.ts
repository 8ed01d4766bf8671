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
import type { ExplainedMessage } from '../service-types.ts'
import type { Page, PageRequest } from '../types.ts'
import { factsOf, matches, type Criteria } from './criteria.ts'

/** The ids of an action are held in memory. */
const maxIds = 500_000

function needsScan({ from, before, encryptionKey, error, why }: Criteria): boolean {
  return (from ?? before ?? encryptionKey ?? error ?? why) !== undefined
}

function withState(criteria: Criteria): Criteria {
  const { state, why = '' } = criteria
  return state === undefined && ['deadLettered', 'setAside', 'cancelled'].includes(why)
    ? { ...criteria, state: 'parked' }
    : criteria
}

/** Reads a page of the selected messages. */
export async function listMessages(
  context: ServiceContext,
  axis: Axis,
  criteria: Criteria,
  request: PageRequest & { readonly limit: number },
): Promise<Page<ExplainedMessage>> {
  const situation = await readSituation(context)
  const accepts = async (item: WorkItem): Promise<boolean> =>
    !needsScan(criteria) ||
    matches(criteria, {
      ...factsOf(item.message, await reasonOf(item, situation)),
      keyIds: [item.keyId, item.outcomeKeyId],
    })
  const page = await readPage(
    [(range) => context.work.browse(axis, withState(criteria), range)],
    request,
    () => 0,
    accepts,
  )
  return { ...page, items: await Promise.all(page.items.map((item) => explain(item, situation))) }
}

/** Leaves out what is stored after its start, so that it cannot follow a flood for ever. */
async function* scan(
  context: ServiceContext,
  axis: Axis,
  criteria: Criteria,
): AsyncIterable<readonly MessageSummary[]> {
  let after: string | undefined
  const end = ((await context.timers?.state())?.now ?? context.clock.now()) + 1
  const before = new Date(Math.min(criteria.before?.getTime() ?? end, end))
  do {
    const { items, next } = await listMessages(context, axis, { ...criteria, before }, { limit: 500, after })
    if (items.length > 0) yield items.map(({ message }) => message)
    after = next
  } while (after !== undefined)
}

/** The 100 largest counts of the selected messages. */
export async function countMessages(
  context: ServiceContext,
  axis: Axis,
  criteria: Criteria,
  by: Parameters<WorkStore['count']>[2],
): Promise<readonly WorkCount[]> {
  if (!needsScan(criteria)) return context.work.count(axis, criteria, by)
  const counts = new Map<string, number>()
  for await (const messages of scan(context, axis, criteria))
    for (const { state, group, contractName: contract, tenantId: tenant = '' } of messages) {
      const name = { state, group, contract, tenant }[by]
      counts.set(name, (counts.get(name) ?? 0) + 1)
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
): Promise<readonly WorkFilter[]> {
  const { action, axis } = change
  const criteria: Criteria = filterOfChange(change)
  if (!needsScan(criteria)) return [criteria]
  const { state } = withState(criteria)
  // Only a purge could reach a message that has finished meanwhile. It removes the attempted first message of a key last.
  const states =
    action === 'purge' && (state ?? criteria.ids) === undefined
      ? (['awaiting', 'retryScheduled'] as const)
      : [state]
  const batches: string[][] = []
  let count = 0
  for await (const messages of scan(context, axis, criteria)) {
    batches.push(messages.map(({ id }) => id))
    if ((count += messages.length) > maxIds)
      throw new InvalidOperationError(
        `expected at most ${String(maxIds)} messages in a selection by time, error, reason or encryption key, found more: select a shorter period`,
      )
  }
  return (isNewestFirst(change) ? batches.reverse() : batches).flatMap((ids) =>
    states.map((one) => ({ ids, state: one })),
  )
}
