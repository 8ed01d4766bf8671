import { randomBytes } from 'node:crypto'
import type { Clock } from '@litebus/core'
import type { Timer } from '@litebus/core/adapter'
import type { Message } from 'rhea'

/** Times locks, scheduled messages and duplicate detection. */
export type EntityClock = Pick<Clock, 'now' | 'schedule'>

/** How a queue, or a subscription of a topic, behaves. */
export interface EntityOptions {
  /** @defaultValue 30 000 */
  readonly lockDurationMs?: number
  /** Failed deliveries after which a message is dead-lettered. @defaultValue 10 */
  readonly maxDeliveryCount?: number
  /** @defaultValue false */
  readonly requiresSession?: boolean
  /** How long a message id is remembered; 0 detects no duplicates. @defaultValue 0 */
  readonly duplicateWindowMs?: number
  /** Locks last until they expire, even if their link is closed or cut. @defaultValue false */
  readonly keepsLocksOfClosedLinks?: boolean
}

export interface StoredMessage {
  readonly message: Message
  sequence: number
  enqueuedAt: number
  /** Deliveries that ended without success. */
  deliveryCount: number
  deadLetterSource?: string
}

/** One delivery that is held under a lock. */
interface MessageLock {
  readonly token: string
  readonly stored: StoredMessage
  readonly owner: object
  lockedUntil: number
}

export interface SessionLock {
  readonly id: string
  readonly owner: object
  /** Called when it expires. */
  readonly onLost: () => void
  lockedUntil: number
}

export type SettlementKind = 'complete' | 'abandon' | 'deadLetter'

export interface DeadLetterReason {
  readonly reason?: string | undefined
  readonly description?: string | undefined
}

export interface EntityCounts {
  readonly ready: number
  readonly locked: number
  readonly scheduled: number
}

/** Messages of one queue or subscription, with the rules of the service and without any protocol. */
export interface Entity {
  readonly name: string
  readonly options: Required<EntityOptions>
  readonly deadLetters: Entity | undefined
  readonly counts: EntityCounts
  /** Infinity if nothing is locked. */
  readonly nextLockExpiry: number
  /** Its sequence number; undefined for a duplicate, which is dropped. */
  enqueue(message: Message, scheduledAt?: number): number | undefined
  receiveDeadLetter(stored: StoredMessage, source: string): void
  cancelScheduled(sequence: number): boolean
  peek(from: number, limit: number): readonly StoredMessage[]
  /** Locks the next message of a session, or of an entity without them. */
  take(owner: object, session?: string): MessageLock | undefined
  /** Removes and returns the next message. */
  takeAndDelete(session?: string): StoredMessage | undefined
  /** False when the lock was lost. */
  settle(token: string, how: SettlementKind, why?: DeadLetterReason): boolean
  renew(token: string): number | undefined
  acceptSession(lock: Omit<SessionLock, 'id' | 'lockedUntil'>, id?: string): SessionLock | 'held' | undefined
  renewSession(id: string): number | undefined
  /**
   * The link of an owner has ended: what it held is free at once. Messages of a session keep their count; others count as
   * failed.
   */
  release(owner: object): void
  /** Calls back whenever there may be something to take. */
  onReady(callback: () => void): () => void
  close(): void
}

const noSession = ''

