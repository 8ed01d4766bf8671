import type pg from 'pg'

/** Copies the tables of a schema in one snapshot, and then its sequences, as `pg_dump` does. */
export async function backUp(client: pg.Client, schema: string): Promise<{ restore(): Promise<void> }> {
  const { rows: tables } = await client.query<{ name: string; copy: string }>(
    `select format('%I.%I', schemaname, tablename) as name, format('pg_temp.%I', 'copy_' || tablename) as copy
    from pg_tables where schemaname = $1`,
    [schema],
  )
  const saves = tables.map(({ name, copy }) => `create table ${copy} as table ${name};`)
  await client.query(`begin isolation level repeatable read; ${saves.join('')} commit`)
  const { rows: sequences } = await client.query(
    `select format('%I.%I', schemaname, sequencename) as name, coalesce(last_value, start_value) as value,
      last_value is not null as used from pg_sequences where schemaname = $1`,
    [schema],
  )
  return {
    async restore() {
      const loads = tables.map(
        ({ name, copy }) =>
          `delete from ${name}; insert into ${name} overriding system value table ${copy}; drop table ${copy};`,
      )
      // `pg_restore` loads the rows before it creates the triggers.
      await client.query(`begin; set local session_replication_role = replica; ${loads.join('')} commit`)
      await client.query(
        'select setval(name, value, used) from json_to_recordset($1) s (name text, value bigint, used boolean)',
        [JSON.stringify(sequences)],
      )
    },
  }
}
