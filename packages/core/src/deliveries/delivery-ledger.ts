import type { Mutable } from '../options/mutable.ts'
import type { Clock } from '../ports/clock.ts'
import type { Delivery, ReturnOptions, SettlementResult } from '../ports/delivery.ts'
import { sleep } from '../time/sleep.ts'
import { createLinkedList, type ListEntry } from './linked-list.ts'
import { createSettlementAuthority, type SettlementAuthority } from './settlement-authority.ts'
import { portRules, readOptions, type OptionShape } from '../options/read-options.ts'

/** What a delivery says about itself; the ledger adds the settlement calls. */
export type DeliveryFacts = Omit<Delivery, 'accept' | 'returnToQueue' | 'discard' | 'extend'>

/** What a driver made of one settlement; `revoked` where a single delivery was lost and the others were not. */
export type SendResult = SettlementResult

/** How an adapter settles; `Ref` is what its broker needs to find the delivery again. */
export interface SettlementDriver<Ref> {
  /** Takes the message off its source. */
  accept(ref: Ref): Promise<SendResult>
  /** Gives it back now, or with a delay of its own where `nativeReturnDelay` is set. */
  returnToQueue(ref: Ref, options: ReturnOptions): Promise<SendResult>
  /** Takes it off its source without success. */
  discard(ref: Ref, reason: string): Promise<SendResult>
  /** Extends the time for which it may be held. */
  extend?(ref: Ref, holdMs: number): Promise<void>
}

/** What a ledger needs. */
export interface DeliveryLedgerOptions<Ref> {
  /** Most deliveries handed out and not settled. */
  readonly maxInFlight: number
  /** Settles at the broker; a rejection counts as `unknown`. */
  readonly driver: SettlementDriver<Ref>
  /** Receives each delivery; what it throws goes to `onFault` and the delivery is given back. */
  readonly onDelivery: (delivery: Delivery) => void
  /** Receives what `onDelivery` threw. */
  readonly onFault: (error: unknown) => void
  /** Called whenever deliveries are revoked: `onRevoked` of the subscription, passed on. */
  readonly onRevoked?: (() => void) | undefined
  /** Holds back returns with a delay. */
  readonly clock: Clock
  /** The broker delays returns itself, so that the ledger does not hold them. @defaultValue false */
  readonly nativeReturnDelay?: boolean
  /**
   * Most returns that wait for their delay without one of the `maxInFlight` places, so that others are handed out meanwhile.
   * Only for sources that keep no order. @defaultValue 0
   */
  readonly maxWaitingReturns?: number
  /** Called when the number of those has changed, other than by `revokeAll`. */
  readonly onWaitingReturns?: () => void
}

const ledgerShape: OptionShape<DeliveryLedgerOptions<never>> = {
  maxInFlight: 'any?',
  driver: 'object',
  onDelivery: 'function',
  onFault: 'function',
  onRevoked: 'function?',
  clock: { ...portRules.clock, optional: false },
  nativeReturnDelay: 'any?',
  maxWaitingReturns: 'any?',
  onWaitingReturns: 'function?',
}

/**
 * Deliveries between the broker and the handlers: hands out at most `maxInFlight`, buffers the rest in order, gives
 * each delivery its one-shot authority, and takes all of them away at once when their channel, session or
 * assignment is gone. No I/O: adapters bring a driver.
 */
export interface DeliveryLedger<Ref> {
  /** Handed out and not settled. */
  readonly inFlight: number
  /** Those of them that wait for their return and leave their place to others. */
  readonly waitingReturns: number
  /** Received and not handed out. */
  readonly buffered: number
  /** A delivery came from the broker. */
  add(ref: Ref, facts: DeliveryFacts): void
  /** Stops handing out. */
  pause(): void
  /** Hands out again, the buffer first. */
  resume(): void
  /** Stops handing out for good, sends held returns at once, and returns what nobody started, in order. */
  close(): readonly Ref[]
  /** Takes what nobody started out of the buffer, in order. */
  takeUnstarted(): readonly Ref[]
  /** Revokes every delivery handed out and forgets the buffer; returns how many were handed out and unsettled. */
  revokeAll(): number
  /** Resolves when nothing is in flight and no settlement is on its way, or when the signal aborts. */
  settled(signal: AbortSignal): Promise<void>
}

