import type { FamilyStore } from '@litebus/core/adapter'
import { changedRows } from '../admin/change-messages.ts'
import { isAborted } from '../schema/current/step-rows.ts'
import type { Names } from '../sql/names.ts'
import type { Run } from '../sql/statement.ts'
import type { Write } from './actions.ts'
import { readMembers } from './family-members.ts'
import { rewind } from './rewind.ts'

/** Creates the families of the inbox. */
export function createFamilies(read: Run, write: Write, names: Names): FamilyStore {
  const { inbox, step } = names
  const withChildren = (ids: string): string =>
    `from ${step} s where s.children is not null and s.children && ${ids}`
  return {
    read: (ids) => readMembers(read, names, ids),
    parentsOf: async (ids) =>
      (await read(`select distinct s.id::text ${withChildren('$1::uuid[]')}`, [ids])).map(String),
    async select(change, limit) {
      const { rows, values, bind } = changedRows(inbox, change)
      const sourceId = `substring(m.source_id from '^[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}$')::uuid`
      const found = await read(
        `select m.id::text ${rows} and (m.has_steps
          or m.causation_id is not null and exists (select ${withChildren(`array[m.id, ${sourceId}]`)}))
        limit ${bind(limit, 'integer')}`,
        values,
      )
      return found.map(String)
    },
    reopenChildren: (id) =>
      write(async (run) => {
        const woken = await run(
          `update ${inbox.queue} q set due_at = clock_timestamp(), queued_at = clock_timestamp()
          where q.seq = (select m.seq from ${inbox.message} m where m.id = $1::uuid) and q.generation is null returning null`,
          [id],
        )
        if (woken.length > 0)
          await run(
            `update ${step} set ended_at = null where id = $1::uuid and has_failures and not ${isAborted()}`,
            [id],
          )
      }),
    rewind: (...given) => write((run) => rewind(run, names, ...given)),
    replaceValue: (id, name, former, value) =>
      write(async (run) => {
        const [[isLeased] = []] = await run(
          `select (q.generation is not null)::text from ${inbox.queue} q
          where q.seq = (select m.seq from ${inbox.message} m where m.id = $1::uuid) for update`,
          [id],
        )
        if (isLeased === 'true') return false
        const changed = await run(
          `update ${step} set value = $4::text where id = $1::uuid and name = $2::text and value = $3::text returning null`,
          [id, name, former, value ?? null],
        )
        return changed.length > 0
      }),
  }
}
