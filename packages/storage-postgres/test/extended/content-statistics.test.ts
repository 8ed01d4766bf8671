import { expect, it } from '@jest/globals'
import pg from 'pg'
import { postgresStorage } from '../../src/index.ts'
import { migrateToRelease } from '../../../../integration-tests/support/compatibility/released-schema.ts'
import { databaseUrl, freshSchema } from '../postgres-fixture.ts'

it.each(['superuser', 'nosuperuser'])(
  'an upgrade by a %s removes the samples of content, or doctor says how',
  async (rights) => {
    await using scope = new AsyncDisposableStack()
    const schema = freshSchema()
    const poolOf = (role: string) =>
      scope.adopt(
        new pg.Pool({ connectionString: databaseUrl(), options: `-c role=${role} -c search_path=${schema}` }),
        (pool) => pool.end(),
      )
    const root = poolOf('none')
    await root.query(`create role ${schema} ${rights}; create schema authorization ${schema}`)
    scope.defer(async () => {
      await root.query(`drop owned by ${schema} cascade; drop role ${schema}`)
    })
    const pool = poolOf(schema)
    await migrateToRelease(4, { pool, schema })
    const analyze = 'analyze inbox_message, inbox_done, timer'
    await pool.query(`insert into inbox_message (seq, created_at, contract_version, id, tenant, contract_name, metadata, trace, body)
      select n, now(), 1, gen_random_uuid(), '', 'a', 'secret', 'secret', 'secret' from generate_series(1, 3) n;
    insert into inbox_done (seq, ended_at, result) select seq, now(), 'secret' from inbox_message;
    insert into timer (due_at, tenant, contract_name, key, message, body) select now(), '', 'a', seq, 'secret', 'secret' from inbox_message;
    alter table inbox_message alter body set storage external;
    create view traces as select trace from inbox_message; ${analyze}`)
    await root.query(`create publication ${schema} for table inbox_done, inbox_message (seq, trace), timer (key, message) with (publish = 'insert');
      alter publication ${schema} owner to ${schema}`)
    const sampled = async () =>
      (
        await pool.query<{ name: string }>(
          `select attname as name from pg_stats where schemaname = $1 and most_common_vals::text ~ 'secret|736563726574'`,
          [schema],
        )
      ).rows.map(({ name }) => name)
    const layout = async () =>
      (
        await pool.query<object>(
          `select pg_relation_filenode(attrelid), attstorage from pg_attribute where attrelid = 'inbox_message'::regclass and attname = 'body'`,
        )
      ).rows
    const before = await layout()
    expect(await sampled()).toHaveLength(6)

    const storage = scope.use(postgresStorage({ pool, schema, listen: false }))
    await storage.schema.migrate()
    expect(await storage.schema.validate()).toEqual({ valid: true, faults: [] })
    expect(await layout()).toEqual(before)
    const left = await sampled()
    expect(left.filter((name) => name !== 'trace' && name !== 'message')).toEqual([])
    expect(await storage.operations.work.sampledColumns?.()).toHaveLength(left.length)
    for (const { problem, remedy } of (await storage.operations.diagnose?.([])) ?? [])
      if (problem.includes('samples')) await root.query(String(remedy.split('\n')[1]))
    await pool.query(analyze)
    expect(await sampled()).toEqual([])
  },
)
