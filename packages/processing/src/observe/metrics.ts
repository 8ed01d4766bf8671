import {
  noTelemetry,
  type Telemetry,
  type TenantLimits,
  type Clock,
  type StatusCounts,
  type MessageStore,
} from '@litebus/core'
import {
  axisInstruments,
  statusOf,
  type Axis,
  type InstrumentId,
  type LeaseBatch,
  type MessageState,
} from '@litebus/core/adapter'
import {
  defaultGroup,
  groupTimingInstruments,
  groupWaitingInstruments,
  withTimeout,
} from '@litebus/core/internal'
import type { PassSummary } from '../held-work.ts'

/** The metrics of one processor. Their names depend on whether it works on an inbox or an outbox. */
export interface ProcessorMetrics {
  /**
   * Counts a finished pass, that is, one leased batch whose rows have all ended, and the outcomes of those
   * rows.
   */
  passed(summary: PassSummary): void
  /** Counts a failed attempt of a workflow's step. */
  stepFailed(): void
  /** Counts an error in the polling loop, which leases messages. */
  readonly loopError: () => void
  /** Records the duration of one dispatch in milliseconds. */
  dispatched(durationMs: number, contract: string): void
}

/** The value of the gauge for a processor's state: 0 is running, 1 is paused, and 2 is draining. */
export type ProcessorStateGauge = 0 | 1 | 2

/**
 * The maximum number of distinct contract names in metric attributes. A sender can use any contract name, so without a
 * limit the number of time series could grow without bound.
 */
const maxContracts = 100

/**
 * Creates the metrics of a processor of an inbox or outbox. The gauge for the processor's state calls
 * `readState`, until `dispose` is called.
 */
export function createProcessorMetrics(
  axis: Axis,
  telemetry: Telemetry,
  readState: () => ProcessorStateGauge | undefined,
  group: string = defaultGroup,
): ProcessorMetrics & { readonly dispose: () => void } {
  const instruments = axisInstruments[axis]
  const contracts = new Set<string>()
  const count = (id: InstrumentId, value: number): void => {
    if (value > 0) telemetry.count(id, value)
  }
  return {
    passed(summary) {
      if (telemetry === noTelemetry) return
      count(instruments.passes, 1)
      count(instruments.leasesAcquired, summary.leased)
      count(instruments.succeeded, summary.succeeded)
      count(instruments.failed, summary.failed)
      count(instruments.deadLettered, summary.deadLettered)
      count(instruments.leaseLost, summary.leaseLost)
      // These two counters always get the same value: the number of messages that ran, but lost their lease before
      // their outcome was stored.
      count(instruments.persistSkipped, summary.outcomeLost)
      count(instruments.persistRejected, summary.outcomeLost)
      count(instruments.persistFailed, summary.persistFailed)
    },
    stepFailed() {
      count(instruments.failed, 1)
    },
    loopError() {
      count(instruments.loopErrors, 1)
    },
    dispatched(durationMs, contract) {
      if (telemetry === noTelemetry) return
      if (contracts.size < maxContracts) contracts.add(contract)
      telemetry.record(instruments.dispatchDuration, durationMs, {
        'litebus.contract': contracts.has(contract) ? contract : '_OTHER',
      })
      if (axis === 'inbox')
        telemetry.record(groupTimingInstruments.runMs, durationMs, { 'litebus.group': group })
    },
    dispose: telemetry.observe(instruments.state, readState),
  }
}

/** State of a processor. */
export type ProcessorState = 'idle' | 'running' | 'paused' | 'draining' | 'stopped'

/** The value that the gauge reports for each state of a processor. With `undefined`, it reports nothing. */
export const gaugeOf: Readonly<Record<ProcessorState, ProcessorStateGauge | undefined>> = {
  idle: undefined,
  running: 0,
  paused: 1,
  draining: 2,
  stopped: undefined,
}

/** Reports which option keeps a group from starting its due messages. */
export interface BacklogGauge {
  /** Records the result of a lease call. */
  leased(batch: LeaseBatch): void
  close(): void
}

