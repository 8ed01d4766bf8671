import type { JobKeyStore, KeyRole, SequencedRow } from '@litebus/core/adapter'
import { cancelledByOperator } from '@litebus/core/internal'
import type { Database } from '../database/database.ts'
import { withPlannerSettings } from '../database/planner-settings.ts'
import { groupOf } from '../schema/current/message-columns.ts'
import { contractPrefix, isOfKind, orderInKind } from '../schema/current/queue-kinds.ts'
import { literal, type Names } from '../sql/names.ts'
import { plainArray, textArray, type Row, type Run } from '../sql/statement.ts'
import { storedGroup } from '../sql/stored-message.ts'

interface KeyStoreParts {
  readonly database: Database
  readonly installation: Names
  /** Rejects while the schema is not migrated. */
  readonly ready: () => Promise<void>
}

const doing = 'look up the keys of jobs'
const writing = 'store the keys of jobs'

const sequenced = ([id, sequence]: Row): SequencedRow => ({ id: String(id), sequence: Number(sequence) })

/** A subquery for the messages of the jobs that have their payload, and the key whose name is in a parameter. */
export function jobsWithKey({ inbox, jobKey }: Names, name: string): string {
  return `(select k.* from ${jobKey} e,
      lateral (select k.id, k.seq, k.tenant, k.contract_name from ${inbox.message} k where k.id = e.id offset 0) k
    where e.name = ${name}::uuid and e.role = 'job'
      and not exists (select from ${inbox.done} d where d.seq = k.seq and d.payload_deleted offset 0) offset 0)`
}

/**
 * Builds the index of business keys. Its tables grow faster than their statistics, so each statement looks rows up one by one, with
 * `lateral` and `offset 0`, in an order that only the intended index has.
 */
