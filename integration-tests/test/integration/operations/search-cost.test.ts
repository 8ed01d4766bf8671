import { afterAll, expect, it } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineContract, silentLogger as logger } from '@litebus/core'
import { createOperations } from '@litebus/operations'
import { postgresStorage } from '@litebus/storage-postgres'
import pg from 'pg'
import { postgres } from '../../../support/services/index.ts'

const tenants = 2000
const database = await (await postgres()).migratedDatabase()
// With one connection, the session that reads the statistics is the one that has to report them.
const pool = new pg.Pool({ connectionString: database.url, max: 1, idleTimeoutMillis: 0 })
afterAll(async () => {
  await pool.end()
  await database[Symbol.asyncDispose]()
})
const ship = defineContract<number>({ name: 'ship', version: 1 })
const storage = postgresStorage({ pool, listen: false, logger })
const bus = createBus({ storage, sends: [ship], logger })
const byOrderingKey = await bus.send(ship, 1, { tenantId: 'user-7', orderingKey: 'order-7' })
const byKey = await bus.send(ship, 2, { tenantId: 'user-7', idempotency: { key: 'order-7' } })
const onlyByKey = await bus.send(ship, 3, { tenantId: 'user-8', idempotency: { key: 'order-8' } })
for (const side of ['inbox', 'outbox'])
  await pool.query(`insert into litebus.${side}_message (seq, created_at, contract_version, id, tenant, contract_name, idempotency_key, body)
    select 1000 + n, now(), 1, gen_random_uuid(), 'user-' || n, 'ship', 'request', '1' from generate_series(1, ${String(tenants)}) n; analyze`)

async function lookups(): Promise<number> {
  await pool.query('select pg_stat_force_next_flush()')
  const { rows } = await pool.query<{ sum: string }>('select sum(idx_scan) from pg_stat_user_indexes')
  return Number(rows[0]?.sum)
}
const idsOf = async (text: string) =>
  (await createOperations({ storage }).find(text)).items.map(({ id }) => id).toSorted()

it.each([
  ['an ordering key, and the idempotency key of that tenant', 'order-7', [byOrderingKey.id, byKey.id]],
  ['an id', byKey.id, [byKey.id]],
])('finds %s without a lookup for each tenant', async (_, text, ids) => {
  const before = await lookups()
  expect(await idsOf(text)).toEqual(ids.toSorted())
  expect((await lookups()) - before).toBeLessThan(tenants / 10)
})

it('looks for an idempotency key in all tenants if nothing else matches', async () => {
  const before = await lookups()
  expect(await idsOf('order-8')).toEqual([onlyByKey.id])
  expect((await lookups()) - before).toBeGreaterThan(tenants)
})