/** A class, like all that is kept for each delivery: V8 may allocate a literal in the old generation. */
class Entry<Ref> {
  readonly ref: Ref
  readonly authority = createSettlementAuthority()
  /** Its position among the deliveries in flight, or among the settlements on their way. */
  listed: ListEntry | undefined
  /** Ends the wait of a return; only there while one is being held, as most deliveries never are. */
  hold: AbortController | undefined

  constructor(ref: Ref) {
    this.ref = ref
  }
}

/** Settlements with one answer. */
interface SentTogether<Ref> {
  readonly sending: Promise<SendResult>
  /** Those behind the first; few brokers have any. */
  others: Entry<Ref>[] | undefined
  readonly answer: Promise<SettlementResult>
}

const revoked: Promise<SettlementResult> = Promise.resolve('revoked')

/** How long a delivery is held when its receiver threw, so that a broken receiver does not loop hot. */
const faultReturnDelayMs = 1000

/** An empty ledger that hands out. */
export function createDeliveryLedger<Ref>(given: DeliveryLedgerOptions<Ref>): DeliveryLedger<Ref> {
  const options = readOptions('delivery ledger', given, { shape: ledgerShape })
  const { driver, maxWaitingReturns = 0 } = options
  const buffer: { readonly ref: Ref; readonly facts: DeliveryFacts }[] = []
  const inFlight = createLinkedList<Entry<Ref>>()
  /** A part of them. */
  const waitingReturns = new Set<Entry<Ref>>()
  /** Sent and not answered. */
  const onTheirWay = createLinkedList<Entry<Ref>>()
  /** The latest ones that the driver answers for with one promise. */
  let together: SentTogether<Ref> | undefined
  const waiting = new Set<() => void>()
  let paused = false
  let closed = false
  let pumping = false

  const pump = (): void => {
    if (pumping) return
    pumping = true
    while (!paused && !closed && inFlight.size - waitingReturns.size < options.maxInFlight) {
      const next = buffer.shift()
      if (next === undefined) break
      handOut(next.ref, next.facts)
    }
    pumping = false
    if (inFlight.size === 0 && onTheirWay.size === 0) for (const wake of waiting) wake()
  }

  const handOut = (ref: Ref, facts: DeliveryFacts): void => {
    const entry = new Entry(ref)
    entry.listed = inFlight.add(entry)
    const delivery = deliveryOf(entry, facts)
    try {
      options.onDelivery(delivery)
    } catch (error) {
      void delivery.returnToQueue({ delayMs: faultReturnDelayMs })
      report(error)
    }
  }
  /** What throws while it reports must not keep the next delivery from its receiver. */
  const report = (error: unknown): void => {
    try {
      options.onFault(error)
    } catch {
      // There is nobody left to tell.
    }
  }

  /** Callbacks and no async functions on the way of a delivery: it is taken thousands of times a second. */
  const sendNow = (
    entry: Entry<Ref>,
    send: () => Promise<SendResult>,
    onSent?: () => void,
  ): Promise<SettlementResult> => {
    if (isRevoked(entry.authority)) return revoked
    // The slot is free as soon as the settlement is sent: waiting for the answer holds no handler back.
    entry.listed?.remove()
    entry.listed = onTheirWay.add(entry)
    try {
      const sending = send()
      onSent?.()
      pump()
      return answerTo(sending, entry)
    } catch {
      // A driver that throws may have sent: the authority is spent, redelivery decides.
      return Promise.resolve(answered(entry, 'unknown'))
    }
  }
  /** What was sent with the same request has the same answer, and one callback for all of it. */
  const answerTo = (sending: Promise<SendResult>, entry: Entry<Ref>): Promise<SettlementResult> => {
    if (together?.sending === sending) {
      together.others ??= []
      together.others.push(entry)
      return together.answer
    }
    const allAnswered = (result: SendResult): SendResult => {
      const { others } = sent
      if (together === sent) together = undefined
      answered(entry, result)
      if (others !== undefined) for (const one of others) answered(one, result)
      return result
    }
    const answer = sending.then(allAnswered, () => allAnswered('unknown'))
    const sent: SentTogether<Ref> = { sending, others: undefined, answer }
    together = sent
    return answer
  }
  const answered = (entry: Entry<Ref>, result: SendResult): SendResult => {
    entry.listed?.remove()
    if (result === 'notSent' && !isRevoked(entry.authority)) {
      entry.authority.giveBack()
      entry.listed = inFlight.add(entry)
    } else {
      entry.authority.spend()
    }
    pump()
    return result
  }
  const settle = (entry: Entry<Ref>, send: () => Promise<SendResult>): Promise<SettlementResult> =>
    entry.authority.take() ? sendNow(entry, send) : revoked
  const giveBack = (entry: Entry<Ref>, how: ReturnOptions): Promise<SettlementResult> => {
    if (!entry.authority.take()) return revoked
    const send = (): Promise<SendResult> => driver.returnToQueue(entry.ref, how)
    const { delayMs = 0 } = how
    if (delayMs <= 0 || closed || options.nativeReturnDelay === true) return sendNow(entry, send, how.onSent)
    entry.hold = new AbortController()
    if (waitingReturns.size < maxWaitingReturns) {
      waitingReturns.add(entry)
      options.onWaitingReturns?.()
      pump()
    }
    return sleep(options.clock, delayMs, entry.hold.signal).then(() => {
      const leftItsPlace = waitingReturns.delete(entry)
      const answer = sendNow(entry, send, how.onSent)
      if (leftItsPlace) options.onWaitingReturns?.()
      return answer
    })
  }

  const extend = driver.extend?.bind(driver)
  const deliveryOf = (entry: Entry<Ref>, facts: DeliveryFacts): Delivery => {
    const { ref } = entry
    const calls: Mutable<Omit<Delivery, keyof DeliveryFacts>> = {
      accept: () => settle(entry, () => driver.accept(ref)),
      returnToQueue: (how = {}) => giveBack(entry, how),
      discard: ({ reason }) => settle(entry, () => driver.discard(ref, reason)),
    }
    if (extend !== undefined) calls.extend = (holdMs) => extend(ref, holdMs)
    // V8 is several times slower at adding properties to an object that began as a spread.
    return Object.assign({}, facts, calls)
  }

  const takeUnstarted = (): readonly Ref[] => buffer.splice(0).map(({ ref }) => ref)

  return {
    get inFlight() {
      return inFlight.size
    },
    get waitingReturns() {
      return waitingReturns.size
    },
    get buffered() {
      return buffer.length
    },
    add(ref, facts) {
      buffer.push({ ref, facts })
      pump()
    },
    pause() {
      paused = true
    },
    resume() {
      paused = false
      pump()
    },
    close() {
      closed = true
      for (const entry of inFlight.values()) entry.hold?.abort()
      return takeUnstarted()
    },
    takeUnstarted,
    revokeAll() {
      const unsettled = inFlight.size
      buffer.length = 0
      for (const entry of inFlight.values()) {
        entry.authority.revoke()
        entry.hold?.abort()
      }
      // What is on its way keeps its answer, but a refusal gives no authority back.
      for (const entry of onTheirWay.values()) entry.authority.revoke()
      inFlight.clear()
      waitingReturns.clear()
      options.onRevoked?.()
      pump()
      return unsettled
    },
    settled(signal) {
      return new Promise((resolve) => {
        const finish = (): void => {
          waiting.delete(finish)
          signal.removeEventListener('abort', finish)
          resolve()
        }
        if (signal.aborted || (inFlight.size === 0 && onTheirWay.size === 0)) {
          resolve()
          return
        }
        waiting.add(finish)
        signal.addEventListener('abort', finish, { once: true })
      })
    },
  }
}

function isRevoked(authority: SettlementAuthority): boolean {
  return authority.state === 'revoked'
}
