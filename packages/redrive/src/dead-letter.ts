import type { Failure } from '@litebus/core'
import type { FailureRecord } from '@litebus/core/adapter'

/** A dead letter as operators see it, without its payload. */
export interface DeadLetter {
  /** Identifies it within its place; stable across reads. */
  readonly letterId: string
  /** Name of the place that stores it. */
  readonly place: string
  /** Id of its message. */
  readonly messageId: string
  /** Where the message was consumed, as far as that is known. */
  readonly origin: string
  /** Its contract name, or the type name set by its sender; empty if unknown. */
  readonly contract: string
  /** Why it was dead-lettered. */
  readonly failure: { readonly category: Failure['category']; readonly code: string }
  /** Text of the error, where a store keeps it. */
  readonly errorText?: string
  /** The last 20 failed attempts of a stored message, oldest first; only with the filter `messageIds` or `sourceIds`. */
  readonly failures?: readonly FailureRecord[]
  /** Attempts that were made. */
  readonly attempts: number
  /** Time of its first failure. */
  readonly firstFailureAt?: Date
  /** When it was dead-lettered. */
  readonly deadSince?: Date
  /** Tenant of the message. */
  readonly tenantId?: string
  /** For a service with several partitions, the one that stores it. */
  readonly storePartition?: string
  /** Handler group of an inbox row; absent for the default group. */
  readonly handlerGroup?: string
  /** Ordering key of the message. */
  readonly orderingKey?: string
  /** Correlation id of the message. */
  readonly correlationId?: string
  /** Id of the message that caused a stored message. */
  readonly causationId?: string
  /** The sender's message id, if a store keeps the message under another one. */
  readonly sourceId?: string
  /** Idempotency key of a stored message. */
  readonly idempotencyKey?: string
  /** Contract version of a stored message. */
  readonly contractVersion?: number
  /** Id of the redrive that last republished the message. */
  readonly redriveId?: string
  /** Whether its place is a log, which retains it for a while after it was redriven. */
  readonly staysReadable?: boolean
  /** Its partition in a log. */
  readonly partition?: number
  /** Its offset in that partition. */
  readonly offset?: number
  /** Whether it has no id: each copy of it gets a new one. */
  readonly isUnnamed?: boolean
  /** Whether `deadSince` is only the publisher's timestamp, which its copies share. */
  readonly sharesTimeWithCopies?: boolean
  /** Whether it has headers that are not text, such as numbers or bytes. */
  readonly hasTypedHeaders?: boolean
  /** Position of the original record, as `topic-partition-offset`, if it was too large to be parked with its body. */
  readonly reference?: string
  /** Body size in bytes. */
  readonly bytes: number
}

/** Selects dead letters; all given fields must match. */
export interface DeadLetterFilter {
  /** Places by name. */
  readonly places?: readonly string[]
  /** Causes, by the `groupId` that `groups` reports. */
  readonly causes?: readonly string[]
  /** The same as `causes`. To select handler groups, use `handlerGroups`. */
  readonly groups?: readonly string[]
  /** Contracts by name. */
  readonly contracts?: readonly string[]
  /** Tenants. */
  readonly tenants?: readonly string[]
  /** Messages by id. */
  readonly messageIds?: readonly string[]
  /** Handler groups. `default` matches dead letters without one. */
  readonly handlerGroups?: readonly string[]
  /** Ordering keys. */
  readonly orderingKeys?: readonly string[]
  /** Messages by their sender's id, in all handler groups. */
  readonly sourceIds?: readonly string[]
  /** The failure has one of these as its code, or its error or the normalized form of that contains one. */
  readonly errors?: readonly string[]
  /** Inclusive offset ranges of a log. Dead letters in queues and stores never match. */
  readonly offsets?: readonly { readonly partition: number; readonly from: number; readonly to: number }[]
  /** Dead-lettered at or after this time. */
  readonly from?: Date
  /** Dead-lettered before this time. */
  readonly before?: Date
}
