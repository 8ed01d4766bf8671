import { randomUUID } from 'node:crypto'
import { systemClock, type Clock } from '@litebus/core'
import type { Axis } from '@litebus/core/adapter'
import { defaultGroup } from '@litebus/core/internal'
import type { Database } from '../database/database.ts'
import type { GroupClaims } from '../lease/claim.ts'
import type { Names } from '../sql/names.ts'
import { announcementPrefix, type Listener } from './listener.ts'
import { NotificationBudget } from './notification-budget.ts'
import { Sleeper } from './sleepers.ts'
import { GroupSignal } from './work-signal.ts'

/**
 * The work signals of the inbox or the outbox. A group asks for notifications while it is idle, and withdraws that
 * request when it gets busy. Each group has its own signal, so that a busy group neither wakes an idle group nor
 * turns off the idle group's notifications.
 */
export interface AxisSignals extends Pick<SignalParts, 'listener' | 'notify'> {
  readonly budget: NotificationBudget
  /** The claims of each group. `lease/lease.ts` adds a group at its first poll, if the group is allowed to claim. */
  readonly claims: Map<string, GroupClaims>
  of(group: string): GroupSignal
  /** The signal of a group, if this process polls it. */
  find(group: string): GroupSignal | undefined
  /** Wakes the processors of a group. */
  raise(group: string): void
  raiseAll(): void
  close(): Promise<unknown>
}

/** The work signals of a storage. */
export interface StorageSignals extends Readonly<Record<Axis, AxisSignals>> {
  /** Wakes all processors. */
  raiseAll(): void
  /**
   * Passes the payload of a PostgreSQL notification to the work signal of the group that it names. `undefined` means
   * that notifications may have been missed, and wakes all processors.
   */
  hear(payload: string | undefined): void
}

interface SignalParts {
  readonly database: Database
  readonly names: Names
  readonly clock: Clock
  readonly listener: Listener | undefined
  readonly notify: (payload: string) => Promise<unknown>
}

/**
 * Creates the work signals of a storage, and routes notifications to them. There are two kinds of notification:
 * - A sender reports new messages, with the payload `axis`, `axis:group` or `axis:group:sequence`.
 * - A process announces that it will lease the new rows of a group, so that other processes need not poll, or
 *   that it has stopped doing so (`wake-state.ts`). The payload is `announcementPrefix` followed by
 *   `axis:group:…`.
 */
export function createStorageSignals(parts: SignalParts): StorageSignals {
  const budget = new NotificationBudget(systemClock)
  const signals: StorageSignals = {
    inbox: createAxisSignals('inbox', parts, budget),
    outbox: createAxisSignals('outbox', parts, budget),
    raiseAll() {
      signals.inbox.raiseAll()
      signals.outbox.raiseAll()
    },
    hear(payload = '') {
      const isAnnouncement = payload.startsWith(announcementPrefix)
      const [axis, group = defaultGroup, ...fields] = payload
        .slice(isAnnouncement ? announcementPrefix.length : 0)
        .split(':')
      if (axis !== 'inbox' && axis !== 'outbox') signals.raiseAll()
      else if (isAnnouncement) signals[axis].find(group)?.announced(fields)
      else {
        budget.notified()
        signals[axis].find(group)?.notified(/^\d{1,18}$/.exec(fields[0] ?? '')?.[0])
      }
    },
  }
  return signals
}

function createAxisSignals(axis: Axis, parts: SignalParts, budget: NotificationBudget): AxisSignals {
  const { database, names, clock, listener, notify } = parts
  const id = randomUUID()
  const signals = new Map<string, GroupSignal>()
  const claims = new Map<string, GroupClaims>()
  const shared = { id, clock, realClock: systemClock, listener, budget }
  const add = (group: string): GroupSignal => {
    const signal = new GroupSignal({
      ...shared,
      sleeper: new Sleeper({ database, names, axis, id, group, monotonic: () => clock.monotonic() }),
      broadcast: (fields) => notify(announcementPrefix + [axis, group, ...fields].join(':')),
      claim: (sequence) => claims.get(group)?.claimNamed(sequence) === true,
    })
    signals.set(group, signal)
    return signal
  }
  return {
    listener,
    notify,
    budget,
    claims,
    of: (group) => signals.get(group) ?? add(group),
    find: (group) => signals.get(group),
    raise: (group) => signals.get(group)?.dispatch({ type: 'localWork' }),
    raiseAll() {
      for (const signal of signals.values()) signal.dispatch({ type: 'localWork' })
    },
    close: () => Promise.all([...signals.values()].map((signal) => signal.close())),
  }
}
