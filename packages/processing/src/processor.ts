import { InvalidOperationError, StoreUnavailableError } from '@litebus/core'
import {
  isolateErrorListener,
  runRetentionLoop,
  warnOfProlongedRetention,
  type SlotOffer,
  type ProcessorReport,
} from '@litebus/core/adapter'
import { hasGroupLimit, hasTenantRate, withTimeoutOr, onNextTurn, wiringOf } from '@litebus/core/internal'
import {
  createBacklogGauge,
  createProcessorMetrics,
  gaugeOf,
  createQueueGauges,
  type ProcessorState,
} from './observe/metrics.ts'
import { createByteShare } from './lease/byte-limits.ts'
import { createDemand, createPrefetch, type Demand } from './lease/demand.ts'
import { createDispatchPolicies } from './settle/retry-policy.ts'
import { endWork, type ProcessorStopReport, type StopPatience } from './run/end-work.ts'
import { createExecutionWatch } from './run/execution-budget.ts'
import { createHeartbeat } from './lease/heartbeat.ts'
import { sumOfPasses, type HeldWork, type WorkTerms, type PassSummary } from './held-work.ts'
import { createLeaseCalls, createHeldLeases } from './held-leases.ts'
import { handledFilterOf } from './lease-features.ts'
import { emptyPass, leasePass, type BatchLimits, type LeasedPass } from './lease/leaser.ts'
import { addUnhandled, leaseUntilFound } from './manual-pass.ts'
import { createOperatorControl } from './lease/operator-control.ts'
import { createDrains, createIdleWaiters, runLoop, createWakeUp, createPollingShare } from './lease/loop.ts'
import { createProgress } from './observe/progress.ts'
import {
  resolveProcessorOptions,
  type ProcessorOptions,
  type ResolvedProcessorOptions,
} from './processor-options.ts'
import { createRunQueue } from './run/run-queue.ts'
import { afterSuccess } from './run/dispatch.ts'
import { createRunner } from './run/runner.ts'
import { createSettler } from './settle/settler.ts'
import { createSlotShare } from './run/shared-slots.ts'
import { createUnhandledPass, type LeaseExcept } from './lease/unhandled-pass.ts'
import { createErrorLog, type ErrorLog } from './observe/error-log.ts'
import { createConcluder } from './settle/conclude.ts'
import { createFailures } from './settle/failures.ts'

/** Leases messages, dispatches them and persists their outcomes. */
export interface Processor extends AsyncDisposable {
  /** Label of this processor. */
  readonly name: string
  /** Current state. */
  readonly state: ProcessorState
  /** The number of successes, failures and dead letters that it has stored. Each can have caused further work. */
  readonly outcomes?: number
  /**
   * Health check: resolves if the processor is healthy.
   *
   * @throws StoreUnavailableError when leasing, renewing or settling fails, InvalidOperationError after a stop.
   */
  probe(): Promise<void>
  /** Why some messages wait although the processor is healthy, such as a destination that refuses them. */
  degradedBy?(): string | undefined
  /** What it is doing, for operators. */
  report?(): ProcessorReport
  /** Starts the loop; it runs until stopped. */
  readonly start: () => void
  /**
   * Runs one pass without the loop, for tests and manual hosts, and resolves when every row of it is done. The first pass
   * of a processor may run one suspect after its batch. Messages without a handler form a batch of their own.
   *
   * @throws InvalidOperationError while the loop runs, and after a stop.
   */
  processPending(): Promise<PassSummary>
  /** Stops leasing. Resolves when all held messages are done, or earlier if a resume, drain or stop ends the pause. */
  pause(): Promise<void>
  /** Resumes leasing. */
  resume(): void
  /**
   * Processes all due messages, then pauses. Resolves with true if none were left, and with false if `timeoutMs`
   * elapsed or a stop, pause or resume interrupted the drain.
   * @defaultValue 30 000
   */
  drain(timeoutMs?: number): Promise<boolean>
  /** Stops: releases unstarted messages, lets handlers finish within `graceMs`, then aborts them. Idempotent. */
  stop(options?: { readonly graceMs?: number; readonly abortWaitMs?: number }): Promise<ProcessorStopReport>
}

