import type { Clock, Failure, Logger, StoredMessage } from '@litebus/core'
import { errorFields } from '@litebus/core/adapter'

/** What a processor asks of its store. */
export type StoreOperation = 'lease' | 'renewal' | 'settle' | 'settle of failures' | 'release'

/**
 * Logs trouble that comes again and again, the same at most every 10 s, and knows which operations of the store fail
 * now: without them a processor cannot do its work. Faults of the application's code say nothing about that.
 */
export interface TroubleLog {
  /** The store could not do it; the kind of error is logged, never its text. */
  failed(operation: StoreOperation, error: unknown): void
  /** It works again. */
  recovered(operation: StoreOperation): void
  /** Nothing waits for it any longer, so that nobody can tell whether it works. */
  forget(operation: StoreOperation): void
  /** A message was not parked, since what its handler depends on seems to be out of reach. */
  keptAlive(code: string): void
  /** A message has failed and is tried again. The kind of failure is logged; the text of the error is for `onError` and the store. */
  triedAgain(message: RetriedMessage): void
  /** A message leaves this processor without a stored outcome. */
  unsettled(message: Pick<StoredMessage, 'id' | 'contractName'>, cause: UnsettledCause): void
  /** Something else went wrong: it is logged, and the processor is as healthy as before. */
  report(what: string, error: unknown): void
  /** Operations that fail now. */
  readonly current: readonly StoreOperation[]
}

/** A message whose attempt has failed. */
interface RetriedMessage {
  readonly messageId: string
  readonly contract: string
  readonly attempt: number
  readonly failure: Failure
}

/** Why no outcome of a message was stored. */
type UnsettledCause = 'leaseLost' | 'persistFailed' | 'unfinished'

const unsettledCodes: Readonly<Record<UnsettledCause, string>> = {
  leaseLost: 'LEASE_LOST',
  persistFailed: 'PERSIST_FAILED',
  unfinished: 'UNFINISHED_AT_STOP',
}

const repeatMs = 10_000
/** Kinds of trouble that are remembered: codes may come from handlers, so that there can be many. */
const maxKinds = 1000

/** Starts without trouble. */
export function createTroubleLog(logger: Logger, clock: Clock, processor: string): TroubleLog {
  const loggedAt = new Map<string, number>()
  /** With whether this trouble was logged: only then is its end. */
  const failing = new Map<StoreOperation, boolean>()

  const isDue = (what: string): boolean => {
    const now = clock.monotonic()
    const last = loggedAt.get(what)
    if (last !== undefined && now - last < repeatMs) return false
    if (loggedAt.size >= maxKinds) loggedAt.clear()
    loggedAt.set(what, now)
    return true
  }
  const log = (what: string, error: unknown): boolean => {
    if (!isDue(what)) return false
    logger.error(`${what} failed`, { processor, ...errorFields(error) })
    return true
  }
  return {
    get current() {
      return [...failing.keys()]
    },
    failed(operation, error) {
      failing.set(operation, log(operation, error) || failing.get(operation) === true)
    },
    recovered(operation) {
      const wasLogged = failing.get(operation) === true
      failing.delete(operation)
      if (wasLogged) logger.info(`${operation} works again`, { processor })
    },
    forget(operation) {
      failing.delete(operation)
    },
    keptAlive(code) {
      const text =
        'messages on their last attempt are retried, not dead-lettered: a dependency of their handlers seems to be down'
      if (isDue(text)) logger.error(text, { processor, code })
    },
    triedAgain({ failure, ...message }) {
      if (isDue(`${message.contract} ${failure.code}`))
        logger.warn('a message failed and is tried again', { processor, ...message, ...failure })
    },
    unsettled({ id: messageId, contractName: contract }, cause) {
      const code = unsettledCodes[cause]
      if (isDue(code))
        logger.warn('a message was not settled and may run again', { processor, messageId, contract, code })
    },
    report(what, error) {
      log(what, error)
    },
  }
}
