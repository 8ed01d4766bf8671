import type { FamilyMember, FamilyStore, StepOutline } from '@litebus/core/adapter'
import { cancelledByOperator } from '@litebus/core/internal'
import { isHeld, joinsOf } from '../admin/selection-sql.ts'
import type { Run } from '../database/database.ts'
import { stepFields } from '../jobs/step-store.ts'
import { literal, type Names } from '../schema/names.ts'
import type { Write } from './actions.ts'
import { changedRows } from './change-messages.ts'

const state = `case when ${isHeld} then 'leased' when q.due_at > now() then 'delayed' when q.seq is not null then 'due'
  when x.code = ${literal(cancelledByOperator.code)} then 'setAside' when x.seq is not null then 'failed'
  when d.is_cancelled then 'cancelled' else 'succeeded' end`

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
          await run(`update ${step} set ended_at = null where id = $1::uuid and has_failures`, [id])
      }),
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

async function readMembers(
  run: Run,
  { inbox, step }: Names,
  ids: readonly string[],
): Promise<FamilyMember[]> {
  const rows = await run(
    `select case when m.has_steps then m.id::text end, json_strip_nulls(json_build_object('id', m.id, 'sourceId', m.source_id,
      'contractName', m.contract_name, 'tenantId', nullif(m.tenant, ''), 'orderingKey', m.ordering_key, 'correlationId', m.correlation_id,
      'state', ${state}, 'movedTo', d.moved_to, 'isErased', (m.body_digest = '') is true))::text
    from ${joinsOf(inbox)} where m.id = any ($1::uuid[]) order by m.seq`,
    [ids],
  )
  const withSteps = rows.flatMap(([id]) => id ?? [])
  const found =
    withSteps.length === 0
      ? []
      : await run(
          `select id::text, json_strip_nulls(json_build_object(${stepFields}, 'hasValue', value is not null))::text
          from ${step} where id = any ($1::uuid[]) and kind <> 'signal' order by position`,
          [withSteps],
        )
  const steps = Map.groupBy(found, ([id]) => id)
  return rows.map(([id, json]) => ({
    ...(JSON.parse(String(json)) as FamilyMember),
    steps: (steps.get(id) ?? []).map(([, one]) => JSON.parse(String(one)) as StepOutline),
  }))
}
