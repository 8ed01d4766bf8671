import type { TimerInbox } from '@litebus/core/adapter'
import type { Database } from '../database/database.ts'
import type { Names } from '../schema/names.ts'

/** Builds the members that timers add to the inbox. */
export function createTimerInbox(database: Database, names: Names): TimerInbox {
  return {
    async startTimers(ids) {
      const [row] = await database.run('start timers', `select ${names.fn('timer_start')}($1::uuid[])`, [ids])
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
