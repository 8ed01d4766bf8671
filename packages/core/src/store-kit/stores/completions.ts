import type { Completion, Lease } from '../../ports/queue/lease.ts'
import type { MessageLeaser } from '../../ports/queue/message-store.ts'

/** A lease together with what is to be stored with its success. */
export type CompletedLease = Lease & Completion

/** Pairs each lease with its completion. */
export function withCompletions(
  leases: readonly Lease[],
  completions: readonly Completion[] | undefined = [],
): readonly CompletedLease[] {
  return leases.map((lease, index) => ({ ...lease, ...completions[index] }))
}

/** Implements `completeInTransaction` as a batch of one. */
export function completingOne<TTransaction>(
  completeBatch: MessageLeaser<TTransaction>['completeBatchInTransaction'],
): MessageLeaser<TTransaction>['completeInTransaction'] {
  return (lease, work, options) =>
    completeBatch([lease], async (transaction) => [(await work(transaction)) ?? {}], options)
}