/** A processor that has held messages for this long without a break offers no free slots, so that slow work spreads over instances. */
const longestBusyMs = 500

/**
 * Creates a processor for an inbox or an outbox.
 *
 * @throws OptionsError naming every fault of the options.
 */
export function createProcessor<TTransaction>(given: ProcessorOptions<TTransaction>): Processor {
  const options = resolveProcessorOptions(given)
  const { store, clock, telemetry } = options
  store.recordedBy(telemetry)
  const owner = `${options.name}-${crypto.randomUUID().slice(0, 13)}`
  const stopping = new AbortController()
  const errorLog = createErrorLog(options)
  const held = createHeldLeases()
  const progress = createProgress(options, owner, held)
  const queue = createRunQueue()
  const wakeUp = createWakeUp()
  /** `LeaseBatch.isWatched` of the last batch. */
  let isWatched = false
  const bytes = createByteShare(options, held, () => {
    if (awaitsRoom) wakeUp.wake()
  })
  const unhandled = handledFilterOf(options) && createUnhandledPass(options)
  const idle = createIdleWaiters()
  const drains = createDrains()
  const operator = createOperatorControl(options, (what) => {
    if (what === 'limits') demand = demandOfLimits()
    // Rows that were leased under other limits or pauses must not start.
    if (what !== 'pause' || operator.isPaused) runner.releaseQueued()
    wakeUp.wake()
  })
  const { limits } = operator
  const demandOfLimits = (): Demand =>
    createDemand({
      ...options,
      concurrency: limits().concurrency * (options.dispatcher.batches?.largest ?? 1),
    })
  let demand = demandOfLimits()
  let state: ProcessorState = 'idle'
  const leaseCalls = createLeaseCalls()
  let loop: Promise<void> | undefined
  let stopped: Promise<ProcessorStopReport> | undefined
  /** True once the stop has finished; a hung lease call is no longer awaited. */
  let hasEnded = false
  let isDispatcherAvailable = true
  const isSuspended = (): boolean => operator.isPaused || !isDispatcherAvailable
  const visibleState = (): ProcessorState => (state === 'running' && operator.isPaused ? 'paused' : state)
  const metrics = createProcessorMetrics(store.axis, telemetry, () => gaugeOf[visibleState()], options.group)
  const gauges = createQueueGauges(options)
  const settler = createSettler({
    store,
    clock,
    errorLog,
    ...(options.honorShutdownTokenOnPersist ? { signal: stopping.signal } : {}),
  })
  const onError = isolateErrorListener(options.onError, options.logger)
  const failures = createFailures({ ...options, onError, errorLog, metrics })
  const terms: WorkTerms = {
    clock,
    policies: createDispatchPolicies(options, options.dispatcher),
    stopping: stopping.signal,
    completing: (work) => afterSuccess(work, { ...options, errorLog }),
    decideStep: failures.decideStep,
  }
  const isIdle = (): boolean => (held.size === 0 && leaseCalls.size === 0) || hasEnded
  /** True while the loop waits for capacity. While it waits for work, a freed slot need not trigger a poll. */
  let awaitsRoom = false
  const limitsTenantRate = hasTenantRate(options.tenantLimits)
  /** A limited group does not prefetch: waiting messages would hold global slots, and later start together. */
  const leasable = (): number =>
    limitsTenantRate || hasGroupLimit(limits())
      ? Math.min(limits().concurrency - runner.running, runner.freeSlots) - queue.startable
      : Infinity
  const hasRoom = (): boolean => {
    if (!bytes.hasRoom() || leasable() <= 0 || prefetch.limit() <= 0) return false
    const { startable, behind } = queue
    return demand.hasRoom(startable, runner.running, held.size - startable - behind - runner.running)
  }
  const backlog = createBacklogGauge({
    ...options,
    axis: store.axis,
    loop: () =>
      visibleState() !== 'running' && state !== 'draining' ? 'inactive' : awaitsRoom ? 'full' : 'polling',
  })
  const unpersisted: HeldWork[] = []
  const releasesQueued = (): boolean => stopping.signal.aborted || operator.isPaused
  const slots =
    options.sharedConcurrency &&
    createSlotShare(options.sharedConcurrency, {
      clock,
      concurrency: () => limits().concurrency,
      hasStartable: () => queue.startable > 0,
      isLeasing: () => leaseCalls.size > 0,
      probe: async () => store.probe(),
      onSlot() {
        if (queue.startable > 0) runner.pump()
        else if (awaitsRoom && mayLeaseAgain() && !isSuspended()) wakeUp.wake()
        else slots?.unreserve()
      },
    })
  const heartbeat = createHeartbeat({ ...options, held, leaseCalls, errorLog })
  const concluder = createConcluder({
    queue,
    held,
    leaseCalls,
    heartbeat,
    settler,
    failures,
    errorLog,
    progress,
    unhandled,
    clock,
    onStartable: () => {
      runner.pump()
    },
    onPersistFailed: (work) => {
      if (stopping.signal.aborted) unpersisted.push(work)
    },
    onDone: (keyed, result) => {
      bytes.freed()
      if (isIdle()) idle.release()
      if (!keyed && held.size > 0 && !hasRoom()) return
      if (result !== 'succeeded' || awaitsRoom || state !== 'running' || !isWatched) wakeUp.wake()
    },
  })
  const runner = createRunner({
    ...options,
    classifier: options.classifier,
    limits,
    slots,
    queue,
    concluder,
    metrics,
    errorLog,
    releasesQueued,
    onRoom: () => {
      // Without the loop, a pass runs its whole batch.
      if (loop !== undefined) prefetch.watchQueue()
      slots?.settle()
      if (awaitsRoom && hasRoom()) wakeUp.wake()
    },
  })
  const prefetch = createPrefetch({ ...options, limits, policies: terms.policies, queue, runner })
  const watch = createExecutionWatch({
    ...options,
    limits,
    held,
    executionBudgetMs: terms.policies.shortestBudgetMs,
    onGivenUp: runner.giveUp,
    errorLog,
  })

  const fixedParts = { options, owner, terms, held, bytes, queue, heartbeat, watch, errorLog }
  let parkedByLeases = 0
  const lease = async (limitsNow: () => BatchLimits): Promise<LeasedPass> => {
    try {
      if (!operator.isKnown) await operator.read()
      if (isSuspended() || !mayLeaseAgain()) return emptyPass()
      const parts = { ...fixedParts, limits: limits(), paused: operator.pausedContracts, demand }
      // No await may separate this from the claim, or several processors would count on the same bytes.
      const size = limitsNow()
      const limit = Math.max(1, Math.min(size.limit, leasable()))
      const leased = await leaseCalls.run(() =>
        bytes.claim(size.maxBytes, () => leasePass(parts, { ...size, limit })),
      )
      if (size.except === undefined)
        isWatched = store.leaseFeatures.isWatched === true && leased.batch.isWatched === true
      if ((size.except ?? size.claim) === undefined)
        for (const watcher of [backlog, progress]) watcher.leased(leased.batch)
      parkedByLeases += leased.batch.parked
      prefetch.leased(leased.batch.envelopes)
      const startedAt = clock.monotonic()
      void leased.pass.finished.then((summary) => {
        demand.observe(summary.leased, clock.monotonic() - startedAt)
        if (summary.leased > 0 || summary.deadLettered > 0) metrics.passed(summary)
      })
      // A stop, pause or change of limits during the lease call released only the rows queued at that time: release this batch too.
      if (releasesQueued() || parts.limits !== limits() || parts.paused !== operator.pausedContracts)
        runner.releaseQueued()
      // Let the loop start the next lease call first, so that it overlaps with handling this batch.
      else if (leased.batch.more) onNextTurn(runner.pump)
      else runner.pump()
      return leased
    } finally {
      if (queue.startable === 0) slots?.unreserve()
      if (isIdle()) idle.release()
    }
  }
  const mayLeaseAgain = (): boolean => state !== 'paused' && !stopping.signal.aborted
  let idleAt = 0
  const offeredSlots = (): number => {
    if (held.size === 0) idleAt = clock.monotonic()
    return clock.monotonic() - idleAt > longestBusyMs ? 0 : Math.max(0, runner.freeSlots - queue.startable)
  }
  /** An offer ends with the limits and pauses of its request. Its rows may have to wait for a slot, like prefetched ones. */
  const offerSlots = (offered = limits(), paused = operator.pausedContracts): SlotOffer => ({
    freeSlots() {
      const isCurrent = offered === limits() && paused === operator.pausedContracts
      const isPolling = state === 'running' && !isSuspended() && !awaitsRoom && hasRoom()
      return isCurrent && isPolling && prefetch.limit() === Infinity ? offeredSlots() : 0
    },
    lease: (claim, limit) => lease(() => ({ claim, limit, maxBytes: bytes.nextBatchBytes() })),
  })
  const makesOffers =
    store.leaseFeatures.offer === true && wiringOf(options.dispatcher).isTooLateFor === undefined
  const leaseAhead = (): Promise<LeasedPass> =>
    lease(() => ({
      limit: Math.min(demand.limit(clock.monotonic()), prefetch.limit()),
      freeSlots: offeredSlots(),
      ...(makesOffers && { offer: offerSlots() }),
      onePerKey: terms.policies.forbidsPrefetch,
      maxBytes: bytes.nextBatchBytes(),
    }))
  const leaseUnhandled: LeaseExcept = (except, limit) =>
    lease(() => ({
      limit: loop === undefined ? options.batchSize : Math.min(limit, options.batchSize, prefetch.limit()),
      onePerKey: true,
      maxBytes: bytes.nextBatchBytes(),
      except,
    }))
  const withUnhandled = (ordinary: PassSummary): Promise<PassSummary> =>
    addUnhandled(ordinary, unhandled, leaseUnhandled)
  const leaseWhatIsDue = (limit: number): Promise<LeasedPass> =>
    leaseUntilFound(() => lease(() => ({ limit, maxBytes: bytes.limit() })), mayLeaseAgain)
  let hasPassed = false
  /** Changes state, ending any pending pause or drain that the new state supersedes. */
  const enter = (next: ProcessorState): void => {
    state = next
    if (next !== 'draining') drains.end(false)
    wakeUp.wake()
    idle.release()
  }
  const refuseAfterStop = (): void => {
    if (stopped === undefined) return
    throw new InvalidOperationError(`processor ${options.name} was stopped; create a new one`)
  }
  const stop = async (patience: StopPatience): Promise<ProcessorStopReport> => {
    enter('stopped')
    stopping.abort()
    runner.releaseQueued()
    const finished = Promise.all([loop, idle.wait(isIdle)])
    const report = await endWork(
      { held, unpersisted, finished, settler, heartbeat, watch, errorLog, clock },
      patience,
    )
    hasEnded = true
    idle.release()
    prefetch.close()
    bytes.close()
    slots?.close()
    metrics.dispose()
    gauges.close()
    backlog.close()
    errorLog.close()
    closeDispatcher()
    return report
  }
  const closeDispatcher = (): void => {
    try {
      options.dispatcher.close?.()
    } catch (error) {
      errorLog.report('closing the dispatcher', error)
    }
  }
  return {
    name: options.name,
    get state() {
      return visibleState()
    },
    get outcomes() {
      return concluder.outcomes + parkedByLeases
    },
    report() {
      const suspendedBy = operator.isPaused ? 'pause' : 'broker'
      const blockedBy = isSuspended() ? suspendedBy : awaitsRoom ? 'concurrency' : undefined
      return { ...progress.report(blockedBy), ...operator.report() }
    },
    async probe() {
      refuseAfterStop()
      const failing = errorLog.current
      if (failing.length === 0) return Promise.resolve()
      throw new StoreUnavailableError(
        `expected processor ${options.name} to be healthy, found failing store operations: ${failing.join(', ')}`,
      )
    },
    start() {
      refuseAfterStop()
      if (loop !== undefined) throw new InvalidOperationError(`processor ${options.name} is already started`)
      options.dispatcher.onStart?.(stopping.signal, (isAvailable) => {
        isDispatcherAvailable = isAvailable
        wakeUp.wake()
      })
      if (state === 'idle') state = 'running'
      gauges.start()
      void retain(options, { errorLog, signal: stopping.signal })
      void operator.follow(stopping.signal)
      loop = runLoop({
        lease: () => unhandled?.interleave(leaseAhead, leaseUnhandled, state === 'draining') ?? leaseAhead(),
        hasRoom: () => {
          awaitsRoom = !(slots?.mayLease(hasRoom) ?? hasRoom())
          return !awaitsRoom
        },
        isIdle,
        pollingShare: options.sharedPolling && createPollingShare(options.sharedPolling, clock),
        wakeUp,
        errorLog,
        store,
        clock,
        group: options.group,
        pollMs: options.pollMs,
        stopping: stopping.signal,
        random: options.random,
        onError: () => {
          metrics.loopError()
          demand.failed()
        },
        // While leasing is suspended, a drain ends as soon as the running handlers have finished.
        isPaused: () => state === 'paused' || (isSuspended() && (state === 'running' || !isIdle())),
        drains,
        onDrained: () => {
          options.logger.info('processor has drained: it is paused until it is resumed', {
            processor: options.name,
          })
          state = 'paused'
          drains.end(!isSuspended())
          idle.release()
        },
      })
    },
    async processPending() {
      refuseAfterStop()
      if (loop !== undefined) {
        throw new InvalidOperationError(
          `processor ${options.name} runs its own loop; processPending is for processors that were not started`,
        )
      }
      if (state === 'paused') return emptyPass().pass.finished
      if (options.control !== undefined) await operator.read()
      const isFirst = !hasPassed
      hasPassed = true
      const { pass, batch } = await leaseWhatIsDue(options.batchSize)
      const summary = await pass.finished
      // A suspect is leased only in the pass after the one that found it. Run that pass now, or a one-shot process
      // would never reach the suspect.
      const hasSeenSuspect = isFirst && batch.withheld === true && batch.envelopes.length > 0
      if (!hasSeenSuspect || !mayLeaseAgain()) return withUnhandled(summary)
      return withUnhandled(sumOfPasses(summary, await (await leaseWhatIsDue(1)).pass.finished))
    },
    async pause() {
      refuseAfterStop()
      enter('paused')
      await idle.wait(() => isIdle() || (state !== 'paused' && state !== 'stopped'))
    },
    resume() {
      refuseAfterStop()
      enter(loop === undefined ? 'idle' : 'running')
    },
    async drain(timeoutMs = 30_000) {
      refuseAfterStop()
      if (loop === undefined)
        throw new InvalidOperationError(`processor ${options.name} is not started: start it before draining`)
      const drained = drains.ask()
      enter('draining')
      return withTimeoutOr(drained, { clock, limitMs: timeoutMs }, false)
    },
    stop({ graceMs = options.graceMs, abortWaitMs = options.abortWaitMs } = {}) {
      if (stopped !== undefined) return stopped
      // Set `stopped` first: an abort listener may call stop() again.
      const { promise, resolve, reject } = Promise.withResolvers<ProcessorStopReport>()
      stopped = promise
      stop({ graceMs, abortWaitMs }).then(resolve, reject)
      return promise
    },
    async [Symbol.asyncDispose]() {
      await this.stop()
    },
  }
}

/** Deletes old succeeded messages while the processor runs, or warns that retention is not configured. */
function retain<TTransaction>(
  options: ResolvedProcessorOptions<TTransaction>,
  { errorLog, signal }: { readonly errorLog: ErrorLog; readonly signal: AbortSignal },
): Promise<void> {
  const { store, retention, name, logger } = options
  warnOfProlongedRetention(retention, logger)
  return runRetentionLoop({
    ...options,
    retention,
    chore: 'messages',
    signal,
    warn() {
      logger.warn(
        'retention is not configured, so the store keeps growing: set retention to true, or to false if another service runs it',
        { processor: name },
      )
    },
    async run(request) {
      const { payloads, identities } = await store.runRetention(request)
      return Math.max(payloads, identities)
    },
    onError(error) {
      errorLog.report('retention', error)
    },
  })
}
