import { randomUUID } from 'node:crypto'
import { afterAll, expect, it } from '@jest/globals'
import pg from 'pg'
import { postgresStorage } from '../../src/index.ts'
import { owningTenant, rowOwners } from '../../src/partition/row-owners.ts'
import { databaseUrl, migratedSchema as schema } from '../postgres-fixture.ts'

const pool = new pg.Pool({ connectionString: databaseUrl() })
afterAll(() => pool.end())

async function column(text: string): Promise<unknown[]> {
  return (await pool.query<unknown[]>({ text, rowMode: 'array' })).rows.flat()
}

it('declares an owner for exactly the tables of the schema', async () => {
  const tables = await column(`select tablename from pg_tables where schemaname = '${schema}'`)
  expect(Object.keys(rowOwners).sort()).toEqual(tables.sort())
})

it('gives rows to the tenant of their message, and to home if that is gone', async () => {
  await using storage = postgresStorage({ pool, schema, listen: false })
  const id = randomUUID()
  await storage.inbox.append([
    { id, tenantId: 'acme', contractName: 'job', contractVersion: 1, body: Buffer.of() },
  ])
  await pool.query(
    `insert into ${schema}.inbox_wake_up (group_name, id, is_forced) values ('', $1, false), ('', gen_random_uuid(), false)`,
    [id],
  )
  const tenants: Record<string, unknown[]> = {}
  for (const table of Object.keys(rowOwners))
    tenants[table] = await column(
      `select distinct ${owningTenant(table, (name) => `${schema}.${name}`)} from ${schema}.${table} m order by 1`,
    )
  expect(tenants).toMatchObject({
    inbox_message: ['acme'],
    inbox_queue: ['acme'],
    inbox_wake_up: ['', 'acme'],
    migration: [null],
  })
})
