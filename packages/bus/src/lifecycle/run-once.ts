/* Each run has a runtime of its own on the bus's storage and transport, so none of its loops outlives it. */
import { ArgumentError, InvalidOperationError, StoreUnavailableError } from '@litebus/core'
import { optional, resolveGroup, inFreshContext, withTimeout, withTimeoutOr } from '@litebus/core/adapter'
import type { Blueprint } from '../assembly.ts'
import type { BusLifecycle, BusStopReport, RunOnceOptions, RunOnceReport } from '../bus-types.ts'
import type { ConfiguredProcessor } from '../runtime/engines.ts'
import type { Runtime } from '../runtime/runtime.ts'
import { countBacklog } from './backlog.ts'
import { createLifecycle, type Lifecycle } from './lifecycle.ts'

/** The end of a run is reserved for its stop: a quarter of its time, within this range. */
const reserveRangeMs = { min: 1000, max: 30_000 }
/** Fractions of that reserve: to count what is left on the broker, and to stop. The rest is for the count of the backlog. */
const reserveShares = { broker: 0.15, stop: 0.75 }
/** Handlers keep running for at least this fraction of a stop's budget. */
const graceShare = 2 / 3

/** @throws ArgumentError naming every fault. */
export function readRunOnceOptions(given: RunOnceOptions = {}): Required<RunOnceOptions> {
  const { options, faults } = resolveGroup('', given, {
    timeoutMs: optional.duration(30_000, { min: 2 * reserveRangeMs.min }),
  })
  if (faults.length > 0) throw new ArgumentError(`runOnce: ${faults.join('; ')}`)
  return options
}

/** Adds `runOnce` to the methods of a lifecycle. Its stops first end the runs in progress. */
export function withRunOnce<TTransaction>(
  blueprint: Blueprint<TTransaction>,
  { methods, isStarted, lend }: Lifecycle,
): BusLifecycle {
  const { clock } = blueprint.options
  let current: TimedDrain | undefined
  /** Resolves when all calls so far have ended. */
  let calls: Promise<unknown> = Promise.resolve()
  let pending = 0
  let isStopped = false

  const runAfter = async (earlier: Promise<unknown>, timeoutMs: number): Promise<RunOnceReport> => {
    const endsAt = clock.monotonic() + timeoutMs
    const reserveMs = Math.min(Math.max(timeoutMs / 4, reserveRangeMs.min), reserveRangeMs.max)
    await lend()
    const queuedAt = clock.monotonic()
    const hasTurn = await withTimeoutOr(
      earlier.then(() => true),
      { clock, limitMs: timeoutMs - reserveMs },
      false,
    )
    let left: Awaited<TimedDrain['ended']> = { unfinished: [] }
    if (hasTurn && !isStopped) {
      const waitedMs = clock.monotonic() - queuedAt
      current = inFreshContext(() =>
        startTimedDrain(blueprint, {
          deadline: endsAt - reserveMs,
          workMs: timeoutMs - reserveMs,
          reserveMs,
          waitedMs,
        }),
      )
      left = await current.ended
    }
    const backlog = await withTimeout(countBacklog(blueprint.plans), {
      clock,
      limitMs: Math.max(
        endsAt - clock.monotonic(),
        reserveMs * (1 - reserveShares.broker - reserveShares.stop),
      ),
      onLate: () =>
        new StoreUnavailableError('The store did not count the backlog within the timeoutMs of runOnce'),
    })
    return { ...backlog, ...left }
  }
  let interrupted: Promise<BusStopReport | undefined> | undefined
  const endRuns = (): NonNullable<typeof interrupted> => {
    isStopped = true
    return (interrupted ??= Promise.all([pending > 0 ? current?.stop() : undefined, calls]).then(
      ([report]) => report,
    ))
  }
  let stopped: Promise<BusStopReport> | undefined
  const stop = (): Promise<BusStopReport> => {
    isStopped = true
    if (current === undefined && pending === 0) return methods.stop()
    return (stopped ??= endRuns().then(async (ofRun) => ({ ...(await methods.stop()), ...ofRun })))
  }
  /** A second set of workers would exceed `concurrency`. */
  const outsideRuns =
    <A extends unknown[], T>(start: (...given: A) => Promise<T>) =>
    async (...given: A): Promise<T> => {
      if (pending > 0)
        throw new InvalidOperationError(
          'The bus cannot start, run or drain while a runOnce is in progress; await it first',
        )
      return start(...given)
    }
  return {
    ...methods,
    start: outsideRuns(methods.start),
    run: outsideRuns(methods.run),
    drain: outsideRuns(methods.drain),
    stop,
    async stopHandlers() {
      await Promise.all([endRuns(), methods.stopHandlers()])
    },
    async [Symbol.asyncDispose]() {
      await stop()
    },
    async health() {
      const report = await methods.health()
      const isResting = current !== undefined && !isStopped && !isStarted()
      return isResting && report.parts.every(({ status }) => status === 'up')
        ? { ...report, status: 'up' }
        : report
    },
    async runOnce(given) {
      const { timeoutMs } = readRunOnceOptions(given)
      if (isStopped)
        throw new InvalidOperationError(
          'The bus has stopped, so runOnce cannot be called any more; create a new one',
        )
      if (isStarted())
        throw new InvalidOperationError(
          'expected a bus that is not started for runOnce, found one that keeps running; remove the call of start, run or drain, or set autoStart: false in NestJS',
        )
      pending += 1
      const report = runAfter(calls, timeoutMs).finally(() => (pending -= 1))
      calls = Promise.allSettled([calls, report]).then(() => undefined)
      return report
    },
  }
}

