import type { NewMessage, StoredMessage } from '../../api/messages/new-message.ts'
import type { Listed, ListRange } from '../operations/list-range.ts'

/** Identifies an instance of a saga. */
export interface SagaKey {
  /** Name of the saga, and of its handler group. */
  readonly saga: string
  /** The business key. */
  readonly key: string
  /** Absent or empty: no tenant. */
  readonly tenantId?: string | undefined
}

/** `waiting`: messages have arrived, but none that starts the instance. `aborted`: an operator has ended it. */
export type SagaStatus = 'waiting' | 'running' | 'completed' | 'aborted'

/** What the library records about an instance. It is JSON, and holds nothing from payloads. */
export interface SagaProgress {
  /** The token of each pending timeout, by name. */
  readonly timeouts: Readonly<Record<string, string>>
  /** Jobs whose report has not been handled. */
  readonly pendingJobs: number
  /** The latest steps, oldest first; `at` is in milliseconds since the epoch. */
  readonly steps: readonly {
    readonly name: string
    readonly messageId: string
    readonly at: number
    /** If it has sent a message on a bus with a transport: the id by which replies name it. */
    readonly stepId?: string | undefined
  }[]
  /** The replies that wait for their requests: the last copy under each ordering key that names a step, and when it gives up. */
  readonly heldReplies?:
    | readonly {
        readonly orderingKey: string
        readonly stepId?: string | undefined
        readonly messageId: string
        readonly until: number
      }[]
    | undefined
  /** While it is `waiting`: those of the kept messages, by which an erasure finds them without a key. */
  readonly keptCorrelationIds?: readonly string[]
  /** For an erasure: the id of the message that started it, or until then those of the kept messages. */
  readonly originIds?: readonly string[] | undefined
  /** While kept messages are back in the inbox: the token of the message that follows the last of them. */
  readonly catchUp?: string | undefined
  /** While it is `waiting`: the encryption keys that its kept messages need. */
  readonly keptKeys?: readonly string[]
  /** The `via` of its start. The answers that follow from the same message are its own. */
  readonly startedVia?: string | undefined
  /** On a bus with a transport: how it recognizes the replies to its own requests. */
  readonly requests?:
    | {
        /** The time of its start. */
        readonly since: number
        /** The request of a predecessor from which its start follows. */
        readonly startedBy?: string | undefined
        /** Digests of the latest steps that have sent messages. */
        readonly steps: readonly string[]
      }
    | undefined
  /** An operator has aborted it and freed its key, so the next start replaces it. */
  readonly isKeyFree?: true | undefined
}

/** A stored instance. */
export interface SagaRecord extends SagaKey {
  /** A UUIDv7. It differs if the key is used again. */
  readonly id: string
  /** Where it stands. */
  readonly status: SagaStatus
  /** That of the message that started it. */
  readonly correlationId: string
  /** Version of the state. */
  readonly version: number
  /** The state or, while it is `waiting`, the kept messages. Stores never parse it. Undefined if it was deleted. */
  readonly body: Uint8Array | undefined
  /** Timeouts, jobs and steps. */
  readonly progress: SagaProgress
}

/** Selects instances. All given fields must match. */
export interface SagaFilter {
  /** Name of their saga. */
  readonly saga?: string | undefined
  /** Their business key. */
  readonly key?: string | undefined
  /** Their tenant; the empty string selects those without one. */
  readonly tenant?: string | undefined
  /** Their status. */
  readonly status?: SagaStatus | undefined
  /** An encryption key that their state or their kept messages need. */
  readonly encryptionKey?: string | undefined
}

/** The instances of a service's sagas. */
export interface SagaStore<TTransaction = unknown> {
  /** Locks a key until the transaction ends, even if it has no instance, and returns its instance. */
  lock(key: SagaKey, transaction: TTransaction): Promise<SagaRecord | undefined>
  /**
   * Writes a locked instance. `jobIds` are inbox rows that this transaction has written. When one of them first gets a
   * result, is cancelled or becomes a dead letter, the store appends a report in the same commit: for the saga's group, with
   * the instance's key as ordering key. Those that a savepoint has undone are subtracted from `pendingJobs`.
   * A purged job reports as cancelled, and a success without a result reports the empty one. A dead letter that is
   * reported does not block its own ordering key.
   */
  save(record: SagaRecord, jobIds: readonly string[], transaction: TTransaction): Promise<void>
  /** Deletes a locked instance that is `waiting` or has ended. The key stays locked, and `save` can give it a new one. */
  remove(key: SagaKey, transaction: TTransaction): Promise<void>
  /**
   * The ids of the older, unfinished inbox rows of the same group and tenant that have been due, and lack `hasSagaKey`. Timeouts
   * and reports, whose contracts begin with `litebus.saga:`, do not count. A store may bound its search.
   */
  listUnkeyed(messageId: string, transaction: TTransaction): Promise<readonly string[]>
  /** The id, contract and body of those of these inbox rows that have a body. */
  readPayloads(messageIds: readonly string[], transaction: TTransaction): Promise<readonly NewMessage[]>
  /**
   * The id of an older, unfinished inbox row under `orderingKey` that has the group, tenant and `sourceKey` of a stored
   * message. A row that is still under that source key need not record it, and counts only as for `listUnkeyed`.
   * The rows in `exceptIds` do not count.
   */
  findPredecessor(
    message: Pick<StoredMessage, 'id' | 'group' | 'tenantId' | 'sourceKey'>,
    orderingKey: string,
    transaction: TTransaction,
    exceptIds?: readonly string[],
  ): Promise<string | undefined>
  /** Whether the service's outbox has a message, in any state. */
  hasSent(messageId: string, transaction: TTransaction): Promise<boolean>
  /**
   * Those of these inbox rows that have moved to a copy which does not exist, while their instance is `waiting`. For a row
   * without `hasSagaKey`, any instance of its group and tenant counts.
   */
  findKept(messageIds: readonly string[]): Promise<readonly string[]>
  /**
   * If the transaction has taken a role that cannot write instances, returns to that of the connection, and resolves to a
   * function that takes the role again. @defaultValue the role stays
   */
  suspendRole?(transaction: TTransaction): Promise<(() => Promise<unknown>) | undefined>
  /** Reads a committed instance. */
  read(key: SagaKey): Promise<SagaRecord | undefined>
  /** Committed instances, in the order of their ids. */
  list(filter: SagaFilter, range: ListRange): Promise<readonly Listed<Omit<SagaRecord, 'body'>>[]>
  /**
   * Like `list`, for the instances that need an operator. Either a dead letter that is not set aside has their group and
   * key, or they have `pendingJobs`, but neither an unfinished job nor an unfinished message. A store may confine its search to `ids`.
   */
  listStuck(
    filter: SagaFilter & { readonly ids?: readonly string[] },
    range: ListRange,
  ): ReturnType<SagaStore['list']>
  /** The message ids of up to `limit` jobs of an instance that have not ended. */
  jobIdsOf(instanceId: string, limit: number): Promise<readonly string[]>
  /** Deletes up to `limit` instances that ended at least `retentionMs` ago, and returns their number. */
  prune(saga: string, request: { readonly retentionMs: number; readonly limit: number }): Promise<number>
}
