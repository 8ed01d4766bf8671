import { randomBytes } from 'node:crypto'
import { expect, it } from '@jest/globals'
import { postgresTransport } from '@litebus/transport-postgres'
import pg from 'pg'
import { expectedVersion, migrations } from '../../../../packages/storage-postgres/src/schema/migrations.ts'
import { migrateToRelease } from '../../../support/compatibility/released-schema.ts'
import { readPage } from '../../../support/readmes/pages.ts'
import { until } from '../../../support/services/index.ts'
import { openServices, placed } from '../../../support/transports/postgres-services.ts'

it('has no migration that the previous release refuses, since no service can make the others upgrade', () => {
  expect(
    migrations.filter(
      ({ version, isAdditive, oldest = version }) => version > 4 && isAdditive !== true && oldest === version,
    ),
  ).toEqual([])
})

it('serves different roles and releases: a member of the owner upgrades it, and earlier releases continue', async () => {
  await using services = await openServices()
  const { pool, url, handled } = services
  const prefix = `r${randomBytes(4).toString('hex')}_`
  const withNames = (sql: string): string =>
    sql
      .replaceAll(/\b(?:litebus_transport|litebus_admin|orders|billing)\b/gu, `${prefix}$&`)
      .replace('database shared', `database ${new URL(url).pathname.slice(1)}`)
      .replaceAll('litebus_billing', '"litebus-transport"')
      .replaceAll('…', 'secret')
  const runGrantsOf = (page: string) =>
    pool.query(withNames(/```sql\n(create role[^`]*)/u.exec(readPage(page))?.[1] ?? ''))
  const urlOf = (role: string): string =>
    Object.assign(new URL(url), { username: prefix + role, password: 'secret' }).href
  const as = (role: string) => ({ transport: postgresTransport({ connection: urlOf(role) }) })
  services.defer(async () => {
    const { rows } = await pool.query<{ rolname: string }>(
      'select rolname from pg_roles where rolname ^@ $1',
      [prefix],
    )
    const roles = rows.map(({ rolname }) => rolname).join()
    await pool.query(`drop owned by ${roles} cascade; drop role ${roles}`)
  })
  await pool.query(withNames("create role orders login password '…'; create role billing login password '…'"))
  await expect(services.orders(as('orders'))).rejects.toThrow('litebus transport migrate')

  await runGrantsOf('docs/brokers/postgresql.md')
  const asOwner = new pg.Pool({ connectionString: url, options: `-c role=${prefix}litebus_transport` })
  await migrateToRelease('previous', {
    pool: asOwner,
    schema: 'litebus-transport',
    tablePrefix: 'transport_',
  })
  await runGrantsOf('docs/operations/postgresql.md')
  await expect(services.orders({ ...as('orders'), topology: 'verify' })).rejects.toThrow(
    'found an earlier one',
  )
  const orders = await services.orders(as('orders'))
  const billing = await services.billing(as('billing'))
  expect(
    (await services.cli(`transport migrate --transport-database ${urlOf('litebus_transport')}`)).out,
  ).toContain('already')

  await pool.query(`set local search_path = "litebus-transport"; alter table transport_outbox_queue add later integer;
    insert into transport_migration (version, name, oldest)
    select version + 1, 'of a later release', oldest from transport_migration where version = ${String(expectedVersion)}`)
  await orders.publish(placed, 1)
  await until(() => handled.length === 1)
  await billing.stop()
  await orders.publish(placed, 2)
  await services.billing(as('litebus_admin'))
  await until(() => handled.length === 2)
  expect(handled).toEqual([1, 2])
}, 180_000)
