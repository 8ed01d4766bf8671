import { PendingPublish, type OutboundMessage, type PublishOutcome } from '@litebus/core/adapter'
import type { ProducedRecord } from '../driver.ts'

/** The messages of one ordering key in one call. They share requests; once one fails, later ones are not sent. */
export interface KeyChain {
  /** True once a message that was queued for sending was not confirmed. */
  broken: boolean
  /** True once a message was refused before being queued: earlier ones are still sent, later ones are not. */
  closed: boolean
}

/** Finds or adds the chain of a message; undefined if it has no ordering key. */
export function chainOf(
  chains: Map<string, KeyChain>,
  { destination, orderingKey }: OutboundMessage,
): KeyChain | undefined {
  if (orderingKey === undefined) return undefined
  const name = JSON.stringify([destination, orderingKey])
  const chain = chains.get(name) ?? { broken: false, closed: false }
  chains.set(name, chain)
  return chain
}

/** A pending record, which breaks its chain unless it is confirmed. */
export class OutstandingPublish extends PendingPublish<ProducedRecord> {
  readonly bytes: number
  readonly chain: KeyChain | undefined

  constructor(
    record: ProducedRecord,
    answer: (outcome: PublishOutcome) => void,
    { bytes, chain }: Pick<OutstandingPublish, 'bytes' | 'chain'>,
  ) {
    super(record, answer)
    this.bytes = bytes
    this.chain = chain
  }

  override settle(outcome: PublishOutcome): void {
    if (outcome.status !== 'confirmed' && this.chain !== undefined) this.chain.broken = true
    super.settle(outcome)
  }
}
