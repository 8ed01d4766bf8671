import { noTelemetry, type Clock, type MessageStore, type StatusCounts, type Telemetry } from '@litebus/core'
import { axisInstruments, statusOf, within, type MessageState } from '@litebus/core/adapter'

/** What shows the queue of a store. */
export interface QueueGaugesOptions {
  /** The store. */
  readonly store: Pick<
    MessageStore<never>,
    'axis' | 'queueStatistics' | 'statusCounts' | 'isWorkSignalDegraded'
  >
  /** Where the gauges go; nothing is asked without it. */
  readonly telemetry: Telemetry
  /** Time. */
  readonly clock: Clock
}

/** Gauges of a queue. */
export interface QueueGauges {
  /** Asks for the first answer, so that the first collection shows something. */
  readonly start: () => void
  /** Shows nothing any more. */
  readonly close: () => void
}

/** An answer serves all collections within this time. */
const freshMs = 10_000
/** A store that does not answer for longer has no known state. */
const knownMs = 60_000
/** Longest wait for one answer. */
const answerMs = 30_000

const shown = ['awaiting', 'leased', 'retryScheduled', 'parked'] as const satisfies readonly MessageState[]

/** Registers the gauges. A collection never waits for the store: it gets the last answer and has the next one asked for. */
export function createQueueGauges({ store, telemetry, clock }: QueueGaugesOptions): QueueGauges {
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
      const answer = store.queueStatistics?.() ?? store.statusCounts()
      const counts = await within(clock, answerMs, answer)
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
    // Age alone says nothing: the last answer is as old as the interval between two collections.
    return known === undefined || (isFailing && nowMs - known.atMs > knownMs)
      ? undefined
      : value(known.counts)
  }
  const unregister = [
    ...shown.map((state) =>
      telemetry.observe(
        instruments.queueDepth,
        read((counts) => counts[state]),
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
