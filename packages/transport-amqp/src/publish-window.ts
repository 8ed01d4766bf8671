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

interface PendingPublish<T> {
  readonly entry: T
  returned: boolean
  abandoned: boolean
  /** A return matched no publish exactly, and may belong to this one. */
  doubted: boolean
}

/** The window of a fresh channel: its first publish has number 1. */
export function createPublishWindow<T extends PublishIdentity>(): PublishWindow<T> {
  /** In sequence number order. */
  const pendingByTag = new Map<number, PendingPublish<T>>()
  let lastTag = 0
  let active = 0
  let activeBytes = 0

  const release = (pending: PendingPublish<T>): void => {
    if (pending.abandoned) return
    pending.abandoned = true
    active -= 1
    activeBytes -= pending.entry.body.byteLength
  }

  const take = (tag: number): readonly PendingPublish<T>[] => {
    const pending = pendingByTag.get(tag)
    if (pending === undefined) return []
    pendingByTag.delete(tag)
    release(pending)
    return [pending]
  }

  const takeUpTo = (tag: number): readonly PendingPublish<T>[] => {
    const taken: PendingPublish<T>[] = []
    for (const [key, pending] of pendingByTag) {
      if (key > tag) break
      pendingByTag.delete(key)
      release(pending)
      taken.push(pending)
    }
    return taken
  }

  const answer = (tag: number, multiple: boolean, outcome: PublishOutcome): readonly Answered<T>[] =>
    (multiple ? takeUpTo(tag) : take(tag)).map((pending) => ({
      entry: pending.entry,
      outcome: pending.returned
        ? rejected(publishFailures.unroutable)
        : pending.doubted && outcome.status === 'confirmed'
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
      pendingByTag.set(lastTag, { entry, returned: false, abandoned: false, doubted: false })
      active += 1
      activeBytes += entry.body.byteLength
    },
    abandon(entry) {
      // Linear search: abandoning is rare, and an index would slow down every publish.
      for (const pending of pendingByTag.values()) if (pending.entry === entry) release(pending)
    },
    returned(identity) {
      const candidates = [...pendingByTag.values()].filter(
        (pending) => !pending.returned && sameAddress(pending.entry, identity),
      )
      // Several outstanding publishes may share an id. If their content differs, the return belongs to the matching
      // one; if not, they are the same message and it does not matter which is reported as rejected.
      const pending =
        candidates.length < 2 ? candidates[0] : candidates.find(({ entry }) => sameContent(entry, identity))
      if (pending !== undefined) pending.returned = true
      else for (const open of candidates.length > 0 ? candidates : pendingByTag.values()) open.doubted = true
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
