import type {
  ContractWithInput,
  MessageContract,
  Payload,
  PayloadOf,
} from '../../api/contracts/message-contract.ts'
import type { HandlerIdentity } from '../../api/handlers/handler-context.ts'
import type { Idempotency, MessageMetadata, Visibility } from '../../api/messages/new-message.ts'
import type { TraceContext } from '../../api/messages/trace-context.ts'

/** Options of one write, common to inbox and outbox. */
export interface WriteOptions extends Omit<
  MessageMetadata,
  | 'sourceId'
  | 'contentType'
  | 'lineage'
  | 'originalId'
  | 'senderId'
  | 'timerId'
  | 'rerunId'
  | 'rerunPosition'
  | 'startsWithLease'
  | 'hasSagaKey'
  | 'hasSendKey'
  | 'inputDigest'
  | 'sortedDigest'
  | 'sourceKey'
  | 'sagaInstance'
  | 'sagaRequests'
> {
  /** Identity of the message, a UUID. @defaultValue a new UUIDv7, or derived from `from` */
  readonly messageId?: string
  /** Idempotency key and what happens when it is taken. @defaultValue none */
  readonly idempotency?: Idempotency
  /** When the message becomes due. @defaultValue at once */
  readonly visibility?: Visibility
  /**
   * Bytes that were received, stored unchanged instead of serializing `message`. They are decoded and validated under
   * the contract first, as the handler will do.
   */
  readonly body?: Uint8Array
  /**
   * The context of the handler that sends the message. It has these effects:
   *
   * - The id of the message is derived from the context, so that a retried handler sends the same message.
   * - The message inherits tenant, correlation id and trace, and the handled message becomes its cause.
   * - If the handler is transactional, the write joins its transaction.
   */
  readonly from?: HandlerIdentity
  /**
   * Identifies this send among the sends of one handler, so that a retry does not repeat it even if its payload
   * differs. Without a key, a send is identified by its body, and by the number of equal sends before it.
   */
  readonly sendKey?: string
  /** For a received message: the id under which its source delivered it. */
  readonly sourceId?: string
}

/** Options of a write with the caller's transaction. */
export interface TransactionalWriteOptions<TTransaction> extends WriteOptions {
  /** The caller's open transaction, in the form that the store accepts. */
  readonly transaction?: TTransaction
}

/** One message of a batch write. */
export interface WriteItem {
  /** Contract of the message. */
  readonly contract: MessageContract<unknown>
  /** The message. */
  readonly message: unknown
  /** Options of this message. */
  readonly options?: WriteOptions
}

/** Options of a batch write. */
export interface BatchOptions<TTransaction> {
  /** The caller's open transaction, in the form that the store accepts. */
  readonly transaction?: TTransaction
}

/** Fields common to inbox and outbox receipts. A receipt confirms storage, not handling or publishing. */
interface Receipt {
  /** Message id. */
  readonly id: string
  /** Contract of the stored message. */
  readonly contract: { readonly name: string; readonly version: number }
  /** Tenant of the stored message. */
  readonly tenantId?: string
  /** Trace context of the stored message. */
  readonly trace?: TraceContext
}

/** Confirms that a message is stored in the inbox. */
export interface InboxReceipt extends Receipt {
  /** When it was stored, by the clock of the store. */
  readonly acceptedAt: Date
  /** Stored by this call, or before. */
  readonly outcome: 'accepted' | 'alreadyAccepted'
}

/** Confirms that a message is stored in the outbox. */
export interface OutboxReceipt extends Receipt {
  /** When it was stored, by the clock of the store. */
  readonly enqueuedAt: Date
  /** Stored by this call, or before. */
  readonly outcome: 'enqueued' | 'alreadyEnqueued'
}

/** Writes into the inbox. */
export interface Inbox<TTransaction = unknown> {
  /** The contracts that it accepts, for checks at construction. @defaultValue not known before a message is written */
  readonly contracts?: readonly Pick<MessageContract<unknown>, 'name' | 'version'>[]
  /** Whether it stores received bodies of contracts that it does not know. @defaultValue false */
  readonly allowsUnknownContracts?: boolean
  /** Whether each write requires the caller's transaction, which an ingress does not have. @defaultValue false */
  readonly requiresTransaction?: boolean
  /** Validates, serializes and stores one message. See `MessageAppender.append` for the errors. */
  accept<T, TInput = T, TContract extends MessageContract<unknown> = never>(
    contract: MessageContract<T> | ContractWithInput<unknown, TInput> | TContract,
    message: Payload<TInput> | PayloadOf<TContract>,
    options?: TransactionalWriteOptions<TTransaction>,
  ): Promise<InboxReceipt>
  /** Stores all messages or none, in one statement, and returns one receipt per message. */
  acceptBatch(
    items: readonly WriteItem[],
    options?: BatchOptions<TTransaction>,
  ): Promise<readonly InboxReceipt[]>
}

/** Writes into the outbox. */
export interface Outbox<TTransaction = unknown> {
  /** Validates, serializes and stores one message. See `MessageAppender.append` for the errors. */
  enqueue<T, TInput = T, TContract extends MessageContract<unknown> = never>(
    contract: MessageContract<T> | ContractWithInput<unknown, TInput> | TContract,
    message: Payload<TInput> | PayloadOf<TContract>,
    options?: TransactionalWriteOptions<TTransaction>,
  ): Promise<OutboxReceipt>
  /** Stores all messages or none, in one statement, and returns one receipt per message. */
  enqueueBatch(
    items: readonly WriteItem[],
    options?: BatchOptions<TTransaction>,
  ): Promise<readonly OutboxReceipt[]>
}

/** The options of a write that LiteBus itself makes. An application's wrapper of an inbox passes them on. */
export interface WiredWriteOptions extends WriteOptions {
  /**
   * True if the caller has already decoded and validated `body` under this contract, as an ingress does, so that this
   * is not repeated. The caller must then also enforce `maxMessageBytes`.
   */
  readonly bodyIsValidated?: boolean
  /** True if another body under a known `messageId` is a repeat, and not a conflict. */
  readonly keepsFirstBody?: boolean
}
