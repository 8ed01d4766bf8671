import { idOfDelivery, isLiteBusError, StoreUnavailableError } from '@litebus/core'
import {
  errorFields,
  sleep,
  transportInstruments,
  type DedupClaim,
  type DedupHold,
  type DedupStore,
  withTimeout,
} from '@litebus/core/adapter'
import { answerMs, type StoreOutage } from '@litebus/delivery/internal'
import type { HandlerRegistry } from '@litebus/processing/internal'
import type { ResolvedConsumerOptions } from './consumer-options.ts'
import type { ResolvedDedup } from './dedup-options.ts'
import { runHandler, type HandlerOutcome, type HandlerRun, type InTransaction } from './run-handler.ts'

/** Prevents a consumer's handlers from running twice for one message, within the scope of its dedup store. */
export interface Deduplication {
  /**
   * Claims the message's key and runs its handler. While another consumer holds the claim, or the store is unavailable,
   * the delivery is held without using an attempt; returns `heldTooLong` at the hold limit.
   */
  run(run: HandlerRun, heldUntil: number): Promise<HandlerOutcome>
}

/** Options of deduplication. */
export interface DeduplicationOptions {
  /** Options of the consumer. */
  readonly options: ResolvedConsumerOptions
  /** Store and lease. */
  readonly dedup: ResolvedDedup
  /** Handlers by contract. */
  readonly handlers: HandlerRegistry<unknown>
  /** Outage state of the store. */
  readonly outage: StoreOutage
  /** Aborts when the consumer stops. */
  readonly stopping: AbortSignal
}

const firstRepeatMs = 50

/** Creates the deduplication for the configured store. */
export function createDeduplication(parts: DeduplicationOptions): Deduplication {
  const { options, handlers, outage, stopping } = parts
  const { store, leaseMs, scope } = parts.dedup
  const { source, clock, logger } = options
  /** A slower claim would leave less of the lease than the handler's execution budget. */
  const claimBudgetMs = Math.min(answerMs, leaseMs - options.executionBudgetMs)

  const answered = <T>(call: Promise<T>, limitMs: number): Promise<T> =>
    withTimeout(call, { clock, limitMs, onLate: unanswered })

  /** Releases a claim; otherwise duplicates would wait until its lease expires. */
  const release = async ({ key, generation }: DedupHold): Promise<void> => {
    try {
      await answered(store.release(key, generation), options.settlementBudgetMs)
    } catch (error) {
      logger.warn('a claim could not be released; it expires with its lease', {
        source,
        ...errorFields(error),
      })
    }
  }
  /**
   * Records completion, with retries. If that fails, the work still counts as done, since rerunning it would not help.
   */
  const record = async ({ key, generation }: DedupHold): Promise<void> => {
    const deadline = clock.monotonic() + options.settlementBudgetMs
    for (let waitMs = firstRepeatMs; ; waitMs *= 2) {
      try {
        const result = await answered(store.complete(key, generation), deadline - clock.monotonic())
        if (result === 'leaseLost')
          logger.warn('another consumer claimed a message while its handler was running', { source })
        return
      } catch (error) {
        if (clock.monotonic() + waitMs >= deadline) {
          logger.error('finished work could not be recorded: a duplicate of it will run again', {
            source,
            ...errorFields(error),
          })
          return
        }
      }
      await sleep(clock, waitMs)
    }
  }
  const runClaimed = async (run: HandlerRun, held: DedupHold): Promise<HandlerOutcome> => {
    const transaction = { completed: false }
    const inTransaction: InTransaction = async (work, signal) => {
      const outcome = await completeWith(store, held, { work, signal })
      transaction.completed = outcome.kind === 'succeeded'
      return outcome
    }
    const outcome = await runHandler({ ...run, inTransaction }, handlers, options)
    if (outcome.kind !== 'succeeded') await release(held)
    else if (!transaction.completed) await record(held)
    return outcome
  }
  const claim = async (key: string): Promise<DedupClaim> => {
    const claiming = store.claim(key, leaseMs)
    let late = false
    void claiming.then(
      ({ state, generation }) => (late && state === 'claimed' ? release({ key, generation }) : undefined),
      () => undefined,
    )
    try {
      return await answered(claiming, claimBudgetMs)
    } catch (error) {
      // The claim may still be granted. Release it then, or redeliveries would wait for a claim that has no running
      // handler.
      late = true
      throw error
    }
  }
  /** Checks whether an earlier version has handled, or is handling, the message under its former id. */
  const findFormer = async (formerId: string): Promise<DedupClaim['state']> => {
    const key = idOfDelivery(scope, formerId)
    const { state, generation } = await claim(key)
    if (state === 'claimed') await release({ key, generation })
    return state
  }
  const decide = async (
    run: HandlerRun,
    givenUp: AbortSignal,
  ): Promise<HandlerOutcome | 'unavailable' | 'deferred'> => {
    const key = idOfDelivery(scope, identityOf(run))
    try {
      const former = run.formerId === undefined ? 'claimed' : await findFormer(run.formerId)
      const { state, generation } =
        former === 'claimed' ? await claim(key) : { state: former, generation: '' }
      outage.ended()
      if (state === 'completed') {
        options.telemetry.count(transportInstruments.duplicates, 1, {
          'messaging.system': options.transport.system,
          'messaging.destination.name': source,
        })
        return { kind: 'duplicate' }
      }
      if (state === 'inProgress') return 'deferred'
      const outcome = await runClaimed(run, { key, generation })
      return outcome.kind === 'undecided' ? 'deferred' : outcome
    } catch (error) {
      // Treat any error as a store failure: requeuing would use up the message's delivery limit.
      if (!isLiteBusError(error, 'STORE_UNAVAILABLE')) {
        logger.error('a claim failed unexpectedly; the delivery is held', { source, ...errorFields(error) })
      }
      // Ignore a late failure of an abandoned delivery: the store may be back, and no delivery would be left to end the
      // outage.
      if (!givenUp.aborted) outage.began()
      return 'unavailable'
    }
  }
  return {
    async run(run, heldUntil) {
      const { givenUp } = outage
      const mustGoBack = (): boolean => stopping.aborted || givenUp.aborted
      for (let attempt = 1; ; attempt++) {
        const outcome = await decide(run, givenUp)
        if (typeof outcome !== 'string') return outcome
        const leftMs = heldUntil - clock.monotonic()
        if (mustGoBack()) return { kind: 'cancelled' }
        if (leftMs <= 0 && outcome === 'unavailable') {
          outage.giveUp()
          return { kind: 'cancelled' }
        }
        if (leftMs <= 0) return { kind: 'heldTooLong' }
        await outage.wait({ attempt, leftMs, givenUp })
        if (mustGoBack()) return { kind: 'cancelled' }
      }
    },
  }
}

