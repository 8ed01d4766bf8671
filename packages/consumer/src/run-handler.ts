import {
  InvalidOperationError,
  type Failure,
  type FailureClassifier,
  type HandlingContext,
  type InboundMessage,
  type Clock,
  type ClockContext,
} from '@litebus/core'
import { sleep, type Delivery, withTimeoutOr } from '@litebus/core/adapter'
import {
  classifyFailure,
  executionBudgetExceeded,
  failureOfResult,
  resultOfReturned,
  finalFailureOf,
  type DecodedMessage,
  type WireMetadata,
  isPostponed,
  startExecution,
  type DataKey,
} from '@litebus/core/internal'
import { classifyHandlerFailure, isNewerVersion, type HandlerRegistry } from '@litebus/processing/internal'
import type { ResolvedConsumerOptions } from './consumer-options.ts'

/**
 * The outcome of a handler run.
 *
 * - `duplicate`: it did not run, the work was done before.
 * - `cancelled`: it ended early because of a stop, or did not run at all, which is not a failure.
 * - `heldTooLong`: it did not run, and its delivery may not wait any longer for its turn.
 * - `undecided`: its transaction was rolled back, or the result of its commit is unknown.
 * - `awaited`: it did not run, its version is newer than any that has a handler here.
 */
export type HandlerOutcome =
  | { readonly kind: 'succeeded' | 'duplicate' | 'cancelled' | 'heldTooLong' | 'undecided' | 'awaited' }
  | {
      readonly kind: 'failed'
      readonly failure: Failure
      readonly retryAfterMs?: number
      /** The handler returned `postpone`. */
      readonly isPostponed?: boolean
      /** What was thrown. */
      readonly error?: unknown
    }

/** Runs work in the transaction that also records its completion. */
export type InTransaction = (
  work: (transaction: unknown) => Promise<HandlerOutcome>,
  signal: AbortSignal,
) => Promise<HandlerOutcome>

/** One run of a handler. */
export interface HandlerRun {
  /** The message as delivered. */
  readonly message: InboundMessage
  /** The key that has decrypted its body. */
  readonly key?: DataKey | undefined
  /** Metadata read from its headers. */
  readonly metadata: WireMetadata
  /** Its id. */
  readonly messageId: string
  /** Id under which an earlier version may have handled it. */
  readonly formerId?: string | undefined
  /** 1-based attempt. */
  readonly attempt: number
  /** Aborts as soon as a stop is asked for. */
  readonly stopping: AbortSignal
  /** Aborts when the grace period of a stop ends. */
  readonly forcing: AbortSignal
  /** Aborts when the delivery is revoked; it is then redelivered, possibly to another consumer. */
  readonly revoked: AbortSignal
  /** Reports whether this delivery was lost individually, for example because its lock expired. */
  readonly delivery: Pick<Delivery, 'isLost'>
  /** For handlers that are transactional. */
  readonly inTransaction?: InTransaction
}

const timedOut: HandlerOutcome = {
  kind: 'failed',
  failure: executionBudgetExceeded,
}

/** Decodes the body and runs the handler within its budget. Never rejects: whatever is thrown is a failure. */
export async function runHandler(
  run: HandlerRun,
  handlers: HandlerRegistry<unknown>,
  { clock, executionBudgetMs, abortWaitMs, classifier, logger, retry, source }: ResolvedConsumerOptions,
): Promise<HandlerOutcome> {
  const { stopping, forcing, revoked } = run
  // Lost while waiting: another consumer may already have handled this message and later ones of its key.
  if (revoked.aborted || run.delivery.isLost?.() === true) return { kind: 'cancelled' }
  const controller = new AbortController()
  const abort = (): void => {
    controller.abort()
  }
  if (forcing.aborted) abort()
  forcing.addEventListener('abort', abort, { once: true })
  revoked.addEventListener('abort', abort, { once: true })
  const waiting = new AbortController()
  const late = sleep(clock, executionBudgetMs, waiting.signal).then(() => timedOut)
  const handled = handle(run, handlers, { signal: controller.signal, classifier, clock })
  let outcome = await Promise.race([handled, late])
  waiting.abort()
  forcing.removeEventListener('abort', abort)
  revoked.removeEventListener('abort', abort)
  if (outcome === timedOut) {
    abort()
    // Wait for the aborted handler, or it would run concurrently with its own retry and the next message of its key.
    const ended = await withTimeoutOr(handled, { clock, limitMs: abortWaitMs }, undefined)
    if (ended?.kind === 'succeeded') outcome = ended
    if (ended === undefined) {
      logger.error('a handler ignored its abort signal: it keeps running alongside the next deliveries', {
        source,
        messageId: run.messageId,
        contractName: run.metadata.contractName,
      })
    }
  }
  // A stop refunds the attempt, unless it is the only one that the user allows.
  if (outcome.kind !== 'failed' || !stopping.aborted || retry.maxAttempts === 1) return outcome
  return forcing.aborted || outcome.failure.category === 'CANCELLED' ? { kind: 'cancelled' } : outcome
}