interface BacklogGaugeOptions {
  readonly axis: Axis
  readonly group: string
  readonly telemetry: Telemetry
  readonly tenantLimits?: TenantLimits
  /**
   * Returns the state of the processor's polling loop: `polling` while it leases, `full` while it waits for local
   * capacity, and `inactive` while the processor is neither running nor draining.
   */
  readonly loop: () => 'inactive' | 'polling' | 'full'
}

const reasons = ['rateLimit', 'globalConcurrency', 'concurrency', 'tenantLimits'] as const

/** Registers the gauge, with one series for each option that can keep a group waiting. */
export function createBacklogGauge({
  axis,
  group,
  telemetry,
  tenantLimits,
  loop,
}: BacklogGaugeOptions): BacklogGauge {
  let last: (typeof reasons)[number] | undefined
  const possible = reasons.filter((reason) => reason !== 'tenantLimits' || tenantLimits !== undefined)
  const unregister = possible.map((reason) =>
    telemetry.observe(
      groupWaitingInstruments[axis],
      () => Number(reason === { inactive: undefined, polling: last, full: 'concurrency' }[loop()]),
      { 'litebus.group': group, 'litebus.waiting_for': reason },
    ),
  )
  return {
    leased({ limitedBy, more, hasLimitedTenants }) {
      // If more rows are due but the store names no limit, keep the previous reason. A group at its limit
      // alternates between such batches and batches that name the limit, so the gauge would otherwise flicker.
      last = limitedBy ?? (more ? (last ?? 'concurrency') : undefined)
      if (hasLimitedTenants === true) last ??= 'tenantLimits'
    },
    close() {
      for (const stop of unregister) stop()
    },
  }
}

/** Options for the queue gauges of a store. */
interface QueueGaugesOptions {
  readonly store: Pick<MessageStore, 'axis' | 'queueStatistics' | 'isWorkSignalDegraded'>
  /**
   * With `skip`, a dead letter does not block its ordering key. The gauge for the age of the oldest message then
   * includes the messages behind dead letters.
   */
  readonly onKeyDeadLetter?: string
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

/** How long query results are cached. */
const freshMs = 10_000
/** While the queries fail, cached counts that are older than this are not reported. */
const knownMs = 60_000
/** Query timeout. */
const queryTimeoutMs = 30_000

const shown = ['awaiting', 'leased', 'retryScheduled', 'parked'] as const satisfies readonly MessageState[]

/**
 * The statistics queries in flight, by store and `includeBlocked`. One query returns the counts for all groups, so
 * all processors of a store share that query.
 */
const queries = new WeakMap<object, Map<boolean, Promise<StatusCounts | undefined>>>()

function queryCounts(
  store: QueueGaugesOptions['store'],
  includeBlocked: boolean,
  clock: Clock,
): Promise<StatusCounts | undefined> {
  const ofStore = queries.get(store) ?? new Map<boolean, Promise<StatusCounts | undefined>>()
  const query =
    ofStore.get(includeBlocked) ??
    withTimeout(store.queueStatistics({ includeBlocked }), { clock, limitMs: queryTimeoutMs }).finally(() =>
      ofStore.delete(includeBlocked),
    )
  queries.set(store, ofStore.set(includeBlocked, query))
  return query
}

/**
 * Registers the gauges. Reading a gauge returns the cached counts. If the last query began at least ten seconds
 * ago, reading a gauge also starts a new query in the background.
 */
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
  let refreshedAtMs = Number.NEGATIVE_INFINITY
  let isFailing = false
  let closed = false

  const refresh = async (): Promise<void> => {
    refreshedAtMs = clock.monotonic()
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
    if (!closed && nowMs - refreshedAtMs >= freshMs) void refresh()
    // Report nothing if the cached counts are old and the last query has failed. Old counts alone are normal: they
    // are refreshed only when a gauge is read, so they are as old as the interval between two reads.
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
    start: () => void refresh(),
    close() {
      closed = true
      for (const stop of unregister) stop()
    },
  }
}
