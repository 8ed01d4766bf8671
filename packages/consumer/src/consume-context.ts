import type { GivenUpLog, HandlerRegistry, ResolvedRetryProfile, TimeoutBudget } from '@litebus/core/adapter'
import type { HeaderRule, DeploymentWait, Handoff, TellOmitted, SettlementBudget } from '@litebus/delivery'
import type { ResolvedConsumerOptions } from './consumer-options.ts'
import type { CountContractFault } from './contract-faults.ts'
import type { Deduplication } from './deduplication.ts'
import type { DependencyOutage } from './dependency-outage.ts'
import type { MissingPlace } from './missing-place.ts'
import type { Suspects } from './suspects.ts'
import type { UnderWay } from './under-way.ts'

/** What consuming one delivery works with. */
export interface ConsumeContext {
  /** Options of the consumer. */
  readonly options: ResolvedConsumerOptions
  /** How failures are met. */
  readonly retry: ResolvedRetryProfile
  /** Handlers by contract. */
  readonly handlers: HandlerRegistry<unknown>
  /** Keeps handlers from running twice, where a store is given. */
  readonly dedup: Deduplication | undefined
  /** How many may be parked for want of an answer; undefined: any number. */
  readonly timeouts: TimeoutBudget | undefined
  /** Holds deliveries while none may. */
  readonly outage: DependencyOutage | undefined
  /** Says which headers dead letters carry. */
  readonly carries: HeaderRule
  /** Publishes copies. */
  readonly handoff: Handoff
  /** Keeps what only a newer deployment can handle. */
  readonly deployment: DeploymentWait
  /** Told what is given up. */
  readonly givenUp: GivenUpLog
  /** Told when a dead letter has no place to go to. */
  readonly missingPlace: MissingPlace
  /** Aborts as soon as a stop is asked for. */
  readonly stopping: AbortSignal
  /** Aborts when the grace of a stop is over. */
  readonly forcing: AbortSignal
  /** Aborts when the deliveries held now are lost; those that come later have another one. */
  readonly revoked: () => AbortSignal
  /** Runs of deliveries that were lost meanwhile. */
  readonly underWay: UnderWay
  /** Runs deliveries close to their limit one at a time. */
  readonly suspects: Suspects
  /** Tells of headers that no handler sees. */
  readonly tellOmitted: TellOmitted
  /** Told what `contractOf` throws. */
  readonly countContractFault: CountContractFault
  /** Settlement budget. */
  readonly budget: SettlementBudget
  /** When the delivery came, by the monotonic clock. */
  readonly takenAtMs: number
}