/** The clock, abort signal and failure classifier of a handler run. */
interface Terms {
  readonly clock: Clock
  readonly signal: AbortSignal
  readonly classifier: FailureClassifier | undefined
}

async function handle(
  run: HandlerRun,
  handlers: HandlerRegistry<unknown>,
  terms: Terms,
): Promise<HandlerOutcome> {
  const { message, metadata } = run
  const { contractName, contractVersion } = metadata
  let decoded: DecodedMessage
  try {
    decoded = await handlers.contracts.decode(contractName, contractVersion, message.body)
  } catch (error) {
    if (isNewerVersion(error)) return { kind: 'awaited' }
    return { kind: 'failed', failure: classifyFailure(error, terms.classifier), error }
  }
  try {
    return await callHandler(run, { decoded, handlers, signal: terms.signal, clock: terms.clock })
  } catch (error) {
    const { finalErrors } = handlers.find(decoded.contract.name, decoded.contract.version)
    const failure = finalFailureOf(finalErrors, error) ?? classifyHandlerFailure(error, terms.classifier)
    return { kind: 'failed', failure, error }
  }
}

interface HandlerCall {
  readonly clock: Clock
  readonly decoded: DecodedMessage
  readonly handlers: HandlerRegistry<unknown>
  readonly signal: AbortSignal
}

async function callHandler(
  { message, key, metadata, messageId, attempt, stopping, inTransaction }: HandlerRun,
  { decoded, handlers, signal, clock }: HandlerCall,
): Promise<HandlerOutcome> {
  const { contractName, contractVersion } = metadata
  const handler = handlers.find(decoded.contract.name, decoded.contract.version)
  const { tenantId, orderingKey, correlationId, causationId, replayId, trace, headers } = metadata
  const context: HandlingContext & ClockContext = {
    messageId,
    handler: handler.name,
    sent: new Map(),
    contract: { name: contractName, version: contractVersion },
    attempt,
    signal,
    stopping,
    headers,
    now: () => new Date(clock.now()),
    completeIn: refuseCompletion,
    ...(tenantId === undefined ? {} : { tenantId }),
    ...(orderingKey === undefined ? {} : { orderingKey }),
    ...(correlationId === undefined ? {} : { correlationId }),
    ...(causationId === undefined ? {} : { causationId }),
    ...(replayId === undefined ? {} : { replayId }),
    ...(trace === undefined ? {} : { trace }),
    ...(message.timestamp === undefined ? {} : { createdAt: message.timestamp }),
  }
  startExecution(context, { key })
  if (handler.transactional !== true || inTransaction === undefined) {
    return outcomeOf(await handler.handle(decoded.message, context))
  }
  const work = async (transaction: unknown): Promise<HandlerOutcome> =>
    outcomeOf(await handler.handle(decoded.message, { ...context, transaction }))
  return inTransaction(work, signal)
}

function refuseCompletion(): Promise<never> {
  return Promise.reject(
    new InvalidOperationError(
      'expected completeIn to be called by an inbox handler, found a consumer handler: use a transactional handler with dedup, or an inbox',
    ),
  )
}

function outcomeOf(returned: unknown): HandlerOutcome {
  const result = resultOfReturned(returned)
  const failed = failureOfResult(result)
  return failed === undefined
    ? { kind: 'succeeded' }
    : { kind: 'failed', ...failed, isPostponed: isPostponed(result) }
}
