import type { Mutable } from '../../util/options/mutable.ts'
import type { Clock } from '../../ports/runtime/clock.ts'
import type { Delivery, ReturnOptions, SettlementResult } from '../../ports/transport/delivery.ts'
import { sleep } from '../../util/time/waits.ts'
import { createLinkedList, type ListEntry } from '../../util/collections/linked-list.ts'
import { createSettlementAuthority, type SettlementAuthority } from './settlement-authority.ts'
import { optional, portRules, type OptionShape } from '../../util/options/option-rules.ts'
import { resolveOptions } from '../../util/options/read-options.ts'

/** The data of a delivery; the ledger adds the settlement methods. */
export type DeliveryFacts = Omit<Delivery, 'accept' | 'returnToQueue' | 'discard' | 'extend' | 'isLost'>

/** A driver's result for one settlement; `revoked` if this delivery alone was lost. */
export type SendResult = SettlementResult

/** How an adapter settles; `Ref` is what its broker needs to find the delivery again. */
export interface SettlementDriver<Ref> {
  /** Acks the message, removing it from its source. */
  accept(ref: Ref): Promise<SendResult>
  /** Requeues the message: immediately, or with the requested delay if `nativeReturnDelay` is set. */
  returnToQueue(ref: Ref, options: ReturnOptions): Promise<SendResult>
  /** Removes the message from its source as failed (nack without requeue). */
  discard(ref: Ref, reason: string): Promise<SendResult>
  /** Extends the time for which the delivery may stay unsettled. */
  extend?(ref: Ref, holdMs: number): Promise<void>
  /** Whether this delivery was lost individually, for example because its lock expired. */
  isLost?(ref: Ref): boolean
}

/** Options of `createDeliveryLedger`. */
export interface DeliveryLedgerOptions<Ref> {
  /** Maximum number of deliveries handed out and not yet settled. */
  readonly maxInFlight: number
  /** Replaces `maxInFlight` while the unsettled bodies take less than 32 MiB. @defaultValue maxInFlight */
  readonly maxInFlightIfSmall?: number | undefined
  /** Settles at the broker; a rejection counts as `unknown`. */
  readonly driver: SettlementDriver<Ref>
  /** Receives each delivery. If it throws, the error goes to `onFault` and the delivery is requeued. */
  readonly onDelivery: (delivery: Delivery) => void
  /** Receives what `onDelivery` threw. */
  readonly onFault: (error: unknown) => void
  /** Called whenever deliveries are revoked: `onRevoked` of the subscription, passed on. */
  readonly onRevoked?: (() => void) | undefined
  /** Schedules delayed requeues. */
  readonly clock: Clock
  /** The broker delays returns itself, so that the ledger does not hold them. @defaultValue false */
  readonly nativeReturnDelay?: boolean
  /**
   * Limit on delayed requeues that free their `maxInFlight` slot while they wait. Only for unordered sources.
   * Their bodies are also limited to 32 MiB in total; one always fits.
   * @defaultValue 0
   */
  readonly maxWaitingReturns?: number
  /** Called when `waitingReturns` changes, except by `revokeAll`. */
  readonly onWaitingReturns?: () => void
}

/** Validation rules for the options of a ledger. */
export const ledgerShape: OptionShape<DeliveryLedgerOptions<never>> = {
  maxInFlight: 'any?',
  maxInFlightIfSmall: 'any?',
  driver: 'object',
  onDelivery: 'function',
  onFault: 'function',
  onRevoked: 'function?',
  clock: { ...portRules.clock, optional: false },
  nativeReturnDelay: optional.any(false),
  maxWaitingReturns: optional.any(0),
  onWaitingReturns: 'function?',
}

/**
 * Tracks deliveries between broker and handlers: hands out at most `maxInFlight`, buffers the rest in order, lets each
 * be settled once, and revokes all of them when their channel, session or assignment is lost. All I/O is in the
 * adapter's driver.
 */
