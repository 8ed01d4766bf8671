import type { Clock, Failure } from '@litebus/core'
import { publishFailures, type OutboundMessage, type PublishOutcome } from '@litebus/core/adapter'
import type { ProducedRecord } from '../driver.ts'
import type { KeyChain, OutstandingPublish } from './publish-lane.ts'

/** One publish call. Each of its messages gets an outcome within the timeout, whatever happens. */
export interface PublishCall extends Disposable {
  /** Runs work that precedes sending; resolves with undefined if the call ends first. */
  unlessEnded<T>(work: () => Promise<T>): Promise<T | undefined>
  /** Sets the outcome of a message that is not sent. Later messages with its key are not sent either. */
  refuse(message: OutboundMessage, slot: number, outcome: PublishOutcome): void
  /**
   * Creates the pending publish for a message. If the call has ended or the key is blocked, sets the outcome and
   * returns undefined.
   */
  outstanding(message: OutboundMessage, slot: number, record: SizedRecord): OutstandingPublish | undefined
  /** Resolves with the outcomes when each message is answered. */
  readonly outcomes: Promise<readonly PublishOutcome[]>
}

/** A record with its bytes. */
interface SizedRecord {
  /** The record. */
  readonly record: ProducedRecord
  /** Its bytes. */
  readonly bytes: number
}

/** Timeout and cancellation of a publish call. */
export interface PublishCallOptions {
  /** Messages of the call. */
  readonly messageCount: number
  /** Clock for timers and timestamps. */
  readonly clock: Clock
  /** Milliseconds. */
  readonly timeoutMs: number
  /** The caller's signal. */
  readonly signal: AbortSignal | undefined
}

/** Creates a call and starts its timeout. */
export function createPublishCall({
  messageCount,
  clock,
  timeoutMs,
  signal,
}: PublishCallOptions): PublishCall {
  const chains = new Map<string, KeyChain>()
  /** Includes publishes that are already settled; settling them again has no effect. */
  const handedOn: Outstanding[] = []
  const over = Promise.withResolvers<undefined>()
  // No promise for each message: a relay publishes many thousands a second.
  const all = Promise.withResolvers<readonly PublishOutcome[]>()
  const answers = new Array<PublishOutcome>(messageCount).fill(unanswered)
  let unansweredCount = messageCount
  if (unansweredCount === 0) all.resolve(answers)
  let ended: Failure | undefined

  const end = (failure: Failure): void => {
    ended ??= failure
    over.resolve(undefined)
    // A publish that was sent is ambiguous; an unsent one is unavailable.
    for (const publish of handedOn)
      publish.settle({ status: publish.state === 'sent' ? 'ambiguous' : 'unavailable', failure })
  }
  const cancel = (): void => {
    end(publishFailures.cancelled)
  }
  const timer = clock.schedule(timeoutMs, () => {
    end(publishFailures.timeout)
  })
  signal?.addEventListener('abort', cancel, { once: true })
  if (signal?.aborted === true) cancel()

  const chainOf = ({ destination, orderingKey }: OutboundMessage): KeyChain | undefined => {
    if (orderingKey === undefined) return undefined
    const name = JSON.stringify([destination, orderingKey])
    const chain = chains.get(name) ?? { broken: false, closed: false }
    chains.set(name, chain)
    return chain
  }
  const isHeldBack = (chain: KeyChain | undefined): boolean =>
    chain !== undefined && (chain.broken || chain.closed)
  const notSent = (failure: Failure): PublishOutcome => ({ status: 'unavailable', failure })
  const answer = (slot: number, outcome: PublishOutcome): void => {
    answers[slot] = outcome
    unansweredCount -= 1
    if (unansweredCount === 0) all.resolve(answers)
  }
  const settled = (publish: Outstanding, outcome: PublishOutcome): void => {
    if (outcome.status !== 'confirmed' && publish.chain !== undefined) publish.chain.broken = true
    answer(publish.slot, outcome)
  }

  return {
    unlessEnded: (work) => (ended === undefined ? Promise.race([work(), over.promise]) : over.promise),
    refuse(message, slot, outcome) {
      const chain = chainOf(message)
      const held = isHeldBack(chain) ? publishFailures.orderHeld : undefined
      const failure = ended ?? held
      if (chain !== undefined) chain.closed = true
      const isRejected = outcome.status === 'rejected' && held === undefined
      answer(slot, failure === undefined || isRejected ? outcome : notSent(failure))
    },
    outstanding(message, slot, { record, bytes }) {
      const chain = chainOf(message)
      const failure = ended ?? (isHeldBack(chain) ? publishFailures.orderHeld : undefined)
      if (failure !== undefined) {
        answer(slot, notSent(failure))
        return undefined
      }
      const publish = new Outstanding({ record, bytes, chain }, slot, settled)
      handedOn.push(publish)
      return publish
    },
    outcomes: all.promise,
    [Symbol.dispose]() {
      timer.cancel()
      signal?.removeEventListener('abort', cancel)
    },
  }
}

/** Placeholder for a pending outcome; the call resolves once all are replaced. */
const unanswered: PublishOutcome = { status: 'ambiguous', failure: publishFailures.connectionLost }

/** A class, because one is allocated per message. */
class Outstanding implements OutstandingPublish {
  readonly record: ProducedRecord
  readonly bytes: number
  readonly chain: KeyChain | undefined
  readonly slot: number
  state: OutstandingPublish['state'] = 'waiting'
  readonly #settled: (publish: Outstanding, outcome: PublishOutcome) => void

  constructor(
    { record, bytes, chain }: Pick<OutstandingPublish, 'record' | 'bytes' | 'chain'>,
    slot: number,
    settled: (publish: Outstanding, outcome: PublishOutcome) => void,
  ) {
    this.record = record
    this.bytes = bytes
    this.chain = chain
    this.slot = slot
    this.#settled = settled
  }

  settle(outcome: PublishOutcome): void {
    if (this.state === 'done') return
    this.state = 'done'
    this.#settled(this, outcome)
  }
}
