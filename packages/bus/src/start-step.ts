import type { Clock, Logger } from '@litebus/core'
import { absenceOf, errorFields, untilAborted } from '@litebus/core/adapter'
import type { HostedPart } from '@litebus/host'

/** Work that a bus does once at start, even if its database or broker becomes available only later. */
export interface StartStep {
  /** Its `start` resolves when the work is done, or if the resource is unavailable; it then retries in the background. */
  readonly part: HostedPart
  readonly isDone: boolean
  /** Resolves when the work is done; never, if it fails. */
  readonly done: Promise<undefined>
  /** Throws the error that has ended the retries, if there is one. */
  probe(): void
}

interface StartStepOptions {
  /** What the work brings up to date. */
  readonly name: 'schema' | 'topology'
  /** The storage or transport; its users report an outage once between them. */
  readonly resource: object
  readonly work: (signal: AbortSignal) => Promise<unknown>
  /** The step that has to be done first. */
  readonly after?: StartStep | undefined
  readonly logger: Logger
  readonly clock: Clock
}

/** Creates a step; its work begins when its part starts. */
export function createStartStep({ name, resource, work, after, logger, clock }: StartStepOptions): StartStep {
  const stopping = new AbortController()
  const { signal } = stopping
  const done = Promise.withResolvers<undefined>()
  const deferred = Promise.withResolvers<undefined>()
  const state: { isDone: boolean; isLate: boolean; failure?: { readonly error: unknown } } = {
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
    done.resolve(undefined)
  }
  const start = async (): Promise<void> => {
    const running = run()
    const ended = running.catch((error: unknown) => {
      state.failure = { error }
      if (state.isLate && !signal.aborted)
        logger.error(`the ${name} cannot be brought up to date`, errorFields(error))
    })
    await Promise.race([running, deferred.promise])
    retrying = ended
  }
  return {
    get isDone() {
      return state.isDone
    },
    done: done.promise,
    probe() {
      if (state.failure !== undefined) throw state.failure.error
      after?.probe()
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

/** Wraps a part so that it starts only when a step is done, in the background if necessary. */
export function deferredPart(after: StartStep | undefined, logger: Logger, part: HostedPart): HostedPart {
  let isStopped = false
  const start = (): unknown => (isStopped ? undefined : part.start?.())
  return {
    ...part,
    start() {
      if (after?.isDone !== false) return start()
      after.done.then(start).catch((error: unknown) => {
        logger.error('a part failed to start', { part: part.name, ...errorFields(error) })
      })
      return undefined
    },
    stop(budget) {
      isStopped = true
      return part.stop?.(budget)
    },
  }
}
