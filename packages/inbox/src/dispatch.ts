/*
 * The path of a leased message to its handler: decode it, check that it was not cancelled, run the handler, and
 * complete it.
 *
 * The lease has already counted the attempt. The outcome `unavailable` gives that attempt back. The outcome
 * `settled` means that the message was already completed in the transaction of its handler. Any other outcome
 * is left to the processor to store.
 */
import { noTelemetry, type Clock, type HandlerContext, type Logger, type Telemetry } from '@litebus/core'
import {
  createBoundedLines,
  errorFields,
  type GivenUpLog,
  type LeasedEnvelope,
  type Completion,
} from '@litebus/core/adapter'
import { isJob, isPromiseLike } from '@litebus/core/internal'
import type { DispatchContext, Dispatcher, DispatchOutcome } from '@litebus/processing'
import { decodeStored, timerCallsOf, type DecodedRow } from '@litebus/processing/internal'
import { createAdmission } from './admission.ts'
import { createBatches } from './batches.ts'
import {
  dispatchInTransaction,
  noTransactionReporter,
  outcomeOf,
  type Outcome,
} from './dispatch-in-transaction.ts'
import { completionOf, withCompletion } from './completions.ts'
import { createDuplicateWaits } from './duplicate-waits.ts'
import type { HandlerCall } from './handler-call.ts'
import type { IgnoredVersions } from './ignored-versions.ts'
import { MessageContext } from './message-context.ts'
import { inSpan } from './spans.ts'
import { createStepFence } from './step-host.ts'
import type { WaitedMs } from './waits.ts'
import { createDecoding, waitForKey, type DecodingOptions } from './decoding.ts'

/** Options of {@link createDispatcher}. */
export interface DispatcherOptions<TTransaction> extends DecodingOptions<TTransaction> {
  /**
   * The most messages that any handler takes in one transaction (`maxMessages` or `maxPerCommit`). It is 0 if
   * no handler sets either option.
   */
  readonly largestBatch?: number
  readonly ignoredVersions?: IgnoredVersions | undefined
  /**
   * Measures how long a message has been postponed by a write conflict. Such a conflict occurs if the message's
   * handler sends a follow-up, and another transaction has written the same follow-up but has not committed yet. That
   * transaction may belong to an earlier attempt of the same message, for example.
   */
  readonly waited: WaitedMs
  readonly clock: Clock
  /** Random number source, uniform in [0, 1). @defaultValue Math.random */
  readonly random?: (() => number) | undefined
  /** Receives a report of each message that is skipped because no transaction is available. */
  readonly givenUp: GivenUpLog
  /**
   * Logs errors that occur after a handler has called `completeIn`. Also logs when a handler with `maxPerCommit`
   * temporarily falls back to one message per transaction.
   */
  readonly logger: Logger
  readonly telemetry: Telemetry
}

/**
 * Creates the dispatcher of an inbox. A dispatch passes through `dispatch`, `decoding.ts`, `start` and
 * `run`, and then `runInTransaction`, `afterReturn` or `afterThrow`. They are deliberately not `async` (except
 * `afterThrow`), so a dispatch runs synchronously until something, such as a schema or handler, returns a promise.
 */
