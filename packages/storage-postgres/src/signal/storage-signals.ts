import { randomUUID } from 'node:crypto'
import { systemClock, type Clock } from '@litebus/core'
import type { Axis } from '@litebus/core/adapter'
import { defaultGroup, pollingClock } from '@litebus/core/internal'
import type { Database } from '../database/database.ts'
import type { Names } from '../schema/names.ts'
import { AxisSignals } from './axis-signals.ts'
import { announcementPrefix, type Listener } from './listener.ts'
import { NotificationBudget } from './notification-budget.ts'
import { Sleeper } from './sleepers.ts'
import { Wakers } from './wakers.ts'
import { GroupSignal } from './work-signal.ts'

/** The work signals of a storage. */
export interface StorageSignals extends Readonly<Record<Axis, AxisSignals>> {
  /** Wakes all processors. */
  raiseAll(): void
  /** See `ListenerOptions.onWork`. */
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
 * A sender's payload is `axis`, `axis:group` or `axis:group:sequence`. An announcement is `axis:group:…` after its prefix.
 * Announcements and the budget concern other processes, so they use real time.
 */
export function createStorageSignals({
  database,
  names,
  clock,
  listener,
  notify,
}: SignalParts): StorageSignals {
  const id = randomUUID()
  const idleClock = pollingClock(clock)
  const budget = new NotificationBudget(systemClock)
  const shared = { id, listener, budget, clock: systemClock }
  const signalsOf = (axis: Axis): AxisSignals =>
    new AxisSignals(
      (group) =>
        new GroupSignal({
          ...shared,
          wakers: new Wakers(clock, idleClock),
          sleeper: new Sleeper({ database, names, axis, id, group, monotonic: () => clock.monotonic() }),
          notifyGroup: () => notify(`${axis}:${group}`),
          broadcast: (fields) => notify(announcementPrefix + [axis, group, ...fields].join(':')),
        }),
    )
  const signals: StorageSignals = {
    inbox: signalsOf('inbox'),
    outbox: signalsOf('outbox'),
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
      else if (isAnnouncement) signals[axis].find(group)?.hear(fields)
      else {
        budget.notified()
        signals[axis].find(group)?.appended(/^\d{1,18}$/.exec(fields[0] ?? '')?.[0])
      }
    },
  }
  return signals
}
