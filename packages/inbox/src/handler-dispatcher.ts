import type { Clock, FailureClassifier, HandlerResult, Logger, MessageStore } from '@litebus/core'
import {
  classifyFailure,
  classifyHandlerFailure,
  createBoundedLines,
  errorFields,
  failureOfResult,
  isContractUnknownHere,
  type GivenUpLog,
  type HandlerRegistry,
  type Lease,
  type LeasedEnvelope,
  type RegisteredHandler,
} from '@litebus/core/adapter'
import {
  cipherOf,
  isJob,
  isPostponed,
  isTransactionEndedByHandler,
  missingKeyOf,
  reasonOfResult,
  withHandlerKey,
  type Cipher,
} from '@litebus/core/internal'
import type { DispatchContext, Dispatcher, DispatchOutcome } from '@litebus/processing'
import { batchingOf, handleTogether, type HandlerBatches } from './batching.ts'
import { dispatchInTransaction } from './dispatch-in-transaction.ts'
import { createDuplicateWaits } from './duplicate-waits.ts'
import { handlerOf } from './handler-overrides.ts'
import { createStartJobs } from './features/jobs.ts'
import { MessageContext, type ContextParts } from './message-context.ts'
import { tellFailedAfterwards } from './open-completion.ts'
import { createSharedCommitPauses } from './shared-commit-pauses.ts'
import { createStartTimers, forgetCallsIfPostponed } from './features/timers.ts'
import type { UnknownContractPolicy } from './unknown-contracts.ts'
import { decodeStored, type DecodedRow } from './features/encryption.ts'

/** Options of {@link createHandlerDispatcher}. */
export interface HandlerDispatcherOptions<TTransaction> {
  /** Handlers by contract. */
  readonly registry: HandlerRegistry<TTransaction>
  /** Store whose transactions complete messages. */
  readonly store: Pick<
    MessageStore<TTransaction>,
    | 'completeIn'
    | 'completeInTransaction'
    | 'completeBatchInTransaction'
    | 'startTimers'
    | 'forgetTimerCalls'
    | 'jobs'
  >
  /** The highest `maxMessages` or `maxPerCommit` of the handlers; 0 without any. */
  readonly largestBatch?: number
  /** Decides on messages without a handler. */
  readonly onUnknownContract: UnknownContractPolicy
  /** Decrypts messages. */
  readonly cipher?: Cipher
  /** Time source. */
  readonly clock: Clock
  /** Logs messages that are skipped because no transaction is available. */
  readonly givenUp: GivenUpLog
  /** Logs paused shared commits, and errors that occur after a handler has called `completeIn`. */
  readonly logger: Logger
  /** Classifies decoding failures. */
  readonly classifier?: FailureClassifier | undefined
}

