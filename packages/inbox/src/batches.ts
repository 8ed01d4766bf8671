/* Several messages in one transaction: for a batch handler, or for one with `maxPerCommit`. They pass the stages of `dispatch.ts`. */
import {
  noTelemetry,
  type Clock,
  type HandlerContext,
  type HandlerResult,
  type Logger,
  type StoredMessage,
  type Telemetry,
  type InboxStore,
} from '@litebus/core'
import {
  type Lease,
  type LeasedEnvelope,
  type Span,
  type Completion,
  inFreshContext,
} from '@litebus/core/adapter'
import { isTransactionEndedByHandler, resultOfReturned } from '@litebus/core/internal'
import type { BatchDispatcher, DispatchContext, DispatchOutcome } from '@litebus/processing'
import {
  classifyHandlerFailure,
  type HandlerRegistry,
  type RegisteredHandler,
  type DecodedRow,
} from '@litebus/processing/internal'
import type { Admit } from './admission.ts'
import type { HandlerCall } from './handler-call.ts'
import { completionOf } from './completions.ts'
import { dispatchInTransaction, outcomeOf } from './dispatch-in-transaction.ts'
import { handlerOf } from './handler-overrides.ts'
import { createSharedCommitPauses } from './shared-commit-pauses.ts'
import { inSpans } from './spans.ts'
import type { createStepFence } from './step-host.ts'

interface BatchParts<TTransaction> {
  readonly registry: HandlerRegistry<TTransaction>
  readonly store: InboxStore<TTransaction>
  readonly largestBatch: number
  readonly clock: Clock
  readonly logger: Logger
  readonly telemetry: Telemetry
  readonly decode: (message: StoredMessage) => DecodedRow | Promise<DecodedRow>
  readonly admit: Admit
  readonly fence: ReturnType<typeof createStepFence>
  readonly contextOf: (
    call: HandlerCall<TTransaction>,
    transaction: TTransaction,
  ) => HandlerContext<TTransaction>
  readonly onNoTransaction: (lease: Lease, error: unknown) => void
}

/** Creates the dispatcher of batches. */
export function createBatches<TTransaction>(parts: BatchParts<TTransaction>): BatchDispatcher {
  const { store, registry, telemetry, decode, admit, fence, contextOf, onNoTransaction } = parts
  const pauses = createSharedCommitPauses(parts.clock, parts.logger, store)
  const dispatch = async (
    envelopes: readonly [LeasedEnvelope, ...LeasedEnvelope[]],
    context: DispatchContext,
    spans?: ReadonlyMap<LeasedEnvelope, Span>,
  ): Promise<DispatchOutcome> => {
    const [{ lease, message: first }] = envelopes
    const handler = handlerOf(registry, first) as Required<RegisteredHandler<TTransaction>>
    const withSteps = envelopes.find(({ hasSteps }) => hasSteps)
    const fenced = withSteps && fence(handler, withSteps)
    // The processor then splits the batch.
    if (fenced !== undefined) return fenced
    const decoded = await Promise.all(
      envelopes.map(async (envelope) => ({ envelope, row: await decode(envelope.message) })),
    )
    const leases = envelopes.map((envelope) => envelope.lease)
    const unstarted = new Set(envelopes)
    const contexts = new Map<LeasedEnvelope, HandlerContext<TTransaction>>()
    return admit(handler.contract, envelopes, context, ({ isCancelled, hasOutput }) =>
      dispatchInTransaction<TTransaction, readonly Completion[]>({
        complete: (work, options) => store.completeBatchInTransaction(leases, work, options),
        completion: () => envelopes.map((envelope) => completionOf(contexts.get(envelope), context)),
        lease,
        context,
        async handle(transaction, beforeNext) {
          const items = decoded
            .filter(({ envelope }) => !isCancelled(envelope))
            .map(({ envelope, row }) => ({
              envelope,
              message: row.message,
              context: contextOf(
                { handler, envelope, row, dispatch: context, hasOutput: hasOutput(envelope) },
                transaction,
              ),
              span: spans?.get(envelope),
            }))
          for (const item of items) contexts.set(item.envelope, item.context)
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
  }
  return {
    largest: parts.largestBatch,
    of(message) {
      const handler = handlerOf(registry, message)
      return handler !== undefined && pauses.isPaused(handler) ? undefined : batchingOf(handler)
    },
    dispatch: (envelopes, context) =>
      telemetry === noTelemetry
        ? dispatch(envelopes, context)
        : inSpans(telemetry, envelopes, (spans) => dispatch(envelopes, context, spans)),
  }
}

type Batching = ReturnType<BatchDispatcher['of']>

const sharedCommits = new WeakMap<object, Batching>()

/** How many messages of a handler may share a transaction, as the same object on each call. Undefined if they run alone. */
export function batchingOf<TTransaction>(handler: RegisteredHandler<TTransaction> | undefined): Batching {
  if (handler === undefined) return undefined
  const { batch, maxPerCommit: maxMessages = 1 } = handler
  if (batch !== undefined || maxMessages === 1) return batch
  if (!sharedCommits.has(handler)) sharedCommits.set(handler, { maxMessages })
  return sharedCommits.get(handler)
}

interface SharedProgress {
  /** The store's step between two messages. */
  readonly beforeNext: (() => Promise<void>) | undefined
  /** Each message is removed from this set when its handler starts. */
  readonly unstarted: Set<LeasedEnvelope>
}

/** Calls a batch handler once, or another handler for each message until one does not succeed. */
async function handleTogether<TTransaction>(
  handler: RegisteredHandler<TTransaction>,
  items: readonly {
    readonly envelope: LeasedEnvelope
    readonly message: unknown
    readonly context: HandlerContext<TTransaction>
    readonly span: Span | undefined
  }[],
  { beforeNext, unstarted }: SharedProgress,
): Promise<HandlerResult> {
  if (handler.batch !== undefined) {
    unstarted.clear()
    return resultOfReturned(
      await handler.batch.handle(items.map(({ message, context }) => ({ message, context }))),
    )
  }
  for (const [index, { envelope, message, context, span }] of items.entries()) {
    if (index > 0) await beforeNext?.()
    context.signal.throwIfAborted()
    unstarted.delete(envelope)
    const handle = async (): Promise<HandlerResult> =>
      resultOfReturned(await handler.handle(message, context))
    const result = await inFreshContext(() => span?.run?.(handle) ?? handle())
    if (result !== undefined) return result
  }
  return undefined
}
