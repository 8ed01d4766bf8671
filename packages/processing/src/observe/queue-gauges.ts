import {
  noTelemetry,
  type Clock,
  type GroupCounts,
  type MessageStore,
  type QueueStatistics,
  type Telemetry,
} from '@litebus/core'
import { withTimeout } from '@litebus/core/adapter'
import { axisInstruments, statusOf, defaultGroup } from '@litebus/core/internal'

/** Options for the queue gauges of a store. */
interface QueueGaugesOptions {
  readonly store: Pick<MessageStore, 'axis' | 'queueStatistics' | 'isWorkSignalDegraded'>
  /**
   * With `skip`, a dead letter does not block its ordering key. The gauge for the age of the oldest message then
   * includes the messages behind dead letters.
   */
  readonly onKeyDeadLetter?: string
  /** The group of the processor. */
  readonly group?: string
  /** Receives the gauges. With `noTelemetry` the store is never queried. */
  readonly telemetry: Telemetry
  readonly clock: Clock
}

/** Gauges of a queue. */
export interface QueueGauges {
  /** Runs the first query, so that the gauges have values when they are first read. */
  readonly start: () => void
  readonly close: () => void
}

/** How long query results are cached for a backend that does not wait for `refresh`. */
const freshMs = 10_000
/** While the queries fail, cached counts that are older than this are not reported. */
const knownMs = 60_000
/** Query timeout. */
const queryTimeoutMs = 30_000

/** How long a collection waits for the query before it reports the cached counts. */
const collectionWaitMs = 2000

const shown = ['awaiting', 'delayed', 'leased', 'retryScheduled', 'parked'] as const

/**
 * The statistics queries in flight, by store and `includeBlocked`. One query returns the counts for all groups, so
 * all processors of a store share that query.
 */
const queries = new WeakMap<object, Map<boolean, Promise<QueueStatistics | undefined>>>()

function queryCounts(
  store: QueueGaugesOptions['store'],
  includeBlocked: boolean,
  clock: Clock,
): Promise<QueueStatistics | undefined> {
  const ofStore = queries.get(store) ?? new Map<boolean, Promise<QueueStatistics | undefined>>()
  const query =
    ofStore.get(includeBlocked) ??
    withTimeout(store.queueStatistics({ includeBlocked }), { clock, limitMs: queryTimeoutMs }).finally(() =>
      ofStore.delete(includeBlocked),
    )
  queries.set(store, ofStore.set(includeBlocked, query))
  return query
}

/** Undefined if the group has no messages. A store that counts no groups has its totals shown as the default group. */
function countsOf(statistics: QueueStatistics, group: string): Omit<GroupCounts, 'group'> | undefined {
  const { groups, parked, cancelled = 0 } = statistics
  if (groups === undefined)
    return group === defaultGroup ? { ...statistics, delayed: 0, parked: parked - cancelled } : undefined
  return groups.find((counts) => counts.group === group)
}

/**
 * Registers the gauges of a processor's group. The processor of the default group also reports every other group that
 * has messages, since such a group may have no processor. Reading a gauge returns the cached counts.
 */
export function createQueueGauges({
  store,
  telemetry,
  clock,
  onKeyDeadLetter,
  group: ownGroup = defaultGroup,
}: QueueGaugesOptions): QueueGauges {
  if (telemetry === noTelemetry) return { start: () => undefined, close: () => undefined }
  const { axis } = store
  const instruments = axisInstruments[axis]
  const observed = new Set<string>()
  let known: { readonly counts: QueueStatistics; readonly atMs: number } | undefined
  let refreshedAtMs = Number.NEGATIVE_INFINITY
  let running: Promise<void> | undefined
  let isFailing = false
  let closed = false

  const query = async (): Promise<void> => {
    refreshedAtMs = clock.monotonic()
    try {
      const counts = await queryCounts(store, onKeyDeadLetter === 'skip', clock)
      if (counts !== undefined) known = { counts, atMs: clock.monotonic() }
      isFailing = false
      if (ownGroup === defaultGroup && !closed)
        for (const { group } of counts?.groups ?? []) observeGroup(group)
    } catch {
      isFailing = true
      telemetry.count(instruments.diagnosticsUnavailable, 1)
    }
  }
  const start = (): Promise<void> =>
    (running ??= query().finally(() => {
      running = undefined
    }))
  const refresh = (): Promise<void> =>
    withTimeout(start(), { clock, limitMs: collectionWaitMs }).catch(() => undefined)
  const read = (value: (counts: QueueStatistics) => number) => (): number | undefined => {
    const nowMs = clock.monotonic()
    if (!closed && nowMs - refreshedAtMs >= freshMs) void start()
    // Report nothing if the cached counts are old and the last query has failed. Old counts alone are normal: they
    // are refreshed only when a gauge is read, so they are as old as the interval between two reads.
    return known === undefined || (isFailing && nowMs - known.atMs > knownMs)
      ? undefined
      : value(known.counts)
  }
  const unregister = [
    telemetry.observe(
      instruments.keysBlocked,
      read(({ keysBlocked }) => keysBlocked),
      undefined,
      refresh,
    ),
    telemetry.observe(instruments.workSignalDegraded, () => Number(store.isWorkSignalDegraded())),
  ]
  const observeGroup = (group: string): void => {
    if (observed.has(group)) return
    observed.add(group)
    const label = axis === 'inbox' ? { 'litebus.group': group } : undefined
    const of = (field: Exclude<keyof GroupCounts, 'group'>) =>
      read((counts) => countsOf(counts, group)?.[field] ?? 0)
    for (const state of shown) {
      const status = { [`litebus.${axis}.status`]: state === 'delayed' ? 'Delayed' : statusOf(axis, state) }
      unregister.push(telemetry.observe(instruments.queueDepth, of(state), { ...status, ...label }, refresh))
    }
    unregister.push(telemetry.observe(instruments.oldestAge, of('oldestDueAgeMs'), label, refresh))
  }
  observeGroup(ownGroup)
  return {
    start: () => void start(),
    close() {
      closed = true
      for (const stop of unregister) stop()
    },
  }
}
