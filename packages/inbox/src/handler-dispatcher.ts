import type { Clock, FailureClassifier, HandlerResult, Logger, MessageStore } from '@litebus/core'
import {
  classifyFailure,
  classifyHandlerFailure,
  createBoundedLines,
  errorFields,
  failureOfResult,
  isContractUnknownHere,
  type DecodedMessage,
  type GivenUpLog,
  type HandlerRegistry,
  type LeasedEnvelope,
  type RegisteredHandler,
} from '@litebus/core/adapter'
import { isPostponed, isTransactionEndedByHandler, reasonOfResult, wiringOf } from '@litebus/core/internal'
import type { DispatchContext, Dispatcher, DispatchOutcome } from '@litebus/processing'
import { batchingOf, handleTogether, type HandlerBatches } from './batching.ts'
import { dispatchInTransaction, noTransactionReporter } from './dispatch-in-transaction.ts'
import type { DispatchSteps, Outcome } from './dispatch-steps.ts'
import type { DecodedRow } from './features/encryption.ts'
import { createDuplicateWaits } from './duplicate-waits.ts'
import { createStepFence } from './step-host.ts'
import { handlerOf } from './handler-overrides.ts'
import { MessageContext } from './message-context.ts'
import { tellFailedAfterwards } from './open-completion.ts'
import { createSharedCommitPauses } from './shared-commit-pauses.ts'
import type { UnknownContractPolicy } from './unknown-contracts.ts'
import type { WaitedMs } from './waits.ts'

/** Options of {@link createHandlerDispatcher}. */
export interface HandlerDispatcherOptions<TTransaction, TRow extends DecodedMessage> {
  /** Handlers by contract. */
  readonly registry: HandlerRegistry<TTransaction>
  /** Store whose transactions complete messages. */
  readonly store: Pick<
    MessageStore<TTransaction>,
    'completeIn' | 'completeInTransaction' | 'completeBatchInTransaction'
  >
  /** The highest `maxMessages` or `maxPerCommit` of the handlers; 0 without any. */
  readonly largestBatch?: number
  /** Decides on messages without a handler. */
  readonly onUnknownContract: UnknownContractPolicy
  /** Measures the waits for follow-ups that another transaction is writing. */
  readonly waited: WaitedMs
  /** What features do before and after a handler. */
  readonly steps: DispatchSteps<TRow>
  /** Time source. */
  readonly clock: Clock
  /** Random number source, uniform in [0, 1). @defaultValue Math.random */
  readonly random?: (() => number) | undefined
  /** Logs messages that are skipped because no transaction is available. */
  readonly givenUp: GivenUpLog
  /** Logs paused shared commits, and errors that occur after a handler has called `completeIn`. */
  readonly logger: Logger
  /** Classifies decoding failures. */
  readonly classifier?: FailureClassifier | undefined
}

