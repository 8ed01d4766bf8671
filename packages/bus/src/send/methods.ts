/* The methods that a bus and the context of a handler have in common. */
import {
  isLiteBusError,
  StoreUnavailableError,
  type Clock,
  type HandlerContext,
  type MessageSender,
  type SendMessage,
  type SendOptions,
  type SendReceipt,
  type SignalOutcome,
  type CancelOptions,
  type RecurringOptions,
  type ScheduleOptions,
  type SignalByKeyOptions,
  type SignalOptions,
  type WithKeyValues,
  type MessageContract,
  type TimerReceipt,
} from '@litebus/core'
import { withKeyTexts } from '@litebus/core/internal'
import { toCaller } from '@litebus/processing/internal'
import { sendAll } from './batch.ts'
import { withBatchOutside } from './outgoing.ts'
import type { Send } from './send.ts'

/**
 * The methods that write timers. A call from a handler has the handler's context as `from` in its options.
 */
export interface TimerCalls<TTransaction> {
  readonly schedule: TimerCall<ScheduleOptions<TTransaction>, TimerReceipt>
  readonly scheduleRecurring: TimerCall<RecurringOptions<TTransaction>, Omit<TimerReceipt, 'id'>>
  readonly cancel: (
    contract: MessageContract<unknown>,
    options: CancelOptions<TTransaction>,
  ) => ReturnType<MessageSender<TTransaction>['cancel']>
}

type TimerCall<TOptions, TReceipt> = (
  contract: MessageContract<unknown>,
  message: unknown,
  options: TOptions,
) => Promise<TReceipt>

type SignalAddress<TTransaction> = SignalOptions<TTransaction> | SignalByKeyOptions<TTransaction>

interface SenderParts<TTransaction> {
  readonly send: Send<TTransaction>
  readonly timers: TimerCalls<TTransaction>
  /**
   * Called with each handler context, to record which messages share a transaction.
   *
   * Two transactions that each handle several messages could lock the same timers in opposite orders, and deadlock.
   * The bus uses the record to decide which transactions have to take turns at writing timers.
   */
  readonly noteShared: ((from: HandlerContext<TTransaction>) => void) | undefined
  readonly sendSignal: (
    from: HandlerContext<TTransaction> | undefined,
    signal: MessageContract<unknown>,
    payload: unknown,
    options: SignalAddress<TTransaction>,
  ) => Promise<SignalOutcome>
  readonly clock: Clock
}

/** Creates and tracks the send methods of one bus and of its handlers' contexts. */
export interface Senders<TTransaction> {
  /** Creates the methods of the bus or, with `from`, of a handler's or step's context. */
  readonly methodsOf: (from?: HandlerContext<TTransaction>) => MessageSender<TTransaction>
  /** The number of successful calls of `send` and `publish`, and the monotonic time of the last. */
  readonly writes: { readonly count: number; readonly lastAt: number }
  /**
   * Records that the bus has stopped. From then on, a send that finds the store unavailable gets an error
   * that names the stop as the reason.
   */
  markClosed(): void
}

/** Creates the senders of one bus. */
export function createSenders<TTransaction>({
  send,
  timers,
  noteShared,
  sendSignal,
  clock,
}: SenderParts<TTransaction>): Senders<TTransaction> {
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
      'The bus has stopped, and its storage is closed. At shutdown, close the HTTP server first, as in run({ beforeStop })',
      { cause },
    )
  }
  const method =
    (kind: 'send' | 'publish', from?: HandlerContext<TTransaction>): SendMessage<TTransaction> =>
    (contract, message, given) => {
      const options = { ...(from && { from }), ...withKeyTexts<SendOptions<TTransaction> | undefined>(given) }
      const outgoing = withBatchOutside({ kind, contract, message, options })
      return toCaller(send.message(outgoing).then(count, explain))
    }
  const methodsOf = (from?: HandlerContext<TTransaction>): MessageSender<TTransaction> => {
    if (from !== undefined) noteShared?.(from)
    const single = { send: method('send', from), publish: method('publish', from) }
    const own = <T>(options: WithKeyValues<T>): T =>
      withKeyTexts<T>(from === undefined ? options : { from, ...options })
    return {
      ...single,
      sendBatch: (contract, entries, options) =>
        toCaller(sendAll(single.send, contract, entries, options, send.isPlain)),
      publishBatch: (contract, entries, options) =>
        toCaller(sendAll(single.publish, contract, entries, options, send.isPlain)),
      schedule: (contract, message, options) =>
        toCaller(timers.schedule(contract, message, own<ScheduleOptions<TTransaction>>(options))),
      scheduleRecurring: (contract, message, options) =>
        toCaller(
          timers.scheduleRecurring(contract, message, own<RecurringOptions<TTransaction>>({ ...options })),
        ),
      cancel: (contract, options) =>
        toCaller(timers.cancel(contract, own<CancelOptions<TTransaction>>(options))),
      sendSignal: (signal, payload, options) =>
        toCaller(sendSignal(from, signal, payload, withKeyTexts<SignalAddress<TTransaction>>(options))),
    }
  }
  return {
    methodsOf,
    writes,
    markClosed() {
      isClosed = true
    },
  }
}
