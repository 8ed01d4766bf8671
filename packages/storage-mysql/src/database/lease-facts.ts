/* What the store knew of a row when it leased it. The facts travel with the lease, and save its settlement a read. */
import type { StoredMessage } from '@litebus/core'
import type { Lease } from '@litebus/core/adapter'
import type { SagaJob } from '@litebus/core/internal'

export interface LeaseFacts {
  readonly group: string
  readonly lane: string | null
  /** Whether its processor makes no lease call after a success; see `LeaseBatch.isWatched`. */
  readonly isWatched: boolean
  /** Whether another row is likely to wait for its end: it has an ordering key, a side row, or a sender that is a job. */
  readonly isAwaited: boolean
  /** Present for a job whose end a saga waits for. Its completion writes the report. */
  readonly report?: readonly [SagaJob, StoredMessage] | undefined
}

const factsKey: unique symbol = Symbol('lease facts')

type LeaseWithFacts = Lease & { readonly [factsKey]?: LeaseFacts }

export function withFacts(lease: Lease, facts: LeaseFacts): LeaseWithFacts {
  return { ...lease, [factsKey]: facts }
}

/** Undefined if the caller has built the lease from its members. */
export function factsOf(lease: LeaseWithFacts): LeaseFacts | undefined {
  return lease[factsKey]
}