/** Dispatches leased messages to handlers. Avoids async functions, so that only the handler and its schema are awaited. */
export function createHandlerDispatcher<TTransaction, TRow extends DecodedRow>({
  registry,
  store,
  largestBatch = 0,
  steps,
  clock,
  random = Math.random,
  givenUp,
  logger,
  classifier,
  onUnknownContract,
  waited,
}: HandlerDispatcherOptions<TTransaction, TRow>): Dispatcher {
  const lines = createBoundedLines({ clock })
  const now = (): Date => new Date(clock.now())
  const waitIfDuplicate = createDuplicateWaits(waited, givenUp, random)
  const waitAfter = (messageId: string, error: unknown): Outcome =>
    steps.waitAfter(error) ?? waitIfDuplicate(messageId, error)
  const fence = createStepFence(clock, givenUp)
  const onNoTransaction = noTransactionReporter(givenUp)
  const contextOf = (
    { handler, envelope, row, dispatch }: HandlerCall<TTransaction, TRow>,
    transaction?: TTransaction,
  ): MessageContext<TTransaction> => {
    const parts = { dispatch, store, key: row.key, now, waitAfter }
    const context = new MessageContext(
      handler,
      envelope,
      transaction === undefined ? parts : { ...parts, transaction },
    )
    return context
  }
  const handle: typeof runHandler = (row, envelope, context) =>
    steps.admissionOf(row.contract)([envelope], context, (isCancelled) =>
      isCancelled(envelope) ? { kind: 'succeeded' } : runHandler(row, envelope, context),
    )
  const runHandler = (
    row: TRow,
    envelope: LeasedEnvelope,
    context: DispatchContext,
  ): Promise<DispatchOutcome> | DispatchOutcome => {
    const { contract, message } = row
    const handler = registry.find(contract.name, contract.version)
    const fenced = fence(handler, envelope)
    if (fenced !== undefined) return fenced
    const call = { handler, envelope, row, dispatch: context }
    if (handler.transactional === true) {
      const inTransaction = async (transaction: TTransaction): Promise<DispatchOutcome> => {
        const own = contextOf(call, transaction)
        return steps.afterHandler(own, outcomeOf(await handler.handle(message, own)))
      }
      return dispatchInTransaction({
        complete: (work, options) => store.completeInTransaction(envelope.lease, work, options),
        lease: envelope.lease,
        context,
        handle: inTransaction,
        onNoTransaction,
      }).catch((error: unknown) => waitAfter(envelope.message.id, error))
    }
    const own = contextOf(call)
    const result = handler.handle(message, own)
    if (!isPromiseLike(result)) return outcomeOf(result)
    return Promise.resolve(result).then(
      (answer) =>
        own.completion === undefined
          ? steps.afterHandler(own, outcomeOf(answer))
          : completed(own, outcomeOf(answer)),
      (error: unknown) => {
        if (own.completion !== undefined) return failedWithCompletion(own, error)
        // Sagas and NestJS put the transaction of an ORM on the context.
        const wait = own.transaction === undefined ? undefined : steps.waitAfter(error)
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
      steps.afterHandler(own, answered)
    )
  }
  const failedWithCompletion = async (
    { completion, messageId }: MessageContext<TTransaction>,
    error: unknown,
  ): Promise<DispatchOutcome> => {
    const outcome = await completion?.outcome('failed')
    if (outcome === undefined) throw error
    if (outcome.kind !== 'unavailable') tellFailedAfterwards(logger, messageId, error)
    return outcome
  }
  /** The outcome of a decoding failure, which may be transient if the schema calls a service. */
  const undecodable = (envelope: LeasedEnvelope, error: unknown): ReturnType<UnknownContractPolicy> =>
    isContractUnknownHere(error)
      ? onUnknownContract(envelope, error)
      : (steps.waitAfter(error) ?? { kind: 'failed', failure: classifyFailure(error, classifier), error })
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
      // The batch is then split.
      const fenced = fence(
        handler,
        envelopes.find(({ hasSteps }) => hasSteps),
      )
      if (fenced !== undefined) return fenced
      const decoded = await Promise.all(
        envelopes.map(async (envelope) => ({ envelope, row: await steps.decode(envelope.message) })),
      )
      const leases = envelopes.map((envelope) => envelope.lease)
      const unstarted = new Set(envelopes)
      return steps.admissionOf(handler.contract)(envelopes, context, (isCancelled) =>
        dispatchInTransaction<TTransaction>({
          complete: (work, options) => completeBatch(leases, work, options),
          lease,
          context,
          async handle(transaction, beforeNext) {
            const items = decoded
              .filter(({ envelope }) => !isCancelled(envelope))
              .map(({ envelope, row }) => ({
                envelope,
                message: row.message,
                context: contextOf({ handler, envelope, row, dispatch: context }, transaction),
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
      let decoded: TRow | Promise<TRow>
      try {
        decoded = steps.decode(envelope.message)
      } catch (error) {
        return undecodable(envelope, error)
      }
      return decoded instanceof Promise
        ? decoded.then(
            (row) =>
              !steps.restartsTimeout(row) || context.begin()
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

interface HandlerCall<TTransaction, TRow> {
  readonly handler: RegisteredHandler<TTransaction>
  readonly envelope: LeasedEnvelope
  readonly row: TRow
  readonly dispatch: DispatchContext
}

function outcomeOf(result: HandlerResult): DispatchOutcome {
  const failed = failureOfResult(result)
  const keyError = result?.kind === 'retry' ? wiringOf(result).keyError : undefined
  if (keyError !== undefined) return { kind: 'unavailable', delayMs: 0, keyError }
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
