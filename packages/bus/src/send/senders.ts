import {
  isLiteBusError,
  StoreUnavailableError,
  type Clock,
  type HandlerContext,
  type MessageSender,
  type SendMessage,
  type SendOptions,
  type SendReceipt,
} from '@litebus/core'
import { toCaller } from '@litebus/core/adapter'
import { batchMethod } from './send-batch.ts'
import type { Route, SendPipeline } from './steps.ts'
import { batchSlot, type Slotted } from './write-rounds.ts'

/** The entry of the send pipeline. */
export interface Senders<TTransaction> {
  /** Creates the methods of the bus or, with `from`, of a handler's context. */
  methodsOf(
    from?: HandlerContext<TTransaction>,
  ): Pick<MessageSender<TTransaction>, 'send' | 'publish' | 'sendBatch' | 'publishBatch'>
  /** The number of successful calls, and the monotonic time of the last. */
  readonly writes: { readonly count: number; readonly lastAt: number }
  /** From now on, errors name the stop of the bus as the reason why the store is unavailable. */
  markClosed(): void
}

/** Creates the senders of one bus. */
export function createSenders<TTransaction>(
  pipeline: SendPipeline<TTransaction>,
  route: Route<TTransaction>,
  clock: Clock,
): Senders<TTransaction> {
  const writes = { count: 0, lastAt: Number.NEGATIVE_INFINITY }
  let isClosed = false
  const count = (receipt: SendReceipt): SendReceipt => {
    writes.count += 1
    writes.lastAt = clock.monotonic()
    return receipt
  }
  const explain = (cause: unknown): never => {
    if (!isClosed || !isLiteBusError(cause, 'STORE_UNAVAILABLE')) throw cause
    throw new StoreUnavailableError(
      'expected a running bus, found it stopped and its storage closed; close the HTTP server first, as in run({ beforeStop })',
      { cause },
    )
  }
  const method =
    (kind: 'send' | 'publish', from?: HandlerContext<TTransaction>): SendMessage<TTransaction> =>
    (contract, message, given) => {
      // The slot leaves the options, which middleware may reuse for a message of its own.
      const { [batchSlot]: slot, ...options }: Slotted<SendOptions<TTransaction>> = {
        ...(from && { from }),
        ...given,
      }
      const outgoing = { kind, contract, message, options, ...(slot && { [batchSlot]: slot }) }
      return toCaller(pipeline(outgoing, route).then(count, explain))
    }
  return {
    methodsOf(from) {
      const single = { send: method('send', from), publish: method('publish', from) }
      return {
        ...single,
        sendBatch: batchMethod(single, 'send'),
        publishBatch: batchMethod(single, 'publish'),
      }
    },
    writes,
    markClosed() {
      isClosed = true
    },
  }
}
