import type {
  BatchEntry,
  BusContext,
  ContractWithInput,
  MessageContract,
  Payload,
  PayloadOf,
  SendOptions,
  SendReceipt,
} from '@litebus/core'
import { toCaller } from '@litebus/core/adapter'
import { sendAll } from '../send/batch.ts'

/** Stores up to 10 000 messages through a bus, a handler's context or a `LiteBusService`. Returns receipts in their order. */
export type SendBatch<TMethod extends 'send' | 'publish'> = <
  TTransaction,
  T,
  TInput = T,
  TContract extends MessageContract<unknown> = never,
>(
  sender: Pick<BusContext<TTransaction>, TMethod>,
  contract: MessageContract<T> | ContractWithInput<unknown, TInput> | TContract,
  entries: readonly BatchEntry<Payload<TInput> | PayloadOf<TContract>>[],
  options?: Omit<SendOptions<NoInfer<TTransaction>>, 'messageId' | 'idempotency' | 'sendKey'>,
) => Promise<SendReceipt[]>

/** `bus.sendBatch` as a function, for any object with `send`. Each entry passes through that method. */
export const sendBatch: SendBatch<'send'> = (sender, contract, entries, options) =>
  toCaller(sendAll((...given) => sender.send<unknown>(...given), contract, entries, options))

/** `bus.publishBatch` as a function, for any object with `publish`. Each entry passes through that method. */
export const publishBatch: SendBatch<'publish'> = (sender, contract, entries, options) =>
  toCaller(sendAll((...given) => sender.publish<unknown>(...given), contract, entries, options))