export function createDispatcher<TTransaction>(options: DispatcherOptions<TTransaction>): Dispatcher {
  const {
    registry,
    store,
    cipher,
    largestBatch = 0,
    ignoredVersions,
    clock,
    givenUp,
    logger,
    telemetry,
  } = options
  const lines = createBoundedLines({ clock })
  const now = (): Date => new Date(clock.now())
  const onNoTransaction = noTransactionReporter(givenUp)
  const admit = createAdmission(store, onNoTransaction)
  const fence = createStepFence(clock, givenUp)
  const decode = createDecoding(options, start)
  const waitIfDuplicate = createDuplicateWaits(options.waited, givenUp, options.random ?? Math.random)

  /**
   * If the message's version is in `ignoreVersions`, completes the message without a handler. Any other message gets a
   * tracing span, which is the parent span of its handler's sends.
   */
  function dispatch(envelope: LeasedEnvelope, context: DispatchContext): Outcome {
    if (ignoredVersions?.includes(envelope.message) === true) return ignoredVersions.complete(envelope)
    if (telemetry === noTelemetry) return decode(envelope, context)
    return inSpan(telemetry, envelope, () => decode(envelope, context))
  }

  /**
   * For a job or the message of a timer, asks the store whether it has been cancelled since it was leased. A cancelled
   * message is completed without its handler.
   */
  function start(envelope: LeasedEnvelope, row: DecodedRow, context: DispatchContext): Outcome {
    if (!isJob(row.contract) && envelope.message.timerId === undefined) return run(envelope, row, context)
    return admit(row.contract, [envelope], context, ({ isCancelled, hasOutput }) =>
      isCancelled(envelope) ? { kind: 'succeeded' } : run(envelope, row, context, hasOutput(envelope)),
    )
  }

  /**
   * Runs the handler. In a bus, `handler.handle` is the wrapper from `run-handler.ts` of `@litebus/bus`.
   */
  function run(
    envelope: LeasedEnvelope,
    row: DecodedRow,
    dispatch: DispatchContext,
    hasOutput?: () => boolean,
  ): Outcome {
    const handler = registry.find(row.contract.name, row.contract.version)
    const fenced = envelope.hasSteps === true ? fence(handler, envelope) : undefined
    if (fenced !== undefined) return fenced
    const call = { handler, envelope, row, dispatch, hasOutput }
    if (handler.transactional === true) return runInTransaction(call)
    const context = contextOf(call)
    const result = handler.handle(row.message, context)
    if (!isPromiseLike(result)) return withCompletion(context, outcomeOf(result))
    return Promise.resolve(result).then(
      (answer) => afterReturn(context, outcomeOf(answer)),
      (error: unknown) => afterThrow(context, error),
    )
  }

  /**
   * Runs a transactional handler. Its writes, its sends and the completion of its message commit together, or not at
   * all.
   */
  function runInTransaction(call: HandlerCall<TTransaction>): Outcome {
    const {
      handler,
      envelope: { lease, message },
      row,
      dispatch,
    } = call
    let context: MessageContext<TTransaction> | undefined
    return dispatchInTransaction<TTransaction, Completion>({
      complete: (work, terms) => store.completeInTransaction(lease, work, terms),
      completion: () => completionOf(context, dispatch),
      lease,
      context: dispatch,
      async handle(transaction) {
        context = contextOf(call, transaction)
        return afterHandler(context, outcomeOf(await handler.handle(row.message, context)))
      },
      onNoTransaction,
    }).catch((error: unknown) => waitAfter(message.id, error))
  }

  /**
   * Decides the outcome after a non-transactional handler has returned. Normally that is the handler's own outcome,
   * which the processor then stores. But the handler may have called `completeIn` to complete the message in a
   * transaction of its own. In that case, the outcome depends on whether that transaction has committed.
   */
  function afterReturn(context: MessageContext<TTransaction>, answered: DispatchOutcome): Outcome {
    const { completion, messageId, handler } = context
    if (completion === undefined) return afterHandler(context, answered)
    const onUnnoticed = (error: unknown): void => {
      lines.tell(handler, (count) => {
        logger.error(
          'a handler succeeded although completeIn failed, so another attempt repeats what it has committed: await completeIn before the commit, and let it throw',
          { messageId, handler, count, ...errorFields(error) },
        )
      })
    }
    return completion
      .outcome(answered.kind === 'succeeded' ? 'succeeded' : 'failed', onUnnoticed)
      .then((outcome) => outcome ?? afterHandler(context, answered))
  }

  /**
   * Decides the outcome when a handler has thrown and the store had not opened a transaction for it. (The handler may
   * have used its own transaction, such as one of an ORM.)
   *
   * The attempt normally counts as failed. There are two exceptions:
   *
   * - The handler has already completed the message with `completeIn`. The handler's transaction then decides the
   *   outcome.
   * - The handler's ORM transaction has rolled back because an encryption key is missing. The message then waits for
   *   the key.
   */
  async function afterThrow(
    { completion, messageId, transaction }: MessageContext<TTransaction>,
    error: unknown,
  ): Promise<DispatchOutcome> {
    if (completion === undefined) {
      // If the context has a transaction here, it is an ORM transaction from a saga or from NestJS, and the error has
      // rolled it back. The handler's writes are undone, so the message can safely wait for a missing key and run
      // again.
      const wait = transaction === undefined ? undefined : waitForKey(error)
      if (wait === undefined) throw error
      return wait
    }
    const outcome = await completion.outcome('failed')
    if (outcome === undefined) throw error
    if (outcome.kind !== 'unavailable')
      logger.error(
        'a handler failed after completing its message in its own transaction: that transaction determines the outcome',
        { messageId, ...errorFields(error) },
      )
    return outcome
  }

  /**
   * Makes the store forget the calls of `schedule` and `cancel` by a handler that has returned `postpone`. The
   * store remembers such calls in order to ignore them when a retry repeats them. The run after a `postpone` is
   * not a retry, so its calls have to take effect.
   */
  function afterHandler(context: HandlerContext, outcome: DispatchOutcome): Outcome {
    const calls = outcome.kind === 'unavailable' && outcome.isPostponed === true ? timerCallsOf(context) : []
    if (calls.length === 0) return withCompletion(context, outcome)
    // Ignore a failure of `forgetTimerCalls`, so that an outage of the store does not cost the message an attempt.
    // The store then still remembers the timer calls, so it ignores them as repeats when the next run makes them
    // again. The same happens after a crash.
    return store
      .forgetTimerCalls(calls)
      .catch(() => undefined)
      .then(() => outcome)
  }

  function contextOf(
    { handler, envelope, row, dispatch, hasOutput }: HandlerCall<TTransaction>,
    transaction?: TTransaction,
  ): MessageContext<TTransaction> {
    return new MessageContext(handler, envelope, {
      dispatch,
      store,
      transaction,
      row,
      hasOutput,
      now,
      waitAfter,
    })
  }

  /**
   * Handles an error after the handler's transaction has rolled back. The message waits without using an
   * attempt if an encryption key is missing, or if another transaction is writing one of its follow-ups. For
   * any other error, this function rejects.
   */
  function waitAfter(messageId: string, error: unknown): Outcome {
    return waitForKey(error) ?? waitIfDuplicate(messageId, error)
  }

  return {
    dispatch,
    ...(largestBatch > 0 && {
      batches: createBatches({
        ...options,
        largestBatch,
        decode: (message) => decodeStored(message, registry.contracts, cipher),
        admit,
        fence,
        contextOf,
        onNoTransaction,
      }),
    }),
    close() {
      givenUp.close()
      lines.close()
    },
  }
}
