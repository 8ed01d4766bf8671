import type { Axis, MessageState } from '../messages/message-state.ts'
import type { ServiceInstance } from './instance-registry.ts'
import type { FailureRecord } from './lease.ts'

/** A stored message without its payload and headers. After retention, only its ids, contract, key and times remain. */
export interface MessageSummary {
  /** The store that has it. */
  readonly axis: Axis
  /** Its id in that store. */
  readonly id: string
  /** Name of its contract. */
  readonly contractName: string
  /** Version of its contract. */
  readonly contractVersion: number
  /** Its handler group, or `default`. */
  readonly group: string
  /** Its tenant. */
  readonly tenantId?: string
  /** Its ordering key. */
  readonly orderingKey?: string
  /** Its correlation id. */
  readonly correlationId?: string
  /** Id of the message that caused it. */
  readonly causationId?: string
  /** The sender's id, if it is stored under another one. */
  readonly sourceId?: string
  /** Its idempotency key. */
  readonly idempotencyKey?: string
  /** Its processing state. */
  readonly state: MessageState
  /** Attempts since the last redrive; 0 once it has succeeded. */
  readonly attempts: number
  /** When it was stored. */
  readonly createdAt: Date
  /** When it is due, if it is waiting. */
  readonly dueAt?: Date
  /** When it succeeded or was dead-lettered. */
  readonly endedAt?: Date
  /** The last 20 failed attempts, oldest first. They are deleted when it succeeds. */
  readonly failures: readonly FailureRecord[]
  /** Size of its payload; absent if retention has deleted it. */
  readonly bytes?: number
}

/** A field by which messages can be found. */
export type SearchField = 'id' | 'sourceId' | 'orderingKey' | 'correlationId' | 'causationId'

/** Selects one page of a list. */
export interface PageRequest {
  /** Maximum number of items, from 1 to 1000. @defaultValue 100 */
  readonly limit?: number | undefined
  /** `next` of the previous page. @defaultValue the first page */
  readonly after?: string | undefined
}

/** One page of a list. */
export interface Page<T> {
  /** Its items. */
  readonly items: readonly T[]
  /** Cursor of the next page; absent if the list is complete. */
  readonly next?: string
}

/** An ordering key that has a dead letter. */
export interface BlockedKey {
  /** Its earliest dead letter, which names the key, the tenant and the handler group. */
  readonly blockedBy: MessageSummary
  /** Number of its dead letters. */
  readonly deadLetters: number
  /** Number of its messages that are waiting. */
  readonly waiting: number
}

/** A running bus. */
export interface LiveInstance extends ServiceInstance {
  /** Time of its last heartbeat. */
  readonly seenAt: Date
  /** The database user that it connects as. */
  readonly user?: string
}

/** A timer that has not fired. */
export interface PendingTimer {
  /** Contract of its message. */
  readonly contractName: string
  /** Its business key. */
  readonly key: string
  /** Its tenant. */
  readonly tenantId?: string
  /** When it fires. */
  readonly dueAt: Date
}

/** The activity of a store in one interval. */
export interface ActivityPoint {
  /** End of the interval. */
  readonly at: Date
  /** Messages that succeeded in the interval. */
  readonly succeeded: number
  /** Messages that were dead-lettered in the interval and have not been redriven. */
  readonly deadLettered: number
  /** Unfinished messages at its end. */
  readonly backlog: number
  /** Age of the oldest of them at that time, in milliseconds; 0 without a backlog. */
  readonly oldestAgeMs: number
}

/** A problem with an installation. */
export interface Finding {
  /** The check that found it. */
  readonly check: 'schema' | 'permissions' | 'pooler' | 'workers' | 'retention' | 'queues'
  /** `error` if messages are not handled or can be lost. */
  readonly severity: 'error' | 'warning'
  /** What is wrong. */
  readonly problem: string
  /** What to do. */
  readonly remedy: string
}
