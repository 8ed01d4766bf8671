import type { WithKeyValues } from '../messages/key-value.ts'
import type { ContractWithInput, MessageContract, Payload, PayloadOf } from '../contracts/message-contract.ts'
import type { TransactionalWriteOptions } from '../../ports/queue/writers.ts'
import type { TransactionalContext } from './message-handler.ts'
import type { Timers } from './timers.ts'

/** Confirms that a message is stored, not that it was handled. */
export interface SendReceipt {
  /** Id of the message. */
  readonly id: string
  /**
   * `alreadySent` means that no new message was stored. Either a message with the same id or idempotency key exists, or
   * a message with the same `uniqueKey` is waiting.
   */
  readonly outcome: 'sent' | 'alreadySent'
}

/** Options of `send` and `publish`. A delayed message blocks the later messages of its ordering key. */
export interface SendOptions<TTransaction> extends TransactionalWriteOptions<TTransaction> {
  /** Milliseconds until the message is due. Short for `visibility: { afterMs }`. @defaultValue at once */
  readonly afterMs?: number
  /** When the message is due. Short for `visibility: { at }`. @defaultValue at once */
  readonly at?: Date
  /**
   * Makes a `send` to the service's own handlers unique. Messages with the same key, contract and tenant run one at a
   * time. If such a message is still waiting for its handler, the send adds no second message. It replaces the payload
   * of the waiting message instead, so the latest payload runs. The key has 1 to 500 characters.
   * @defaultValue none
   */
  readonly uniqueKey?: string
}

/**
 * Stores a message in the given transaction, or else in a transaction of its own. The message is delivered after the
 * commit.
 */
export type SendMessage<TTransaction> = <T, TInput = T, TContract extends MessageContract<unknown> = never>(
  contract: MessageContract<T> | ContractWithInput<unknown, TInput> | TContract,
  message: Payload<TInput> | PayloadOf<TContract>,
  options?: WithKeyValues<SendOptions<TTransaction>>,
) => Promise<SendReceipt>

/**
 * The part of a handler's context that a bus adds. Standalone processors and consumers do not have it. A message sent
 * through these methods inherits the handler's transaction, tenant and correlation id, and keeps its id when the
 * handler is retried.
 */
export interface BusContext<TTransaction = unknown> extends Timers<TTransaction> {
  /** Sends a command or job to its one receiver. */
  readonly send: SendMessage<TTransaction>
  /** Publishes an event to all of its subscribers. */
  readonly publish: SendMessage<TTransaction>
}

/** The context of a transactional handler in a bus. */
export interface TransactionalBusContext<TTransaction>
  extends TransactionalContext<TTransaction>, BusContext<TTransaction> {}