const uuid = /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/iu

/**
 * The dedup identity of a message. A non-UUID id may identify an entity instead of a message, so the contract is added:
 * `order-7` may be placed and later cancelled.
 */
function identityOf({ messageId, metadata }: HandlerRun): string {
  return uuid.test(messageId) ? messageId : JSON.stringify([messageId, metadata.contractName])
}

function unanswered(): StoreUnavailableError {
  return new StoreUnavailableError('The dedup store did not answer in time')
}

/** Internal: rolls back the transaction of a handler that returns a retry or a rejection. */
class RolledBack extends Error {}

async function completeWith(
  store: Pick<DedupStore, 'completeInTransaction'>,
  held: DedupHold,
  { work, signal }: { readonly work: Parameters<InTransaction>[0]; readonly signal: AbortSignal },
): Promise<HandlerOutcome> {
  const progress: { at: 'beginning' | 'work' | 'commit'; outcome?: HandlerOutcome } = { at: 'beginning' }
  const runInside = async (transaction: unknown): Promise<void> => {
    progress.at = 'work'
    progress.outcome = await work(transaction)
    if (progress.outcome.kind !== 'succeeded') throw new RolledBack()
    progress.at = 'commit'
  }
  try {
    const result = await store.completeInTransaction(held, runInside, { signal })
    return result === 'applied' ? { kind: 'succeeded' } : { kind: 'undecided' }
  } catch (error) {
    if (error instanceof RolledBack && progress.outcome !== undefined) return progress.outcome
    // The store failed, not the handler; the next claim shows whether the transaction was committed.
    if (progress.at !== 'work' && isLiteBusError(error, 'STORE_UNAVAILABLE')) return { kind: 'undecided' }
    throw error
  }
}
