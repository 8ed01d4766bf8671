import { afterAll, expect, it } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { createConsole } from '@litebus/console'
import { defineContract, silentLogger as logger } from '@litebus/core'
import { createOperations } from '@litebus/operations'
import { postgresStorage } from '@litebus/storage-postgres'
import pg from 'pg'
import { litebus } from '../../../../packages/cli/test/run-litebus.ts'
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
const ofOtherTenant = await bus.send(ship, 4, { tenantId: 'user-9', idempotency: { key: 'order-7' } })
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

it('says that it has left out tenants, and searches them on request', async () => {
  const operations = createOperations({ storage })
  expect((await operations.find('order-7')).isNarrowed).toBe(true)
  const all = await operations.find('order-7', { allTenants: true })
  expect(all).toEqual({
    items: [ofOtherTenant, byKey, byOrderingKey].map(({ id }) => expect.objectContaining({ id })),
  })
  expect(await operations.find('order-8')).not.toHaveProperty('isNarrowed')
  expect(await operations.find('order-7', { by: ['orderingKey'] })).not.toHaveProperty('isNarrowed')
})

it('says nothing of tenants if no other one has an idempotency key', async () => {
  await using own = await (await postgres()).migratedDatabase()
  await using single = postgresStorage({ connection: own.url, logger })
  const sender = createBus({ storage: single, sends: [ship], logger })
  await sender.send(ship, 1, { tenantId: 'user-7', orderingKey: 'order-7', idempotency: { key: 'a' } })
  await sender.send(ship, 2, { idempotency: { key: 'b' } })
  await sender.send(ship, 3, { tenantId: 'user-8' })
  expect(await createOperations({ storage: single }).find('order-7')).toEqual({ items: [expect.anything()] })
})

it.each(['find', 'trace'])('litebus %s advises --all-tenants, which finds the key', async (command) => {
  const words = [command, 'order-7', '--database', database.url]
  for (const format of [[], ['--json']]) {
    const narrowed = await litebus([...words, ...format])
    expect(narrowed).toMatchObject({ code: 0, err: expect.stringContaining('add --all-tenants') })
    expect(narrowed.out).not.toContain(ofOtherTenant.id)
  }
  const all = await litebus([...words, '--all-tenants'])
  expect(all.out).toContain(ofOtherTenant.id)
  expect(all.err).not.toContain('--all-tenants')
})

it('the console links to the search of all tenants', async () => {
  await using site = createConsole({
    storage,
    authorize: () => ({ actor: 'on-call', permissions: ['view'] }),
  })
  const open = async (query: string) =>
    (await site.fetch(new Request(`http://localhost/admin/litebus/${query}`))).text()
  const narrowed = await open('?page=search&q=order-7')
  expect(narrowed).not.toContain(ofOtherTenant.id)
  const links = [...narrowed.matchAll(/href="([^"]+)">Search all tenants/gu)].map(([, href = '']) => href)
  expect(links).toHaveLength(1)
  const all = await open(links.join().replaceAll('&amp;', '&'))
  expect(all).toContain(ofOtherTenant.id)
  expect(all).not.toContain('Search all tenants')
})