interface TimedDrain {
  readonly ended: Promise<Pick<RunOnceReport, 'unfinished' | 'unreceived'>>
  readonly stop: () => Promise<BusStopReport>
}

interface DrainTimes {
  /** Monotonic time at which the stop begins, `workMs` after the call. */
  readonly deadline: number
  readonly workMs: number
  readonly reserveMs: number
  /** How long the call has waited for earlier ones. */
  readonly waitedMs: number
}

/** Drains until its deadline, and then stops within `reserveMs`. */
function startTimedDrain<TTransaction>(
  blueprint: Blueprint<TTransaction>,
  { deadline, workMs, reserveMs, waitedMs }: DrainTimes,
): TimedDrain {
  const { clock } = blueprint.options
  const options = {
    ...blueprint.options,
    shutdownBudgetMs: Math.min(blueprint.options.shutdownBudgetMs, reserveMs * reserveShares.stop),
  }
  const graceMs = options.shutdownBudgetMs * graceShare
  const shortRun = { stopsAt: deadline, abortsAt: deadline + graceMs, lengthMs: workMs + graceMs, waitedMs }
  const { runtimes, ...assembly } = blueprint.assemble({
    findPeers: (partition) => lifecycle.findPeers(partition),
    extraFeatures: () => [{ workerWiring: () => ({ shortRun }) }],
  })
  const [home, ...others] = runtimes
  // A `graceMs` would extend the stop beyond the end of the run.
  const inBudget = <T extends ConfiguredProcessor>(processor: T): T => ({
    ...processor,
    graceMs: undefined,
    abortWaitMs: undefined,
  })
  const shortened = (runtime: Runtime<TTransaction>): Runtime<TTransaction> => ({
    ...runtime,
    workers: runtime.workers.map(inBudget),
    relays: runtime.relays.map(inBudget),
  })
  const lifecycle: Lifecycle = createLifecycle(
    { ...assembly, options, runtimes: [shortened(home), ...others.map(shortened)] },
    { isBorrower: true, maxPatienceMs: workMs / 4 },
  )
  const { stop } = lifecycle.methods
  const run = async (): TimedDrain['ended'] => {
    const limitMs = deadline - clock.monotonic() + reserveMs * reserveShares.broker
    const [drained] = await withTimeoutOr(
      Promise.allSettled([lifecycle.drainUntil(deadline)]),
      { clock, limitMs },
      [] as const,
    )
    const refusal = lifecycle.topologyFailure()
    await stop()
    // A processor keeps the report of its stop.
    const reports = await Promise.all(
      runtimes.flatMap(({ workers, relays }) => [...workers, ...relays]).map(({ engine }) => engine.stop()),
    )
    if (drained?.status === 'rejected') throw drained.reason
    if (refusal !== undefined) throw refusal.error
    const unreceived = drained?.value ?? home.ingresses.size
    return {
      unfinished: reports.flatMap(({ aborted = [], unresolved }) => [...aborted, ...unresolved]),
      ...(unreceived > 0 && { unreceived }),
    }
  }
  return { ended: run(), stop }
}