/** Dispatches leased messages to handlers. Avoids async functions, so that only the handler and its schema are awaited. */
export function createHandlerDispatcher<TTransaction>({
  registry,
  store,
  largestBatch = 0,
  cipher = cipherOf(),
  clock,
  givenUp,
  logger,
  classifier,
  onUnknownContract,
}: HandlerDispatcherOptions<TTransaction>): Dispatcher {
  const lines = createBoundedLines({ clock })
  const now = (): Date => new Date(clock.now())
  const waitIfDuplicate = createDuplicateWaits(clock, givenUp)
  /** Report it explicitly: leasing still works while other handlers hold the connections, so nothing else would show it. */
  const onNoTransaction = ({ id: messageId }: Lease, error: unknown): void => {
    const failure = { category: 'DEPENDENCY', code: 'NO_TRANSACTION' } as const
    givenUp.report({ ...failure, as: 'skipped', messageId, place: 'inbox', fields: errorFields(error) })
  }
  const startTimers = createStartTimers(store, onNoTransaction)
  const startJobs = store.jobs ? createStartJobs(store.jobs, startTimers, onNoTransaction) : startTimers
  const starterOf = ({ contract }: Pick<DecodedRow, 'contract'>): typeof startTimers =>
    isJob(contract) ? startJobs : startTimers
  const handle: typeof runHandler = (decoded, envelope, context) =>
    envelope.message.timerId === undefined && !isJob(decoded.contract)
      ? runHandler(decoded, envelope, context)
      : starterOf(decoded)([envelope], context, (isCancelled) =>
          isCancelled(envelope) ? { kind: 'succeeded' } : runHandler(decoded, envelope, context),
        )
  const runHandler = (
    { contract, message, key }: DecodedRow,
    envelope: LeasedEnvelope,
    context: DispatchContext,
  ): Promise<DispatchOutcome> | DispatchOutcome => {
    const handler = registry.find(contract.name, contract.version)
    const call: HandlerCall<TTransaction> = {
      handler,
      envelope,
      key,
      parts: { dispatch: context, store, now },
    }
    if (handler.transactional === true) {
      const inTransaction = async (transaction: TTransaction): Promise<DispatchOutcome> => {
        const own = contextOf(call, transaction)
        return forgetCallsIfPostponed(store, own, outcomeOf(await handler.handle(message, own)))
      }
      return dispatchInTransaction({
        complete: (work, options) => store.completeInTransaction(envelope.lease, work, options),
        lease: envelope.lease,
        context,
        handle: inTransaction,
        onNoTransaction,
      }).catch((error: unknown) => waitForKey(error) ?? waitIfDuplicate(envelope.message.id, error))
    }
    const own = contextOf(call)
    const result = handler.handle(message, own)
    if (!isPromiseLike(result)) return outcomeOf(result)
    return Promise.resolve(result).then(
      (answer) =>
        own.completion === undefined
          ? forgetCallsIfPostponed(store, own, outcomeOf(answer))
          : completed(own, outcomeOf(answer)),
      (error: unknown) => {
        if (own.completion !== undefined) return failedWithCompletion(own, error)
        // Sagas and NestJS put the transaction of an ORM on the context.
        const wait = own.transaction === undefined ? undefined : waitForKey(error)
        if (wait === undefined) throw error
        return wait
      },
    )
  }
  /** If the handler completed the message in its own transaction, that transaction determines the outcome. */
  const completed = async (
    own: MessageContext<TTransaction>,
    answered: DispatchOutcome,
  ): Promise<DispatchOutcome> => {
    const { completion, messageId, handler } = own
    const onUnnoticed = (error: unknown): void => {
      lines.tell(handler, (count) => {
        logger.error(
          'a handler succeeded although completeIn failed, so another attempt repeats what it has committed: await completeIn before the commit, and let it throw',
          { messageId, handler, count, ...errorFields(error) },
        )
      })
    }
    return (
      (await completion?.outcome(answered.kind === 'succeeded' ? 'succeeded' : 'failed', onUnnoticed)) ??
      forgetCallsIfPostponed(store, own, answered)
    )
  }
  const failedWithCompletion = async (
    { completion, messageId }: MessageContext<TTransaction>,
    error: unknown,
  ): Promise<DispatchOutcome> => {
    const outcome = await completion?.outcome('failed')
    if (outcome === undefined) throw error
    tellFailedAfterwards(logger, messageId, error)
    return outcome
  }
  /** The outcome of a decoding failure, which may be transient if the schema calls a service. */
  const undecodable = (envelope: LeasedEnvelope, error: unknown): ReturnType<UnknownContractPolicy> =>
    isContractUnknownHere(error)
      ? onUnknownContract(envelope, error)
      : (waitForKey(error) ?? { kind: 'failed', failure: classifyFailure(error, classifier), error })
  const decode = ({ message }: LeasedEnvelope): DecodedRow | Promise<DecodedRow> =>
    decodeStored(message, registry.contracts, cipher)
  const completeBatch = store.completeBatchInTransaction?.bind(store)
  const pauses = createSharedCommitPauses(clock, logger)
  const batches: HandlerBatches | undefined = completeBatch && {
    largest: largestBatch,
    of(message) {
      const handler = handlerOf(registry, message)
      return handler !== undefined && pauses.isPaused(handler) ? undefined : batchingOf(handler)
    },
    async dispatch(envelopes, context, spans) {
      const [{ lease, message: first }] = envelopes
      const handler = handlerOf(registry, first) as Required<RegisteredHandler<TTransaction>>
      const decoded = await Promise.all(
        envelopes.map(async (envelope) => ({ envelope, ...(await decode(envelope)) })),
      )
      const leases = envelopes.map((envelope) => envelope.lease)
      const unstarted = new Set(envelopes)
      return starterOf(handler)(envelopes, context, (isCancelled) =>
        dispatchInTransaction<TTransaction>({
          complete: (work, options) => completeBatch(leases, work, options),
          lease,
          context,
          async handle(transaction, beforeNext) {
            const parts = { dispatch: context, store, now }
            const items = decoded
              .filter(({ envelope }) => !isCancelled(envelope))
              .map(({ envelope, message, key }) => ({
                envelope,
                message,
                context: contextOf({ handler, envelope, key, parts }, transaction),
                span: spans?.get(envelope),
              }))
            if (items.length === 0) return { kind: 'succeeded' }
            return outcomeOf(await handleTogether(handler, items, { beforeNext, unstarted }))
          },
          onNoTransaction,
        }).catch((error: unknown): DispatchOutcome => {
          pauses.failed(handler, error)
          if (!isTransactionEndedByHandler(error)) throw error
          return { kind: 'failed', failure: classifyHandlerFailure(error), error, unstarted }
        }),
      )
    },
  }
  return {
    ...(batches !== undefined && largestBatch > 0 ? { batches } : {}),
    dispatch(envelope, context) {
      let decoded: DecodedRow | Promise<DecodedRow>
      try {
        decoded = decode(envelope)
      } catch (error) {
        return undecodable(envelope, error)
      }
      return decoded instanceof Promise
        ? decoded.then(
            // The wait for a key does not count towards the timeout.
            (row) =>
              row.key === undefined || context.begin()
                ? handle(row, envelope, context)
                : { kind: 'unavailable', delayMs: 0 },
            (error: unknown) => undecodable(envelope, error),
          )
        : handle(decoded, envelope, context)
    },
    close() {
      givenUp.close()
      lines.close()
    },
  }
}

