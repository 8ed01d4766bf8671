import type { ActionPlan, ActionResult } from '../actions/plan-types.ts'

/** A job or command for the service's own handlers. */
export interface SendRequest {
  /** The name of its contract. */
  readonly contract: string
  /** The version of that contract. @defaultValue the one that the service sends */
  readonly version?: number | undefined
  /** Its payload as JSON, in UTF-8. An object must not have a field twice. */
  readonly body: Uint8Array | string
  /** Its tenant. @defaultValue none */
  readonly tenant?: string | undefined
  /** Its ordering key. @defaultValue none */
  readonly orderingKey?: string | undefined
  /** Milliseconds until it is due. @defaultValue it is due at once */
  readonly afterMs?: number | undefined
  /** A repeat with this key creates no second job. @defaultValue none */
  readonly idempotencyKey?: string | undefined
  /** A UUID, as for `bus.send`. A repeat with this id creates no second job. @defaultValue a new one */
  readonly messageId?: string | undefined
}

/** A contract that the service handles itself. */
export interface SendableContract {
  /** Its name. */
  readonly name: string
  /** The versions that the service sends, highest first. Empty if they are unknown. */
  readonly versions: readonly number[]
  /** The handler groups that are subscribed to it. */
  readonly groups: readonly string[]
  /** Whether payloads are validated with the contract, and not only as JSON. */
  readonly isValidated: boolean
  /** The shape of its payload as JSON with placeholders, for each version whose schema implements Standard JSON Schema. */
  readonly examples?: readonly { readonly version: number; readonly payload: string }[]
  /** Why it cannot be sent with these options. */
  readonly refusal?: string
}

/** The job that has the idempotency key or id of a send already. It stays as it is. */
export interface ExistingJob {
  /** Its id. */
  readonly id: string
  /** How its payload compares with that of the request; `unknown` if it is deleted, or cannot be read or decrypted. */
  readonly payload: 'same' | 'different' | 'unknown'
  /** True if it waits or is a dead letter, so that a correction can replace its payload. */
  readonly isCorrectable?: boolean
}

/** What a send would store. Its `count` is 0 if the job exists already. */
export interface SendPlan extends ActionPlan {
  /** The version of the contract. */
  readonly version: number
  /** The handler groups, each of which gets one row. */
  readonly groups: readonly string[]
  /** With a partitioned storage, the partition of the tenant. */
  readonly partition?: string
  /** The job that has the idempotency key already. */
  readonly existing?: ExistingJob
}

/** What a send has stored. Its `count` is 0 if the job existed already. */
export interface SendResult extends ActionResult {
  /** The id that `bus.send` would return. */
  readonly id: string
  /** The id of the row of each handler group. */
  readonly ids: readonly string[]
  /** The job that had the idempotency key or id already. */
  readonly existing?: ExistingJob
}

/** What a form for a new job needs. */
export interface SendQueries {
  /** The contracts that the service handles itself, by name. */
  sendableContracts(): Promise<readonly SendableContract[]>
  /** What the schema of its contract finds wrong with a payload. Unlike errors, these texts can quote it: show them only to its author. */
  payloadIssues(request: Pick<SendRequest, 'contract' | 'version' | 'body'>): Promise<readonly string[]>
}