export function createJobKeyStore({
  database,
  installation: { inbox: axis, jobKey },
  ready,
}: KeyStoreParts): JobKeyStore {
  const { message, queue, dead, done } = axis
  const byIndex = withPlannerSettings(database, doing, { enable_seqscan: 'off', enable_bitmapscan: 'off' })
  const read: Run = async (text, values) => {
    await ready()
    return byIndex(text, values)
  }
  const readPlainly: Run = async (text, values) => {
    await ready()
    return database.read(doing, text, values)
  }
  const messageOf = (column: 'id' | 'seq', value: string): string =>
    `lateral (select m.id, m.seq, m.contract_name, m.group_name, m.metadata from ${message} m where m.${column} = ${value} offset 0) m`
  const seqOf = (id: string): string => `(select m.seq from ${message} m where m.id = ${id})`
  const has = (table: string, condition = 'true'): string =>
    `exists (select from ${table} r where r.seq = m.seq and (${condition}) is true offset 0)`
  const isUnindexed = `not exists (select from ${jobKey} e where e.id = m.id offset 0)`
  /** The last sequence at an earlier call, and the transactions that had drawn a sequence by then. */
  let awaited: { readonly sequence: number; readonly writers: readonly string[] } | undefined

  return {
    async listUnindexed(kinds, after, limit) {
      const rows = await read(
        `with wanted as (select * from unnest($1::text::text[], $2::text::text[]) w (group_name, contract_name))
        select id::text, seq::text from (
          select f.id, f.seq from wanted w,
            lateral (values (w.group_name, ${contractPrefix('w.contract_name')}), (w.group_name, '')) k (group_name, contract),
            lateral (select m.id, m.seq from ${queue} q, ${messageOf('seq', 'q.seq')}
              where ${isOfKind} and ${orderInKind} > $3::bigint and m.contract_name = w.contract_name and ${isUnindexed}
              order by ${orderInKind} limit $4::integer) f
          union all (select m.id, m.seq from ${dead} x, ${messageOf('seq', 'x.seq')}
            where x.seq > $3::bigint and (${groupOf('m')}, m.contract_name) in (table wanted) and ${isUnindexed}
            order by x.seq limit $4::integer)
        ) found order by found.seq limit $4::integer`,
        [
          textArray(kinds.map(({ group }) => storedGroup(group))),
          textArray(kinds.map(({ contractName }) => contractName)),
          after,
          limit,
        ],
      )
      return rows.map(sequenced)
    },
    // A transaction keeps its lock on the sequence until it ends. A prepared one has no process, and may have had any name before.
    async settledSequence(_, after) {
      const earlier = awaited
      const [[last, holders] = []] = await readPlainly(
        `select (select max(seq) from ${message})::text,
          (select string_agg(case when l.pid is null then 'prepared' else l.virtualtransaction end, ' ')
          from pg_catalog.pg_locks l join pg_catalog.pg_database b on b.oid = l.database
          where b.datname = current_database() and l.relation = $1::text::regclass and l.mode = 'RowExclusiveLock')`,
        [axis.sequence],
      )
      const now = { sequence: Number(last ?? 0), writers: holders?.split(' ') ?? [] }
      const isWaiting = now.writers.some(
        (one) => one === 'prepared' || earlier?.writers.includes(one) === true,
      )
      if (!isWaiting) awaited = now
      const settled = now.writers.length === 0 ? now : isWaiting ? undefined : earlier
      return Math.min(now.sequence, Math.max(after, settled?.sequence ?? 0))
    },
    async read(ids) {
      const rows = await readPlainly(
        `select m.id::text, m.seq::text, e.role, e.cancelled_by::text from ${message} m left join lateral (
          select e.role, e.cancelled_by from ${jobKey} e where e.id = m.id order by e.cancelled_by limit 1) e on true
        where m.id = any ($1::text::uuid[])`,
        [plainArray(ids)],
      )
      return rows.map((row) => ({
        ...sequenced(row),
        isIndexed: row[2] != null,
        cancelledBy: row[3] ?? undefined,
      }))
    },
    async add(entries) {
      // Two processes that add the same entries in the same order cannot deadlock.
      await database.run(
        writing,
        `insert into ${jobKey} (id, name, scope, origin, position, cancelled_by, role)
        select * from json_to_recordset($1::text::json)
          e (id uuid, name uuid, scope uuid, origin uuid, position bigint, "cancelledBy" uuid, role text)
        order by e.id, e.role, e.name on conflict do nothing`,
        [JSON.stringify(entries)],
      )
    },
    async listJobs({ name, scope, position }, after, limit) {
      const rows = await read(
        `select j.id::text, j.position::text from ${jobKey} j, lateral (select ${seqOf('j.id')} as seq offset 0) m
        where j.name = $1::uuid and j.role = 'job' and j.scope = $2::uuid and j.position > $3::bigint and j.position < $4::bigint
          and m.seq is not null and not ${has(done, 'r.moved_to is null or r.rerun_id is not null')}
        order by j.position limit $5::integer`,
        [name, scope, after, position, limit],
      )
      return rows.map(([id, place]) => ({ id: String(id), position: Number(place) }))
    },
    async listEvents(jobIds, upTo) {
      const rows = await read(
        `select j.id::text, e.id::text, e.role, e.position::text from unnest($1::text::uuid[]) w (id),
          lateral (select * from ${jobKey} j where j.id = w.id offset 0) j, (values ('cancel'), ('signal')) o (role),
          lateral (select e.id, e.role, e.position from ${jobKey} e where e.name = j.name and e.role = o.role and e.scope = j.scope
            and e.position > j.position and e.position <= $2::bigint and e.origin <> j.origin order by e.position offset 0) e,
          lateral (select ${seqOf('e.id')} as seq offset 0) m
        where ${has(queue, 'r.attempts > 0 or r.was_released or coalesce(r.due_at, now()) <= now()')}
          or ${has(dead, `r.code <> ${literal(cancelledByOperator.code)}`)}`,
        [plainArray(jobIds), upTo],
      )
      return rows.map(([jobId, eventId, role, position]) => ({
        ...{ jobId: String(jobId), eventId: String(eventId) },
        ...{ role: role as KeyRole, position: Number(position) },
      }))
    },
    async markCancelled(jobIds, eventId) {
      // The primary key gives concurrent calls the same order of locks.
      await byIndex(
        `update ${jobKey} set cancelled_by = $2::uuid where id = any ($1::text::uuid[]) and cancelled_by is null`,
        [plainArray(jobIds), eventId],
      )
    },
    async remove(id) {
      await database.run(writing, `delete from ${jobKey} where id = $1::uuid`, [id])
    },
    async prune(after, limit) {
      const rows = await read(
        `select e.id::text, (m.seq is not null and not ${has(done, 'r.payload_deleted')})::text
        from (select id from ${jobKey} where id >= coalesce($1::uuid, '00000000-0000-0000-0000-000000000000') and id is distinct from $1::uuid
          order by id limit $2::integer) e, lateral (select ${seqOf('e.id')} as seq offset 0) m order by e.id`,
        [after ?? null, limit],
      )
      const gone = rows.flatMap(([id, isKept]) => (isKept === 'true' ? [] : String(id)))
      if (gone.length > 0)
        await database.run(writing, `delete from ${jobKey} where id = any ($1::text::uuid[])`, [
          plainArray(gone),
        ])
      return rows.length < limit ? undefined : String(rows.at(-1)?.[0])
    },
  }
}
