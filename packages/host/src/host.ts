import { InvalidOperationError } from '@litebus/core'
import { errorFields, withTimeoutOr } from '@litebus/core/adapter'
import { errorType } from '@litebus/core/internal'
import {
  readRunOptions,
  resolveHostOptions,
  type HostedPart,
  type HostOptions,
  type RunOptions,
  type StopBudget,
} from './host-options.ts'
import { endProcess } from './end-process.ts'
import { createProbe, type HealthReport } from './probe.ts'
import { stopShareMs } from './stop-share.ts'
import { countOpenRequests } from './http-requests.ts'

/** How one part stopped. */
export interface PartReport {
  /** Name of the part. */
  readonly name: string
  /** `stopped` in time, `late`: it did not end within its budget, `failed`: it threw. */
  readonly status: 'stopped' | 'late' | 'failed'
  /** Milliseconds that it took. */
  readonly elapsedMs: number
  /** What the part itself reported. */
  readonly report?: unknown
  /** Code or class of the error of a failed part. */
  readonly error?: string
}

/** The result of a stop; created once. */
export interface ShutdownReport {
  /**
   * `graceful`: all work finished without being aborted; `forced`: all work ended, some only after an abort; `failed`:
   * a part threw; `incomplete`: a part did not stop within the budget, or reports unfinished work.
   */
  readonly outcome: 'graceful' | 'forced' | 'failed' | 'incomplete'
  /** Total duration in milliseconds. */
  readonly elapsedMs: number
  /** Parts in the order in which they were stopped. */
  readonly parts: readonly PartReport[]
}

/** Starts parts in order and stops them in the opposite order. */
export interface Host extends AsyncDisposable {
  /**
   * Starts all parts. When one fails, those that were started are stopped, and its error is thrown.
   *
   * @throws InvalidOperationError when the host is or gets stopped.
   */
  start(): Promise<void>
  /** Stops all parts within one absolute deadline. Idempotent: every call gets the same report. */
  stop(): Promise<ShutdownReport>
  /** Probes all parts at once. */
  health(): Promise<HealthReport>
  /**
   * Starts, waits for one of the signals (also during the start), and stops. A second signal does not change the
   * deadline. The exit code is 1 if a part failed or left unfinished work. If the process is still alive `exitAfterMs`
   * after the stop and the last response to an open HTTP request, it is forced to exit. A call of `stop` ends the wait
   * too, but forces no exit.
   */
  run(options?: readonly NodeJS.Signals[] | RunOptions): Promise<ShutdownReport>
}

/**
 * Builds a host.
 *
 * @throws OptionsError naming every fault.
 */
