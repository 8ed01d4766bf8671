import type { SettleResult } from './lease.ts'
import type { RetentionRequest } from '../operations/message-query.ts'

/** The result of claiming a key. */
export interface DedupClaim {
  /** `claimed`: the caller holds the key; `completed`: already processed; `inProgress`: another caller holds it. */
  readonly state: 'claimed' | 'completed' | 'inProgress'
  /** Fencing token for `complete` and `release`. */
  readonly generation: string
}

/** A key that is held, by the generation of its claim. */
export interface DedupHold {
  /** The key. */
  readonly key: string
  /** Generation of the claim that holds it. */
  readonly generation: string
}

/**
 * Deduplication for consumers without an inbox row. A key is free, held under a lease, or completed; a key whose lease
 * has expired can be claimed again, under a new generation. Expiry follows the store's clock.
 */
export interface DedupStore<TTransaction = unknown> {
  /**
   * Claims a key for `leaseMs`. Never waits for a transaction that completes the key: until it has ended the key is
   * in progress.
   *
   * @throws ArgumentError when the key or the lease duration is invalid.
   */
  claim(key: string, leaseMs: number): Promise<DedupClaim>
  /**
   * Marks a claim as completed, in the caller's transaction if one is passed. Idempotent. `leaseLost`: another claim
   * holds the key, or this claim was released.
   */
  complete(
    key: string,
    generation: string,
    options?: { readonly transaction?: TTransaction },
  ): Promise<SettleResult>
  /**
   * Runs work and completion in one transaction. Rolls back if the claim was lost, the work throws, or the signal
   * aborts; an error of the work is rethrown.
   */
  completeInTransaction(
    held: DedupHold,
    work: (transaction: TTransaction) => Promise<void>,
    options?: { readonly signal?: AbortSignal },
  ): Promise<SettleResult>
  /** Releases a claim; does nothing if it was lost or completed. */
  release(key: string, generation: string): Promise<void>
  /** Deletes old completed keys, and claims whose lease expired equally long ago. Returns the number of deleted keys. */
  runRetention(request?: Pick<RetentionRequest, 'dedupRetentionMs' | 'limit'>): Promise<number>
  /** Whether its data is lost when the process ends, so that it needs no retention. @defaultValue false */
  readonly isVolatile?: boolean
  /** Resolves when the store can be used; throws `StoreUnavailableError` otherwise. */
  probe(): Promise<void>
}
