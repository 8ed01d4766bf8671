import type { HandlerContext, HandlerResult } from '@litebus/core'
import type { LeasedEnvelope, RegisteredHandler, Span } from '@litebus/core/adapter'
import { inFreshContext } from '@litebus/core/internal'
import type { BatchDispatcher, DispatchContext, DispatchOutcome } from '@litebus/processing'

/** A {@link BatchDispatcher} that can be given the span of each message. */
export interface HandlerBatches extends BatchDispatcher {
  readonly dispatch: (
    envelopes: readonly [LeasedEnvelope, ...LeasedEnvelope[]],
    context: DispatchContext,
    spans?: ReadonlyMap<LeasedEnvelope, Span>,
  ) => Promise<DispatchOutcome>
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
export async function handleTogether<TTransaction>(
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
    return (await handler.batch.handle(
      items.map(({ message, context }) => ({ message, context })),
    )) as HandlerResult
  }
  for (const [index, { envelope, message, context, span }] of items.entries()) {
    if (index > 0) await beforeNext?.()
    context.signal.throwIfAborted()
    unstarted.delete(envelope)
    const handle = async (): Promise<HandlerResult> => handler.handle(message, context)
    const result = await inFreshContext(() => span?.run?.(handle) ?? handle())
    if (result !== undefined) return result
  }
  return undefined
}
