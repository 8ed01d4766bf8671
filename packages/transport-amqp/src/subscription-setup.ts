import type { Delivery, SubscribeRequest } from '@litebus/core/adapter'
import type { AmqpConnection } from './connection.ts'
import type { ResolvedAmqpOptions } from './options.ts'
import type { DeadLetters } from './topology/dead-letters.ts'
import type { DefaultLimit } from './topology/default-limit.ts'
import type { TopologyState } from './topology/topology-state.ts'

/** Dependencies and settings of a subscription. */
export interface SubscriptionSetup {
  /** Options of the transport. */
  readonly options: ResolvedAmqpOptions
  /** The consume connection. */
  readonly connection: AmqpConnection
  /** What is known about the topology. */
  readonly topology: Pick<TopologyState, 'harmOf' | 'declareWaysTo' | 'restore'>
  /** Whether discarded deliveries have a dead-letter target. */
  readonly deadLetters: DeadLetters
  /** The server's default delivery limit. */
  readonly defaultLimit: Pick<DefaultLimit, 'of' | 'atWorst'>
  /** Options of this subscription. */
  readonly request: SubscribeRequest
  /** Receives the deliveries. */
  readonly onDelivery: (delivery: Delivery) => void
}
