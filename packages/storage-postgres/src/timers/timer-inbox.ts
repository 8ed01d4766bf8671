import type { LeaseBatch, TimerInbox } from '@litebus/core/adapter'
import type { Database } from '../database/database.ts'
import type { Names } from '../sql/names.ts'
import { laneIdOf } from '../sql/stored-message.ts'

/** Builds the members that timers add to the inbox. */
export function createTimerInbox(database: Database, names: Names): TimerInbox {
  return {
    async startTimers(ids) {
      const [row] = await database.withLockTimeout(250, (waitMs) =>
        database.run('start timers', `select ${names.fn('timer_start')}($1::uuid[], $2::integer)`, [
          ids,
          waitMs,
        ]),
      )
      return row?.[0] == null ? undefined : (JSON.parse(row[0]) as string[])
    },
    async forgetTimerCalls(ids) {
      await database.run(
        'forget calls for timers',
        `delete from ${names.timerCall} where id = any ($1::uuid[])`,
        [ids],
      )
    },
  }
}

/**
 * Starts the timers of a batch that allow it, in one statement instead of one before each handler. A successor is left
 * out, so that triggers still join it. Any message that keeps its `timerId` is started by its processor.
 */
export async function startLeasedTimers({ envelopes }: LeaseBatch, inbox: TimerInbox): Promise<void> {
  const marked = envelopes.flatMap(({ message }) => (message.startsWithLease === true ? message : []))
  const lanes = Map.groupBy(marked, ({ tenantId, orderingKey = '' }) => laneIdOf(tenantId, orderingKey))
  const firsts = [...lanes.values()].flatMap(([first]) => (first?.timerId === undefined ? [] : first))
  if (firsts.length === 0) return
  const cancelled = await inbox
    .startTimers(firsts.map(({ timerId }) => String(timerId)))
    .catch(() => undefined)
  for (const message of firsts)
    if (cancelled?.includes(String(message.timerId)) === false) Reflect.deleteProperty(message, 'timerId')
}
