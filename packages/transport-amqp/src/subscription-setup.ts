import type { Delivery, SubscribeRequest } from '@litebus/core/adapter'
import type { AmqpConnection } from './connection.ts'
import type { ConsumeChannel } from './consume-channel.ts'
import type { AmqpDriverMessage } from './driver.ts'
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
  /** The number of local requeues of each message. It outlasts channels and subscriptions, like the broker's count. */
  readonly requeueCounts: Map<string, number>
  /** Options of this subscription. */
  readonly request: SubscribeRequest
  /** Receives the deliveries. */
  readonly onDelivery: (delivery: Delivery) => void
}

/** A delivery and its channel; the delivery tag is valid only on that channel. */
export interface Held {
  /** The channel. */
  readonly channel: ConsumeChannel
  /** The message. */
  readonly message: AmqpDriverMessage
}
