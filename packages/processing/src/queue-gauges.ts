import { noTelemetry, type Clock, type StatusCounts, type Telemetry } from '@litebus/core'
import { axisInstruments, statusOf, type MessageState } from '@litebus/core/adapter'
import { withTimeout, type CompleteStore } from '@litebus/core/internal'

/** Options for the queue gauges of a store. */
export interface QueueGaugesOptions {
  /** The store. */
  readonly store: Pick<CompleteStore, 'axis' | 'given' | 'queueStatistics' | 'isWorkSignalDegraded'>
  /** With `skip`, a dead letter does not block its key. */
  readonly onKeyDeadLetter?: string
  /** Receives the gauges. With `noTelemetry` the store is never queried. */
  readonly telemetry: Telemetry
  /** Time source. */
  readonly clock: Clock
}

/** Gauges of a queue. */
export interface QueueGauges {
  /** Runs the first query, so that the first collection has values. */
  readonly start: () => void
  /** Unregisters the gauges. */
  readonly close: () => void
}

/** How long query results are cached. */
const freshMs = 10_000
/** Counts older than this are not reported. */
const knownMs = 60_000
/** Query timeout. */
const answerMs = 30_000

const shown = ['awaiting', 'leased', 'retryScheduled', 'parked'] as const satisfies readonly MessageState[]

/** The queries in flight, by store and `includeBlocked`. The counts cover all groups, so their processors share them. */
const queries = new WeakMap<object, Map<boolean, Promise<StatusCounts | undefined>>>()

function queryCounts(
  store: QueueGaugesOptions['store'],
  includeBlocked: boolean,
  clock: Clock,
): Promise<StatusCounts | undefined> {
  const ofStore = queries.get(store.given) ?? new Map<boolean, Promise<StatusCounts | undefined>>()
  const query =
    ofStore.get(includeBlocked) ??
    withTimeout(store.queueStatistics({ includeBlocked }), { clock, limitMs: answerMs }).finally(() =>
      ofStore.delete(includeBlocked),
    )
  queries.set(store.given, ofStore.set(includeBlocked, query))
  return query
}

/** Registers the gauges. A collection reads cached counts and refreshes stale ones in the background. */
export function createQueueGauges({
  store,
  telemetry,
  clock,
  onKeyDeadLetter,
}: QueueGaugesOptions): QueueGauges {
  if (telemetry === noTelemetry) return { start: () => undefined, close: () => undefined }
  const { axis } = store
  const instruments = axisInstruments[axis]
  let known: { readonly counts: StatusCounts; readonly atMs: number } | undefined
  let askedMs = Number.NEGATIVE_INFINITY
  let isFailing = false
  let closed = false

  const ask = async (): Promise<void> => {
    askedMs = clock.monotonic()
    try {
      const counts = await queryCounts(store, onKeyDeadLetter === 'skip', clock)
      if (counts !== undefined) known = { counts, atMs: clock.monotonic() }
      isFailing = false
    } catch {
      isFailing = true
      telemetry.count(instruments.diagnosticsUnavailable, 1)
    }
  }
  const read = (value: (counts: StatusCounts) => number) => (): number | undefined => {
    const nowMs = clock.monotonic()
    if (!closed && nowMs - askedMs >= freshMs) void ask()
    // Drop old counts only if queries fail: cached counts are normally as old as the collection interval.
    return known === undefined || (isFailing && nowMs - known.atMs > knownMs)
      ? undefined
      : value(known.counts)
  }
  const unregister = [
    ...shown.map((state) =>
      telemetry.observe(
        instruments.queueDepth,
        read((counts) => counts[state] - (state === 'parked' ? (counts.cancelled ?? 0) : 0)),
        { [`litebus.${axis}.status`]: statusOf(axis, state) },
      ),
    ),
    telemetry.observe(
      instruments.oldestAge,
      read(({ oldestDueAgeMs }) => oldestDueAgeMs ?? 0),
    ),
    telemetry.observe(
      instruments.keysBlocked,
      read(({ keysBlocked }) => keysBlocked),
    ),
    telemetry.observe(instruments.workSignalDegraded, () => Number(store.isWorkSignalDegraded())),
  ]
  return {
    start: () => void ask(),
    close() {
      closed = true
      for (const stop of unregister) stop()
    },
  }
}
