import type { SubscriptionStore, SagaStore, OperationsStore } from '@litebus/core/adapter'
import type { SituationSource } from './situation.ts'

/** The parts of one store in which problems show. */
export interface ProblemSource extends SituationSource {
  /** Its queries. */
  readonly store: OperationsStore
  /** Its sagas and subscriptions. */
  readonly storage: {
    readonly inbox: SituationSource['storage']['inbox'] & { readonly sagas: Pick<SagaStore, 'listStuck'> }
    readonly subscriptions: SubscriptionStore
  }
  /** Whether the store is a partition. */
  readonly isPartition?: boolean
  /** The users whose permissions are checked, besides those of the running instances. */
  readonly credentials?: { readonly application: readonly string[] } | undefined
}