export interface DeliveryLedger<Ref> {
  /** Handed out and not settled. */
  readonly inFlight: number
  /** In-flight deliveries that wait for a delayed requeue without using a slot. */
  readonly waitingReturns: number
  /** Received and not handed out. */
  readonly buffered: number
  /** The limit for the next delivery, given the bodies that are held; see `maxInFlightIfSmall`. */
  readonly maxInFlight?: number | undefined
  /** Adds a delivery received from the broker. */
  add(ref: Ref, facts: DeliveryFacts): void
  /** Stops handing out deliveries. */
  pause(): void
  /** Resumes handing out deliveries, buffered ones first. */
  resume(): void
  /** Stops handing out permanently, sends delayed requeues now, and returns the unstarted deliveries in order. */
  close(): readonly Ref[]
  /** Removes and returns the buffered deliveries, in order. */
  takeUnstarted(): readonly Ref[]
  /** Revokes every delivery handed out and clears the buffer; returns how many were handed out and unsettled. */
  revokeAll(): number
  /** Resolves when no delivery is in flight and no settlement is pending, or when the signal aborts. */
  settled(signal: AbortSignal): Promise<void>
}

/** A class, like all per-delivery state: V8 may allocate an object literal in the old generation. */
class Entry<Ref> {
  readonly ref: Ref
  readonly bytes: number
  readonly authority = createSettlementAuthority()
  /** Its node in `inFlight` or `onTheirWay`. */
  listed: ListEntry | undefined
  /** Cuts the delay of a requeue short. Created on demand, since most deliveries never need it. */
  hold: AbortController | undefined

  constructor(ref: Ref, bytes: number) {
    this.ref = ref
    this.bytes = bytes
  }
}

/** Settlements that share one driver promise. */
interface SentTogether<Ref> {
  readonly sending: Promise<SendResult>
  /** The entries after the first; undefined for most brokers. */
  others: Entry<Ref>[] | undefined
  readonly answer: Promise<SettlementResult>
}

const revoked: Promise<SettlementResult> = Promise.resolve('revoked')

/** Limit on the bodies that a subscription holds in addition to its `prefetch` messages, in bytes. */
export const maxBufferedBytes: number = 32 * 1024 * 1024

/** Requeue delay after `onDelivery` threw, to avoid a tight redelivery loop. */
const faultReturnDelayMs = 1000

