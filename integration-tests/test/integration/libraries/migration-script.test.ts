import { mkdir, mkdtempDisposable, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { runInNewContext } from 'node:vm'
import { afterAll, afterEach, expect, it } from '@jest/globals'
import { postgresStorage } from '@litebus/storage-postgres'
import { drizzle } from 'drizzle-orm/node-postgres'
import { migrate } from 'drizzle-orm/node-postgres/migrator'
import createKnex from 'knex'
import pg from 'pg'
import { postgres } from '../../../support/services/index.ts'

const { url } = await (await postgres()).createDatabase()
const pool = new pg.Pool({ connectionString: url })
const { schema } = postgresStorage({ pool, listen: false })
const script = schema.installationSql()
afterEach(async () => {
  await pool.query('drop schema if exists litebus cascade')
})
afterAll(() => pool.end())

const tools: Record<string, () => Promise<unknown>> = {
  'a prepared statement': () => pool.query({ name: 'installation', text: script }),
  'a template literal': () => pool.query(runInNewContext(`\`${script}\``) as string),
  'an indented file with CRLF': () => pool.query(script.replaceAll('\n', '\r\n    ')),
  async 'knex.raw'() {
    const knex = createKnex({ client: 'pg', connection: url })
    await knex.transaction((transaction) => transaction.raw(script)).finally(() => knex.destroy())
  },
  async "Drizzle's migrator"() {
    await using folder = await mkdtempDisposable(join(tmpdir(), 'litebus-drizzle-'))
    await mkdir(join(folder.path, 'meta'))
    await writeFile(
      join(folder.path, 'meta/_journal.json'),
      JSON.stringify({ entries: [{ when: 1, tag: 'bus', breakpoints: true }] }),
    )
    await writeFile(join(folder.path, 'bus.sql'), script)
    await migrate(drizzle(pool), { migrationsFolder: folder.path })
    await pool.query('drop schema drizzle cascade')
  },
}

it.each(Object.entries(tools))(
  'installs through %s, and keeps the rows if it is applied again',
  async (_, apply) => {
    await apply()
    await pool.query(`select litebus.enqueue('a', '{}')`)
    await apply()
    expect(await schema.validate()).toEqual({ valid: true, faults: [] })
    expect((await pool.query('select from litebus.inbox_queue')).rowCount).toBe(1)
  },
)

it('has no character that these tools interpret, and defines each function once', async () => {
  expect(script).not.toMatch(/[?\\`]|\$\{/u)
  await Promise.all([pool.query(script), pool.query(script), schema.migrate()])
  const { rows } = await pool.query(`select from pg_proc where pronamespace = 'litebus'::regnamespace`)
  expect(script.match(/create or replace function/gu)).toHaveLength(rows.length)
})

it.each([
  ['body', 'return chr(63)', "return '$1'"],
  ['settings', 'set jit = off', ''],
  ['rights', 'security definer', ''],
])('is found invalid if a tool has altered the %s of a function', async (_, text, replacement) => {
  await pool.query(script.replace(text, () => replacement))
  expect((await schema.validate()).faults).toEqual([
    expect.stringContaining('expected the definition of this package'),
  ])
})

it('leaves a later version alone, and refuses an earlier one', async () => {
  await pool.query(
    `${script} insert into litebus.migration (version, name) values (99, ''); drop function litebus.enqueue; ${script}`,
  )
  expect((await pool.query(`select from pg_proc where proname = 'enqueue'`)).rows).toEqual([])
  await pool.query('delete from litebus.migration where version > 4')
  await expect(pool.query(script)).rejects.toThrow('found 4: print the script for this database')
})
