import type { Clock, Transport } from '@litebus/core'
import type { Network } from './network.ts'

export const source = 'events'

export interface Published {
  readonly key: string
  readonly messageId: string | undefined
  readonly body: Uint8Array
  readonly headers: Readonly<Record<string, string>>
}

/** One ordered source of a simulated broker. */
export interface Broker {
  publish(message: Published): void
  /** The number of messages that are not acknowledged. */
  readonly depth: number
  /** The messages that have left the source as dead letters. */
  readonly deadLetters?: readonly Published[]
  /** How often the broker has delivered a message. */
  deliveriesOf?(message: Published): number
  /** The transport of one process. */
  connect(network: Network): Transport
}

export interface BrokerSetup {
  readonly clock: Clock
  readonly random: () => number
}