export function createHost(given: HostOptions): Host {
  const options = resolveHostOptions(given)
  const { parts, clock, logger } = options
  const probes = parts
    .filter((part) => part.probe !== undefined)
    .map((part) => createProbe(part, { clock, limitMs: options.probeTimeoutMs }))
  const started: HostedPart[] = []
  let starting: Promise<void> | undefined
  let stopped: Promise<ShutdownReport> | undefined
  const stopping = Promise.withResolvers<undefined>()
  let hasStarted = false
  /** The part that is being started now. */
  let beginning: { readonly part: HostedPart; readonly done: Promise<unknown> } | undefined

  const start = async (): Promise<void> => {
    for (const part of parts) {
      // Recorded before it starts: a part that fails half-way may hold resources too.
      started.push(part)
      const done = startOf(part)
      beginning = { part, done }
      // A stop closes what the part is using, so its start may then hang, or fail with a misleading error.
      await Promise.race([done, stopping.promise])
      if (stopped !== undefined) throw wasStopped()
      beginning = undefined
      logger.debug('part started', { part: part.name })
    }
    hasStarted = true
  }
  const startOrUndo = async (): Promise<void> => {
    try {
      await start()
    } catch (error) {
      if (stopped === undefined) {
        logger.error('a part failed to start: all parts are stopped', { ...errorFields(error) })
      }
      await stopOnce()
      throw error
    }
  }
  /** A part whose start finishes after its stop would keep running, so it is stopped again then, in the background. */
  const stopStarted = (part: HostedPart, budget: StopBudget): unknown => {
    if (beginning?.part === part) {
      beginning.done
        .then(
          () => part.stop?.(budget),
          () => undefined,
        )
        .catch((error: unknown) => {
          logger.warn('a part that was stopped during its start failed to stop', {
            part: part.name,
            ...errorFields(error),
          })
        })
    }
    return part.stop?.(budget)
  }
  const stopPart = async (
    part: HostedPart,
    { deadline, after }: { readonly deadline: number; readonly after: readonly HostedPart[] },
  ): Promise<PartReport> => {
    const startedAt = clock.monotonic()
    const budgetMs = stopShareMs(part, { leftMs: Math.max(0, deadline - startedAt), after })
    const budget = { budgetMs, graceMs: budgetMs * 0.8, abortWaitMs: budgetMs * 0.15 }
    const result = await withTimeoutOr(
      resultOf(() => stopStarted(part, budget)),
      { clock, limitMs: budgetMs },
      late,
    )
    const base = { name: part.name, elapsedMs: clock.monotonic() - startedAt }
    if (result.status === 'done') {
      return { ...base, status: 'stopped', ...(result.value === undefined ? {} : { report: result.value }) }
    }
    if (result.status === 'late') return { ...base, status: 'late' }
    return { ...base, status: 'failed', error: errorType(result.error) }
  }
  const stop = async (): Promise<ShutdownReport> => {
    const startedAt = clock.monotonic()
    const deadline = startedAt + options.shutdownBudgetMs
    const reports: PartReport[] = []
    const reversed = started.toReversed()
    for (const [place, part] of reversed.entries()) {
      const report = await stopPart(part, { deadline, after: reversed.slice(place + 1) })
      reports.push(report)
      const status = report.status === 'stopped' ? whatPartSays(report.report) : report.status
      if (status === 'graceful' || status === 'forced') logger.info('part stopped', { part: part.name })
      else
        logger.error('part did not stop cleanly', {
          part: part.name,
          status,
          error: report.error,
        })
    }
    return { outcome: outcomeOf(reports), elapsedMs: clock.monotonic() - startedAt, parts: reports }
  }
  const stopOnce = (): Promise<ShutdownReport> => {
    stopping.resolve(undefined)
    stopped ??= stop()
    return stopped
  }
  /** Whether the program has called `stop`, as opposed to a failed start that stops the other parts. */
  let isStopAsked = false
  const host: Host = {
    async start() {
      if (stopped !== undefined) throw wasStopped()
      starting ??= startOrUndo()
      await starting
    },
    stop() {
      isStopAsked = true
      return stopOnce()
    },
    async health() {
      const probed = await Promise.all(probes.map((probe) => probe()))
      const isRunning = hasStarted && stopped === undefined
      const canWork = isRunning && probed.every(({ status }) => status === 'up')
      return { status: canWork ? 'up' : 'down', parts: probed }
    },
    async run(argument = {}) {
      const { signals = ['SIGTERM', 'SIGINT'], beforeStop } = readRunOptions(argument)
      const requests = countOpenRequests()
      const { promise, resolve } = Promise.withResolvers<undefined>()
      const onSignal = (): void => {
        if (stopped !== undefined)
          logger.warn('the stop is in progress and waits for running work', {
            budgetMs: options.shutdownBudgetMs,
          })
        resolve(undefined)
      }
      for (const signal of signals) process.on(signal, onSignal)
      try {
        if (stopped !== undefined) throw wasStopped()
        const running = host.start().catch((error: unknown) => {
          if (!isStopAsked) throw error
        })
        // Handle a signal immediately: a part that hangs in its start must not keep the process from exiting.
        const cause = await Promise.race([running.then(() => 'started'), promise.then(() => 'signal')])
        running.catch(() => undefined)
        if (beforeStop !== undefined)
          started.push({
            name: 'beforeStop',
            stop: async () => {
              await beforeStop()
            },
            stopShare: 0.5,
          })
        const isSignalled =
          cause === 'signal' ||
          (await Promise.race([promise.then(() => true), stopping.promise.then(() => false)]))
        const report = await stopOnce()
        const succeeded = report.outcome === 'graceful' || report.outcome === 'forced'
        endProcess(succeeded, {
          ...options,
          // A program that calls `stop` may have more to do.
          ...(!isSignalled && { exitAfterMs: false }),
          requests,
          leftMs: options.shutdownBudgetMs - report.elapsedMs,
        })
        return report
      } catch (error) {
        endProcess(false, { ...options, requests, leftMs: 0 })
        throw error
      } finally {
        requests.close()
        for (const signal of signals) process.off(signal, onSignal)
      }
    },
    async [Symbol.asyncDispose]() {
      await stopOnce()
    },
  }
  return host
}

const late = { status: 'late' } as const

async function resultOf(work: () => unknown) {
  try {
    return { status: 'done', value: await work() } as const
  } catch (error) {
    return { status: 'failed', error } as const
  }
}

/** Turns a synchronous throw into a rejection. */
async function startOf(part: HostedPart): Promise<void> {
  await part.start?.()
}

function wasStopped(): InvalidOperationError {
  return new InvalidOperationError('the host was stopped; create a new one')
}

function outcomeOf(reports: readonly PartReport[]): ShutdownReport['outcome'] {
  const said = reports.map(({ report }) => whatPartSays(report))
  if (reports.some(({ status }) => status === 'late') || said.includes('incomplete')) return 'incomplete'
  if (reports.some(({ status }) => status === 'failed') || said.includes('failed')) return 'failed'
  return said.includes('forced') ? 'forced' : 'graceful'
}

/**
 * Derives an outcome from a part's report: processors and pipelines state whether they stopped gracefully, and what is
 * unfinished.
 */
function whatPartSays(report: unknown): ShutdownReport['outcome'] {
  if (typeof report !== 'object' || report === null) return 'graceful'
  const { outcome, graceful, unresolved, unsettled } = report as Partial<Record<string, unknown>>
  if (outcome === 'failed') return 'failed'
  const leftOver = (Array.isArray(unresolved) && unresolved.length > 0) || Number(unsettled ?? 0) > 0
  if (outcome === 'incomplete' || leftOver) return 'incomplete'
  return graceful === false || outcome === 'forced' ? 'forced' : 'graceful'
}
