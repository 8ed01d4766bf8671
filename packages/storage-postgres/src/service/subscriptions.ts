import type {
  GroupSubscription,
  StreamNote,
  StreamNotes,
  SubscriptionSnapshot,
  SubscriptionStore,
} from '@litebus/core/adapter'
import type { Database } from '../database/database.ts'
import type { Names } from '../sql/names.ts'
import { textArray, type Run } from '../sql/statement.ts'
import { readWithin } from '../transaction/read-within.ts'

/** Builds the store of subscriptions. `ready` rejects while the database schema is not migrated. */
export function createSubscriptionStore(
  database: Database,
  { subscription: table, lineage: lineageTable, streamNote }: Names,
  ready: (run?: Run) => Promise<void>,
): SubscriptionStore {
  const given =
    'unnest($1::text[], $2::text[], $3::text[], $4::text[]) g (contract_name, group_name, moved_from, lineage)'
  const change = async (sql: string, rows: readonly GroupSubscription[]): Promise<void> => {
    await ready()
    await database.run('change subscriptions', sql, [
      textArray(rows.map(({ contract }) => contract)),
      textArray(rows.map(({ group }) => group)),
      textArray(rows.map(({ movedFrom }) => movedFrom ?? null)),
      textArray(rows.map(({ lineage }) => lineage ?? null)),
    ])
  }
  const doing = 'list subscriptions'
  const read = async (
    run: Run = (text, values) => database.poll(doing, text, values),
  ): Promise<SubscriptionSnapshot> => {
    await ready(run)
    const rows = await run(
      `select contract_name, group_name, (date_part('epoch', statement_timestamp() - added_at) * 1000)::text as age,
        moved_from, l.lineage
      from ${table} full join ${lineageTable} l using (contract_name, group_name)`,
      [],
    )
    const keyOf = ([contract, group]: (typeof rows)[number]) => ({
      contract: String(contract),
      group: String(group),
    })
    return {
      subscriptions: rows
        .filter((row) => row[2] != null)
        .map((row) => ({
          ...keyOf(row),
          movedFrom: row[3] ?? undefined,
          ageMs: Math.max(0, Number(row[2])),
        })),
      lineages: rows
        .filter((row) => row[4] != null)
        .map((row) => ({ ...keyOf(row), lineage: String(row[4]) })),
    }
  }
  return {
    streams: createStreamNotes(database, streamNote),
    list: async () => (await read()).subscriptions,
    read: (transaction) => readWithin(transaction, doing, read),
    // Both inserts sort their rows (`order by 1, 2`), so that instances that start together lock the rows in
    // the same order, and cannot deadlock.
    add: (rows) =>
      change(
        `with lineages as (
          insert into ${lineageTable} (contract_name, group_name, lineage)
          select distinct contract_name, group_name, g.lineage from ${given} where g.lineage is not null order by 1, 2
          on conflict (contract_name, group_name) do update set lineage = excluded.lineage)
        insert into ${table} (contract_name, group_name, moved_from)
        select distinct contract_name, group_name, moved_from from ${given} order by 1, 2
        on conflict (contract_name, group_name) do update set moved_from = excluded.moved_from`,
        rows,
      ),
    remove: (rows) =>
      change(
        `delete from ${table} where (contract_name, group_name) in (select g.contract_name, g.group_name from ${given})`,
        rows,
      ),
  }
}

/**
 * Builds the store of stream notes. A note is a named integer that the service records about a stream or queue,
 * such as a stream's number of subscribers.
 */
function createStreamNotes(database: Database, table: string): StreamNotes {
  const write = async ({ stream, fact, value, by }: StreamNote, newValue: string): Promise<void> => {
    await database.run(
      'write a note on a stream',
      `insert into ${table} as n (stream, fact, value, actor, reason) values ($1, $2, $3::bigint, $4, $5)
      on conflict (stream, fact) do update set value = ${newValue}, noted_at = excluded.noted_at, actor = $4, reason = $5`,
      [stream, fact, value, by?.actor ?? null, by?.reason ?? null],
    )
  }
  return {
    async list() {
      const rows = await database.read(
        'list the notes on streams',
        `select stream, fact, value::text, (date_part('epoch', clock_timestamp() - noted_at) * 1000)::text as age, actor, reason from ${table}`,
        [],
      )
      return rows.map(([stream, fact, value, age, actor, reason]) => ({
        stream: String(stream),
        fact: String(fact),
        value: Number(value),
        ageMs: Math.max(0, Number(age)),
        ...(actor != null && { by: { actor, reason: String(reason) } }),
      }))
    },
    set: (note) => write(note, 'excluded.value'),
    add: (note) => write(note, 'n.value + excluded.value'),
  }
}
