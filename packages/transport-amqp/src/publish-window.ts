import { isDeepStrictEqual } from 'node:util'
import type { Failure, HeaderValue } from '@litebus/core'
import { publishFailures, type PublishOutcome } from '@litebus/core/adapter'
import type { ServerClose } from './server-close.ts'
import { writeTable } from './typed-headers.ts'

/** Fields that match a returned message to its publish, since a return has no sequence number. */
export interface PublishIdentity {
  /** Exchange. */
  readonly exchange: string
  /** Routing key. */
  readonly routingKey: string
  /** Message id. */
  readonly messageId: string
  /** Headers, with their wire types. */
  readonly headers: Readonly<Record<string, HeaderValue>>
  /** Body. */
  readonly body: Uint8Array
}

/** A publish that was sent, with the outcome that the broker gave. */
export interface Answered<T> {
  /** The publish. */
  readonly entry: T
  /** Its outcome. */
  readonly outcome: PublishOutcome
}

/**
 * The unconfirmed publishes of one channel, by sequence number. A state machine without I/O that turns broker events
 * into outcomes.
 */
export interface PublishWindow<T extends PublishIdentity> {
  /** Unconfirmed publishes that have not been abandoned. */
  readonly active: number
  /** Bytes of their bodies. */
  readonly activeBytes: number
  /** A publish was sent. */
  sent(entry: T): void
  /** Abandons a publish. It keeps its delivery tag, since its confirm will still arrive. */
  abandon(entry: T): void
  /** The broker returned a message; the confirm that follows does not mean that it was routed. */
  returned(identity: PublishIdentity): void
  /** The broker confirmed one, or all up to it. */
  acked(tag: number, multiple: boolean): readonly Answered<T>[]
  /** The broker refused one, or all up to it. */
  nacked(tag: number, multiple: boolean): readonly Answered<T>[]
  /** The channel closed: returns an outcome for every pending publish. */
  closed(close: ServerClose | undefined): readonly Answered<T>[]
}

interface Slot<T> {
  readonly entry: T
  returned: boolean
  abandoned: boolean
  /** A return matched no publish exactly, and may belong to this one. */
  doubted: boolean
}

/** The window of a fresh channel: its first publish has number 1. */
export function createPublishWindow<T extends PublishIdentity>(): PublishWindow<T> {
  /** In sequence number order. */
  const slots = new Map<number, Slot<T>>()
  let lastTag = 0
  let active = 0
  let activeBytes = 0

  const release = (slot: Slot<T>): void => {
    if (slot.abandoned) return
    slot.abandoned = true
    active -= 1
    activeBytes -= slot.entry.body.byteLength
  }

  const take = (tag: number): readonly Slot<T>[] => {
    const slot = slots.get(tag)
    if (slot === undefined) return []
    slots.delete(tag)
    release(slot)
    return [slot]
  }

  const takeUpTo = (tag: number): readonly Slot<T>[] => {
    const taken: Slot<T>[] = []
    for (const [key, slot] of slots) {
      if (key > tag) break
      slots.delete(key)
      release(slot)
      taken.push(slot)
    }
    return taken
  }

  const answer = (tag: number, multiple: boolean, outcome: PublishOutcome): readonly Answered<T>[] =>
    (multiple ? takeUpTo(tag) : take(tag)).map((slot) => ({
      entry: slot.entry,
      outcome: slot.returned
        ? rejected(publishFailures.unroutable)
        : slot.doubted && outcome.status === 'confirmed'
          ? returnUnmatched
          : outcome,
    }))

  return {
    get active() {
      return active
    },
    get activeBytes() {
      return activeBytes
    },
    sent(entry) {
      lastTag += 1
      slots.set(lastTag, { entry, returned: false, abandoned: false, doubted: false })
      active += 1
      activeBytes += entry.body.byteLength
    },
    abandon(entry) {
      // Linear search: abandoning is rare, and an index would slow down every publish.
      for (const slot of slots.values()) if (slot.entry === entry) release(slot)
    },
    returned(identity) {
      const candidates = [...slots.values()].filter(
        (slot) => !slot.returned && sameAddress(slot.entry, identity),
      )
      // Several outstanding publishes may share an id. If their content differs, the return belongs to the matching
      // one; if not, they are the same message and it does not matter which is reported as rejected.
      const slot =
        candidates.length < 2 ? candidates[0] : candidates.find(({ entry }) => sameContent(entry, identity))
      if (slot !== undefined) slot.returned = true
      else for (const open of candidates.length > 0 ? candidates : slots.values()) open.doubted = true
    },
    acked: (tag, multiple) => answer(tag, multiple, { status: 'confirmed' }),
    nacked: (tag, multiple) => answer(tag, multiple, rejected(publishFailures.brokerRefused)),
    closed(close) {
      return takeUpTo(Number.POSITIVE_INFINITY).map(({ entry, returned }) => ({
        entry,
        outcome: closedOutcome(entry, returned, close),
      }))
    },
  }
}

/** A confirm says nothing about a message that may have been returned. */
const returnUnmatched: PublishOutcome = {
  status: 'ambiguous',
  failure: { category: 'UNKNOWN', code: 'AMQP_RETURN_UNMATCHED' },
}

/** The user may not publish there. */
export const accessRefused: Failure = { category: 'AUTHORIZATION', code: 'AMQP_ACCESS_REFUSED' }

function closedOutcome(
  entry: PublishIdentity,
  returned: boolean,
  close: ServerClose | undefined,
): PublishOutcome {
  if (returned) return rejected(publishFailures.unroutable)
  const isNamed = close?.exchange === entry.exchange && (close.topic ?? entry.routingKey) === entry.routingKey
  if (isNamed) return rejected(close.code === 404 ? publishFailures.destinationMissing : accessRefused)
  if (close?.maxMessageBytes !== undefined && entry.body.byteLength > close.maxMessageBytes) {
    return rejected(publishFailures.messageTooLarge)
  }
  return { status: 'ambiguous', failure: publishFailures.connectionLost }
}

function rejected(failure: Failure): PublishOutcome {
  return { status: 'rejected', failure }
}

function sameAddress(entry: PublishIdentity, other: PublishIdentity): boolean {
  return (
    entry.messageId === other.messageId &&
    entry.routingKey === other.routingKey &&
    entry.exchange === other.exchange
  )
}

function sameContent(entry: PublishIdentity, other: PublishIdentity): boolean {
  return (
    Buffer.compare(entry.body, other.body) === 0 &&
    // Compare the wire form, since a returned date has lost its milliseconds.
    isDeepStrictEqual(writeTable(entry.headers), writeTable(other.headers))
  )
}