export function createEntity(
  name: string,
  clock: EntityClock,
  given: EntityOptions = {},
  parks = true,
): Entity {
  const options = {
    lockDurationMs: 30_000,
    maxDeliveryCount: 10,
    requiresSession: false,
    duplicateWindowMs: 0,
    keepsLocksOfClosedLinks: false,
    ...given,
  }
  const deadLetters = parks ? createEntity(`${name}/$deadletterqueue`, clock, {}, false) : undefined
  /** By session; an entity without sessions has one line. */
  const lines = new Map<string, StoredMessage[]>()
  const locks = new Map<string, MessageLock>()
  const sessions = new Map<string, SessionLock>()
  const scheduled = new Map<number, { readonly stored: StoredMessage; readonly timer: Timer }>()
  const seen = new Map<string, number>()
  const listeners = new Set<() => void>()
  const timers = new Set<Timer>()
  let sequence = 0

  const later = (delayMs: number, act: () => void): Timer => {
    const timer = clock.schedule(delayMs, () => {
      timers.delete(timer)
      act()
    })
    timers.add(timer)
    return timer
  }
  const announce = (): void => {
    for (const listener of [...listeners]) if (listeners.has(listener)) listener()
  }
  const lineOf = ({ message }: StoredMessage): string =>
    options.requiresSession ? (message.group_id as string) : noSession
  const append = (stored: StoredMessage): void => {
    const line = lines.get(lineOf(stored))
    if (line === undefined) lines.set(lineOf(stored), [stored])
    else line.push(stored)
  }
  const putBack = (stored: StoredMessage): void => {
    const line = lines.get(lineOf(stored)) ?? []
    const at = line.findIndex((other) => other.sequence > stored.sequence)
    line.splice(at < 0 ? line.length : at, 0, stored)
    lines.set(lineOf(stored), line)
  }
  const park = (stored: StoredMessage, { reason, description }: DeadLetterReason): void => {
    const properties = { ...(stored.message.application_properties as object) } as Record<string, unknown>
    if (reason !== undefined) properties.DeadLetterReason = reason
    if (description !== undefined) properties.DeadLetterErrorDescription = description
    const message = { ...stored.message, application_properties: properties } as Message
    deadLetters?.receiveDeadLetter({ ...stored, message }, name)
  }
  const fail = (stored: StoredMessage): void => {
    stored.deliveryCount += 1
    if (deadLetters === undefined || stored.deliveryCount < options.maxDeliveryCount) putBack(stored)
    else {
      const description = `Message could not be consumed after ${String(options.maxDeliveryCount)} delivery attempts.`
      park(stored, { reason: 'MaxDeliveryCountExceeded', description })
    }
  }
  /** Fires at the final deadline, however often it was extended. */
  const expireAt = (
    lock: { readonly lockedUntil: number },
    isHeld: () => boolean,
    expire: () => void,
  ): void => {
    later(Math.max(1, lock.lockedUntil - clock.now()), () => {
      if (!isHeld()) return
      if (lock.lockedUntil > clock.now()) expireAt(lock, isHeld, expire)
      else expire()
    })
  }
  const endSession = (session: SessionLock, each: (stored: StoredMessage) => void): void => {
    sessions.delete(session.id)
    for (const lock of [...locks.values()]) {
      if (lock.owner !== session.owner) continue
      locks.delete(lock.token)
      each(lock.stored)
    }
    announce()
  }
  const next = (session = noSession): StoredMessage | undefined => {
    const line = lines.get(session)
    const stored = line?.shift()
    if (line?.length === 0) lines.delete(session)
    return stored
  }
  const isDuplicate = (id: string | undefined): boolean => {
    if (options.duplicateWindowMs === 0 || id === undefined) return false
    const now = clock.now()
    for (const [known, at] of seen) {
      if (at + options.duplicateWindowMs > now) break
      seen.delete(known)
    }
    if (seen.has(id)) return true
    seen.set(id, now)
    return false
  }

  return {
    name,
    options,
    deadLetters,
    get counts() {
      const ready = [...lines.values()].reduce((sum, line) => sum + line.length, 0)
      return { ready, locked: locks.size, scheduled: scheduled.size }
    },
    get nextLockExpiry() {
      const held = options.requiresSession ? [...sessions.values()] : [...locks.values()]
      return Math.min(...held.map(({ lockedUntil }) => lockedUntil))
    },
    enqueue(message, scheduledAt = 0) {
      if (isDuplicate(message.message_id as string | undefined)) return undefined
      sequence += 1
      const stored: StoredMessage = { message, sequence, enqueuedAt: clock.now(), deliveryCount: 0 }
      const delayMs = scheduledAt - stored.enqueuedAt
      if (delayMs <= 0) {
        append(stored)
        announce()
        return stored.sequence
      }
      const { sequence: scheduledAs } = stored
      const activate = (): void => {
        scheduled.delete(scheduledAs)
        sequence += 1
        append(Object.assign(stored, { sequence, enqueuedAt: Math.max(scheduledAt, clock.now()) }))
        announce()
      }
      scheduled.set(scheduledAs, { stored, timer: later(delayMs, activate) })
      return scheduledAs
    },
    receiveDeadLetter(stored, source) {
      sequence += 1
      append({ ...stored, sequence, deliveryCount: 0, deadLetterSource: source })
      announce()
    },
    cancelScheduled(of) {
      scheduled.get(of)?.timer.cancel()
      return scheduled.delete(of)
    },
    peek(from, limit) {
      const all = [...lines.values()].flat()
      for (const { stored } of [...locks.values(), ...scheduled.values()]) all.push(stored)
      const found = all.filter((stored) => stored.sequence >= from)
      return found.sort((one, other) => one.sequence - other.sequence).slice(0, limit)
    },
    take(owner, session) {
      const stored = next(session)
      if (stored === undefined) return undefined
      const token = randomBytes(16).toString('hex')
      const lock: MessageLock = { token, stored, owner, lockedUntil: clock.now() + options.lockDurationMs }
      locks.set(token, lock)
      if (session !== undefined) return lock
      expireAt(
        lock,
        () => locks.has(token),
        () => {
          locks.delete(token)
          fail(stored)
          announce()
        },
      )
      return lock
    },
    takeAndDelete: next,
    settle(token, how, why = {}) {
      const lock = locks.get(token)
      if (lock === undefined) return false
      locks.delete(token)
      if (how === 'abandon') fail(lock.stored)
      if (how === 'deadLetter') park(lock.stored, why)
      if (how === 'abandon') announce()
      return true
    },
    renew(token) {
      const lock = locks.get(token)
      if (lock === undefined) return undefined
      lock.lockedUntil = clock.now() + options.lockDurationMs
      return lock.lockedUntil
    },
    acceptSession(asked, wanted) {
      if (wanted !== undefined && sessions.has(wanted)) return 'held'
      const id = wanted ?? [...lines.keys()].find((session) => !sessions.has(session))
      if (id === undefined) return undefined
      const session: SessionLock = { ...asked, id, lockedUntil: clock.now() + options.lockDurationMs }
      sessions.set(id, session)
      expireAt(
        session,
        () => sessions.get(id) === session,
        () => {
          endSession(session, fail)
          session.onLost()
        },
      )
      return session
    },
    renewSession(id) {
      const session = sessions.get(id)
      if (session === undefined) return undefined
      session.lockedUntil = clock.now() + options.lockDurationMs
      return session.lockedUntil
    },
    release(owner) {
      for (const session of [...sessions.values()]) if (session.owner === owner) endSession(session, putBack)
      const freed = options.keepsLocksOfClosedLinks
        ? []
        : [...locks.values()].filter((lock) => lock.owner === owner)
      for (const lock of freed) {
        locks.delete(lock.token)
        fail(lock.stored)
      }
      if (freed.length > 0) announce()
    },
    onReady(callback) {
      listeners.add(callback)
      return () => listeners.delete(callback)
    },
    close() {
      for (const timer of timers) timer.cancel()
      deadLetters?.close()
    },
  }
}
