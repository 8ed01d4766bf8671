import type { SubscriptionStore } from '../../ports/service-store.ts'
import type { SituationSource } from '../stalls/situation.ts'
import type { SagaStore } from '../../ports/saga-store.ts'
import type { OperationsStore } from '../../ports/operations-store.ts'

/** The parts of one store in which problems show. */
export interface ProblemSource extends SituationSource {
  /** Its queries. */
  readonly store: OperationsStore
  /** Its sagas and subscriptions. */
  readonly storage: {
    readonly inbox: { readonly sagas: Pick<SagaStore, 'listStuck'> }
    readonly subscriptions: SubscriptionStore
  }
  /** Whether the store is a partition. */
  readonly isPartition?: boolean
  /** The users whose permissions are checked, besides those of the running instances. */
  readonly credentials?: { readonly application: readonly string[] } | undefined
}
