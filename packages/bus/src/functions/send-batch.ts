import type {
  BatchEntry,
  BusContext,
  ContractWithInput,
  MessageContract,
  Payload,
  PayloadOf,
  SendOptions,
  SendReceipt,
  WithKeyValues,
} from '@litebus/core'
import { toCaller } from '@litebus/processing/internal'
import { sendAll } from '../send/batch.ts'

/**
 * Stores up to 10 000 messages through a bus, a handler's context or a `LiteBusService`. Returns the receipts
 * in the order of the entries.
 */
export type SendBatch<TMethod extends 'send' | 'publish'> = <
  TTransaction,
  T,
  TInput = T,
  TContract extends MessageContract<unknown> = never,
>(
  sender: Pick<BusContext<TTransaction>, TMethod>,
  contract: MessageContract<T> | ContractWithInput<unknown, TInput> | TContract,
  entries: readonly BatchEntry<Payload<TInput> | PayloadOf<TContract>>[],
  options?: WithKeyValues<Omit<SendOptions<NoInfer<TTransaction>>, 'messageId' | 'idempotency' | 'sendKey'>>,
) => Promise<SendReceipt[]>

/**
 * `bus.sendBatch` as a function, for any object with a method `send`. That method is called for each entry. A wrapper
 * must pass on the options object or a spread copy of it, or each message is stored on its own.
 */
export const sendBatch: SendBatch<'send'> = (sender, contract, entries, options) =>
  toCaller(sendAll((...given) => sender.send<unknown>(...given), contract, entries, options))

/**
 * `bus.publishBatch` as a function, for any object with a method `publish`. That method is called for each
 * entry.
 */
export const publishBatch: SendBatch<'publish'> = (sender, contract, entries, options) =>
  toCaller(sendAll((...given) => sender.publish<unknown>(...given), contract, entries, options))