/** Handlers may return promises of other libraries. */
function isPromiseLike(result: HandlerResult | Promise<HandlerResult>): result is Promise<HandlerResult> {
  return typeof (result as Partial<PromiseLike<unknown>> | undefined)?.then === 'function'
}

interface HandlerCall<TTransaction> {
  readonly handler: RegisteredHandler<TTransaction>
  readonly envelope: LeasedEnvelope
  readonly key: DecodedRow['key']
  readonly parts: Omit<ContextParts<TTransaction>, 'transaction'>
}

/** Only for a handler that has not run or was rolled back. Any other would repeat its effects without end. */
function waitForKey(keyError: unknown): DispatchOutcome | undefined {
  return missingKeyOf(keyError) === undefined ? undefined : { kind: 'unavailable', delayMs: 0, keyError }
}

function outcomeOf(result: HandlerResult): DispatchOutcome {
  const failed = failureOfResult(result)
  if (isPostponed(result))
    return {
      kind: 'unavailable',
      delayMs: failed?.retryAfterMs ?? Number.NaN,
      isPostponed: true,
      ...(result?.kind === 'retry' && result.hold && { hold: result.hold }),
    }
  return failed === undefined
    ? { kind: 'succeeded' }
    : { kind: 'failed', ...failed, error: reasonOfResult(result) }
}

function contextOf<TTransaction>(
  { handler, envelope, key, parts }: HandlerCall<TTransaction>,
  transaction?: TTransaction,
): MessageContext<TTransaction> {
  return withHandlerKey(
    new MessageContext(handler, envelope, transaction === undefined ? parts : { ...parts, transaction }),
    key,
  )
}