/** Creates an empty, unpaused ledger. */
export function createDeliveryLedger<Ref>(given: DeliveryLedgerOptions<Ref>): DeliveryLedger<Ref> {
  const { options } = resolveOptions<typeof given, 'maxInFlightIfSmall' | 'onRevoked' | 'onWaitingReturns'>(
    'delivery ledger',
    given,
    { shape: ledgerShape },
  )
  const { driver, maxWaitingReturns } = options
  const buffer: { readonly ref: Ref; readonly facts: DeliveryFacts }[] = []
  const inFlight = createLinkedList<Entry<Ref>>()
  /** The subset of `inFlight` that waits for a delayed requeue without using a slot. */
  const waitingReturns = new Set<Entry<Ref>>()
  let waitingBytes = 0
  let inFlightBytes = 0
  let bufferedBytes = 0
  /** Settlements that await the broker's response. */
  const onTheirWay = createLinkedList<Entry<Ref>>()
  /** The latest group of settlements that share one driver promise. */
  let together: SentTogether<Ref> | undefined
  const waiting = new Set<() => void>()
  let paused = false
  let closed = false
  let pumping = false

  const limitAt = (bytes: number): number =>
    Math.max(options.maxInFlight, bytes < maxBufferedBytes ? (options.maxInFlightIfSmall ?? 0) : 0)
  const pump = (): void => {
    if (pumping) return
    pumping = true
    while (!paused && !closed && inFlight.size - waitingReturns.size < limitAt(inFlightBytes)) {
      const next = buffer.shift()
      if (next === undefined) break
      handOut(next.ref, next.facts)
    }
    pumping = false
    if (inFlight.size === 0 && onTheirWay.size === 0) for (const wake of waiting) wake()
  }

  const handOut = (ref: Ref, facts: DeliveryFacts): void => {
    const entry = new Entry(ref, facts.message.body.byteLength)
    entry.listed = inFlight.add(entry)
    bufferedBytes -= entry.bytes
    inFlightBytes += entry.bytes
    const delivery = deliveryOf(entry, facts)
    try {
      options.onDelivery(delivery)
    } catch (error) {
      void delivery.returnToQueue({ delayMs: faultReturnDelayMs })
      report(error)
    }
  }
  /** A throwing `onFault` must not block the next delivery. */
  const report = (error: unknown): void => {
    try {
      options.onFault(error)
    } catch {
      // The error callback itself failed: there is nowhere to report that.
    }
  }

  /** Uses callbacks instead of async functions, since this is a hot path. */
  const sendNow = (
    entry: Entry<Ref>,
    send: () => Promise<SendResult>,
    onSent?: () => void,
  ): Promise<SettlementResult> => {
    if (isRevoked(entry.authority)) return revoked
    // The slot is free as soon as the settlement is sent: the next handler does not wait for the broker's response.
    entry.listed?.remove()
    entry.listed = onTheirWay.add(entry)
    inFlightBytes -= entry.bytes
    try {
      const sending = send()
      onSent?.()
      pump()
      return answerTo(sending, entry)
    } catch {
      // The driver may have sent before it threw: never settle again, and rely on redelivery.
      return Promise.resolve(answered(entry, 'unknown'))
    }
  }
  /** Settlements sent in one request share one result and one callback. */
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
      inFlightBytes += entry.bytes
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
    if (delayMs <= 0 || closed || options.nativeReturnDelay) return sendNow(entry, send, how.onSent)
    entry.hold = new AbortController()
    const fits = waitingReturns.size === 0 || waitingBytes + entry.bytes <= maxBufferedBytes
    if (fits && waitingReturns.size < maxWaitingReturns) {
      waitingBytes += entry.bytes
      waitingReturns.add(entry)
      options.onWaitingReturns?.()
      pump()
    }
    return sleep(options.clock, delayMs, entry.hold.signal).then(() => {
      const leftItsPlace = waitingReturns.delete(entry)
      if (leftItsPlace) waitingBytes -= entry.bytes
      const answer = sendNow(entry, send, how.onSent)
      if (leftItsPlace) options.onWaitingReturns?.()
      return answer
    })
  }

  const extend = driver.extend?.bind(driver)
  const isLost = driver.isLost?.bind(driver)
  const deliveryOf = (entry: Entry<Ref>, facts: DeliveryFacts): Delivery => {
    const { ref } = entry
    const calls: Mutable<Omit<Delivery, keyof DeliveryFacts>> = {
      accept: () => settle(entry, () => driver.accept(ref)),
      returnToQueue: (how = {}) => giveBack(entry, how),
      discard: ({ reason }) => settle(entry, () => driver.discard(ref, reason)),
    }
    // V8 allocates a function literal that is assigned to a property in the old generation, where it keeps the message alive.
    if (extend !== undefined) calls.extend = extend.bind(undefined, ref)
    if (isLost !== undefined) calls.isLost = isLost.bind(undefined, ref)
    // V8 is slow at adding properties to an object that began as a spread.
    return Object.assign({}, facts, calls)
  }

  const takeUnstarted = (): readonly Ref[] => {
    bufferedBytes = 0
    return buffer.splice(0).map(({ ref }) => ref)
  }

  return {
    get maxInFlight() {
      return limitAt(inFlightBytes + bufferedBytes)
    },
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
      bufferedBytes += facts.message.body.byteLength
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
      takeUnstarted()
      for (const entry of inFlight.values()) {
        entry.authority.revoke()
        entry.hold?.abort()
      }
      // Pending settlements still get their result, but `notSent` no longer allows a retry.
      for (const entry of onTheirWay.values()) entry.authority.revoke()
      inFlight.clear()
      inFlightBytes = 0
      waitingReturns.clear()
      waitingBytes = 0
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
