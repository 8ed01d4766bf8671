import type { ControlChange, ControlLog, DesiredProcessorState } from '@litebus/core/adapter'
import { completeControlLog, controlRetentionMs } from '@litebus/core/internal'
import { milliseconds } from '../admin/query.ts'
import type { Database, Row } from '../database/database.ts'
import { olderThan } from '../database/older-than.ts'
import type { Names } from '../schema/names.ts'

const columns = `c.id::text, ${milliseconds('c.at')}, c.group_name, c.state, c.actor, c.reason`

/** Creates the log of pauses and resumes. `migrated` rejects while the schema is not up to date. */
export function createControlLog(
  database: Database,
  { control }: Names,
  migrated: () => Promise<void>,
): ControlLog {
  return completeControlLog({
    async record({ group = '', state, actor, reason }) {
      await migrated()
      // The last id decides the state, so ids must follow commit order, also after a move to another server.
      await database.transaction('record a pause or resume', async (run) => {
        await run('select pg_advisory_xact_lock(hashtextextended($1::text, 0))::text', [control])
        await run(
          `with replaced as (delete from ${control} c where c.group_name = $1::text and ${olderThan('c.at', '$5')})
          insert into ${control} (id, group_name, state, actor, reason)
          select coalesce(max(id), 0) + 1, $1::text, $2::text, $3::text, $4::text from ${control}`,
          [group, state, actor, reason, controlRetentionMs],
        )
      })
    },
    async pauses() {
      await migrated()
      // Every processor polls this, so it steps through the index from group to group instead of reading the history.
      const last = (condition: string): string =>
        `(select * from ${control} l where ${condition} order by l.group_name desc, l.id desc limit 1)`
      const rows = await database.read(
        'read the pauses',
        `with recursive c as (${last('true')} union all select n.* from c, lateral ${last('l.group_name < c.group_name')} n)
        select ${columns} from c where c.state <> 'running' order by c.id`,
        [],
      )
      return rows.map(changeOf)
    },
    async history({ limit, after }) {
      await migrated()
      const rows = await database.read(
        'read the pauses',
        `select ${columns} from ${control} c where $1::bigint is null or c.id < $1::bigint
        order by c.id desc limit $2::integer`,
        [after?.[0] ?? null, limit],
      )
      return rows.map((row) => ({ item: changeOf(row), position: [String(row[0])] }))
    },
  })
}

function changeOf([, at, group, state, actor, reason]: Row): ControlChange {
  return {
    ...(group === '' ? {} : { group: String(group) }),
    state: state as DesiredProcessorState,
    actor: String(actor),
    reason: String(reason),
    at: new Date(Number(at)),
  }
}
