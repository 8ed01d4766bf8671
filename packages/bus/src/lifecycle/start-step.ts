import { StoreUnavailableError, TransportUnavailableError, type Clock, type Logger } from '@litebus/core'
import { absenceOf, errorFields, sleep, untilAborted, createLogThrottle } from '@litebus/core/adapter'
import type { HostedPart } from '@litebus/host'

/** Work that a bus does once at start, even if its database or broker becomes available only later. */
export interface StartStep extends Precondition {
  /** Its `start` resolves when the work is done, or if the resource is unavailable; it then retries in the background. */
  readonly part: HostedPart
  /** Lets that `start` resolve now, while the work continues. */
  readonly defer: () => void
  /** The last refusal, until the work is done. An outage is none. */
  readonly failure: () => { readonly error: unknown } | undefined
}

/** One or more steps that something waits for. */
export interface Precondition {
  readonly isDone: boolean
  /** Resolves when the work is done. */
  readonly done: Promise<unknown>
  /** Throws while the work is overdue: the last refusal, if there was one. */
  probe(): void
}

interface StartStepOptions {
  /** What the work brings up to date. */
  readonly name: 'schema' | 'topology'
  /** The storage or transport; its users report an outage once between them. */
  readonly resource: object
  readonly work: (signal: AbortSignal) => Promise<unknown>
  /** The step that has to be done first. */
  readonly after?: Precondition | undefined
  /** After this time, the work continues in the background. @defaultValue no limit */
  readonly patienceMs?: number | undefined
  readonly logger: Logger
  readonly clock: Clock
}

/** Creates a step; its work begins when its part starts. */
export function createStartStep({
  name,
  resource,
  work,
  after,
  patienceMs,
  logger,
  clock,
}: StartStepOptions): StartStep {
  const stopping = new AbortController()
  const { signal } = stopping
  const done = Promise.withResolvers<undefined>()
  const deferred = Promise.withResolvers<undefined>()
  const state: { isDone: boolean; isLate: boolean; failure?: { readonly error: unknown } | undefined } = {
    isDone: false,
    isLate: false,
  }
  let starting: Promise<void> | undefined
  let retrying: Promise<void> | undefined

  const defer = (): void => {
    state.isLate = true
    deferred.resolve(undefined)
  }
  const run = async (): Promise<void> => {
    if (after?.isDone === false) {
      defer()
      await untilAborted(after.done, signal)
    }
    await absenceOf(resource, { logger, clock }).retry(() => work(signal), {
      message: `the ${name} cannot be brought up to date yet: trying again`,
      signal,
      onMissing: defer,
    })
    if (state.isLate) logger.info(`the ${name} is up to date`)
    state.isDone = true
    state.failure = undefined
    done.resolve(undefined)
  }
  const start = async (): Promise<void> => {
    const attempt = (): Promise<void> =>
      run().catch((error: unknown) => {
        state.failure = { error }
        throw error
      })
    const running = attempt()
    const message = `the ${name} cannot be brought up to date`
    const ended = running.catch((error: unknown) =>
      state.isLate ? keepTrying(attempt, error, { message, part: name, signal, logger, clock }) : undefined,
    )
    const timer = patienceMs === undefined ? undefined : clock.schedule(patienceMs, defer)
    await Promise.race([running, deferred.promise]).finally(() => timer?.cancel())
    retrying = ended
  }
  return {
    get isDone() {
      return state.isDone
    },
    done: done.promise,
    defer,
    failure: () => state.failure,
    probe() {
      if (state.failure !== undefined) throw state.failure.error
      after?.probe()
      if (state.isDone || !state.isLate) return
      const Unavailable = name === 'schema' ? StoreUnavailableError : TransportUnavailableError
      throw new Unavailable(
        `The ${name} is not up to date yet. The bus is still trying, and its log has the cause`,
      )
    },
    part: {
      name,
      start: () => (starting ??= start()),
      async stop() {
        stopping.abort()
        await retrying
      },
    },
  }
}

/** Done when all given steps are. */
export function afterAll(given: readonly (Precondition | undefined)[]): Precondition {
  const steps = given.filter((step) => step !== undefined)
  return {
    get isDone() {
      return steps.every(({ isDone }) => isDone)
    },
    done: Promise.all(steps.map(({ done }) => done)),
    probe() {
      for (const step of steps) step.probe()
    },
  }
}

/** Done when any of the steps is. */
export function afterAny(steps: readonly Precondition[]): Precondition {
  return {
    get isDone() {
      return steps.some(({ isDone }) => isDone)
    },
    done: Promise.race(steps.map(({ done }) => done)),
    probe() {
      if (!this.isDone) for (const step of steps) step.probe()
    },
  }
}

/** Wraps a part so that it starts only when a step is done, in the background if necessary. */
export function deferredPart(
  { after, logger, clock }: Pick<StartStepOptions, 'after' | 'logger' | 'clock'>,
  part: HostedPart,
): HostedPart {
  const stopping = new AbortController()
  const { signal } = stopping
  const start = (): unknown => (signal.aborted ? undefined : part.start?.())
  return {
    ...part,
    start() {
      if (after?.isDone !== false) return start()
      const retrying = { message: 'a part failed to start', part: part.name, signal, logger, clock }
      void after.done.then(start).catch((error: unknown) => keepTrying(start, error, retrying))
      return undefined
    },
    stop(budget) {
      stopping.abort()
      return part.stop?.(budget)
    },
  }
}

interface Retrying extends Pick<StartStepOptions, 'logger' | 'clock'> {
  readonly message: string
  readonly part: string
  readonly signal: AbortSignal
}

const retryMs = 10_000
const remindMs = 60_000

/** After `start()` has resolved, no caller is left to get an error. Its cause, such as a missing permission, can pass. */
async function keepTrying(
  attempt: () => unknown,
  firstError: unknown,
  { message, part, signal, logger, clock }: Retrying,
): Promise<void> {
  const throttle = createLogThrottle(clock, remindMs)
  for (let error = firstError; !signal.aborted;) {
    if (throttle(part) > 0) logger.error(message, { part, retryMs, ...errorFields(error) })
    await sleep(clock, retryMs, signal)
    try {
      signal.throwIfAborted()
      await attempt()
      return
    } catch (next) {
      error = next
    }
  }
}
