import { expect, it } from '@jest/globals'
import { defineHandler, defineJob, postpone } from '@litebus/core'
import { uuidV7 } from '@litebus/core/internal'
import { createOperations } from '@litebus/operations'
import { defineSaga } from '@litebus/saga'
import { memoryBroker, memoryTransport } from '@litebus/transport-memory'
import {
  closed,
  manual,
  opened,
  openShop,
  partitionsAt,
  placed,
  storeAt,
  task,
} from '../../../support/operations/partitioned-shop.ts'
import { commandsOf } from '../../../support/operations/runbook.ts'
import { readPage } from '../../../support/readmes/pages.ts'
import { eventually, until } from '../../../support/services/index.ts'
import { pgDumpPath } from '../../../support/services/postgres/pg-dump-path.ts'

type Shop = Awaited<ReturnType<typeof openShop>>
type Bus = Awaited<ReturnType<Shop['start']>>

const PATH = await pgDumpPath()
const note = { actor: 'on-call', reason: 'test' }
const refusal = (text: string, code = 2) => ({ code, err: expect.stringContaining(text) })
const line = (pattern: RegExp): string => commandsOf(manual).find((one) => pattern.test(one)) ?? 'false'
const sql = (shop: Shop, url: string, TEXT: string) =>
  shop.run('psql "$URL" -c "$TEXT"', { PATH, URL: url, TEXT })

async function follow(shop: Shop, patterns: readonly RegExp[], env = {}): Promise<void> {
  for (const pattern of patterns) {
    const { code, out, err } = await shop.run(line(pattern), { PATH, ...env })
    expect(code === 0 ? code : out + err).toBe(0)
  }
}

async function split(shop: Shop) {
  const { count } = JSON.parse((await shop.run(`${line(/split.*dry/)} --json`)).out) as { count: number }
  return shop.run(`${line(/split.*reason/)} --confirm ${String(count)}`)
}

/** Runs a change, after each attempt that the guard must stop. Only the last may reach the audit. */
async function guarded(shop: Shop, command: string, count = 1): Promise<void> {
  const confirmed = `${command} --confirm ${String(count)}`
  const audit = async () => (await sql(shop, shop.urls.eu, 'table litebus_shop.action')).out
  const before = await audit()
  const own = `--application ${new URL(shop.urls.eu).username}`
  expect(await shop.run(command)).toMatchObject(refusal(`expected ${String(count)} to be typed`))
  expect(await shop.run(`${confirmed} ${own}`)).toMatchObject(refusal("found the application's role"))
  expect(await shop.run(confirmed, { LITEBUS_APPLICATION_USERS: '' })).toMatchObject(
    refusal('pass --application USER'),
  )
  expect(await shop.run(`${confirmed} ${own} --dry-run`)).toMatchObject(refusal('It would be refused', 0))
  expect(await audit()).toBe(before)
  expect(await shop.run(confirmed)).toMatchObject({ code: 0 })
  expect(await audit()).toContain('on-call')
}

/** Gives tenants a known id, a dead letter with a message behind it, a timer and a saga. The result finishes all that on another bus. */
async function beginWork(shop: Shop, first: Bus, tenants: readonly string[]) {
  const known = tenants.map((tenantId) => ({ tenantId, messageId: uuidV7() }))
  for (const { tenantId, messageId } of known) {
    await first.send(task, 'known', { tenantId, messageId })
    for (const text of ['bad', 'behind']) await first.send(task, text, { tenantId, orderingKey: 'k' })
    await first.schedule(task, 'timer', { tenantId, key: 't', afterMs: 3_600_000 })
    await first.send(opened, tenantId, { tenantId })
  }
  const count = tenants.length
  await eventually(
    async () => {
      expect(await first.storage.inbox.statusCounts()).toMatchObject({
        awaiting: count,
        leased: 0,
        parked: count,
      })
    },
    { expectation: 'the keys to be blocked' },
  )
  return async (bus: Bus): Promise<void> => {
    const operations = createOperations({ storage: bus.storage })
    shop.failing.clear()
    await shop.run(`litebus redrive --all --reason fixed --no-stages --confirm ${String(count)}`)
    for (const { tenantId, messageId } of known) {
      await bus.send(task, 'known', { tenantId, messageId })
      await bus.send(closed, '', { tenantId })
      await operations.act(
        { action: 'moveTimer', contract: 'task', key: 't', tenant: tenantId, to: new Date() },
        note,
      )
    }
    await eventually(
      async () => {
        expect([...(await operations.timers()).items, ...(await operations.messages()).items]).toEqual([])
      },
      { expectation: 'all work to finish' },
    )
    for (const tenant of tenants)
      expect(shop.handled.filter((one) => one.startsWith(tenant)).sort()).toEqual(
        ['bad', 'behind', 'closed', 'known', 'timer'].map((text) => `${tenant} ${text}`),
      )
  }
}

it('goes from one store to two in rolling deployments, and keeps the work of its tenants', async () => {
  await using shop = await openShop()
  const single = await shop.start({ storage: storeAt(shop.urls.eu) })
  const finish = await beginWork(shop, single, ['eu:1'])
  const one = await shop.start({ storage: partitionsAt({ eu: shop.urls.eu }) })
  await single.stop()
  await (await shop.start({ storage: storeAt(shop.urls.eu) })).stop()
  await follow(shop, [/migrate/], { US_OWNER_URL: shop.urls.us })
  const two = await shop.start()
  await one.send(task, 'meanwhile', { tenantId: 'eu:2' })
  await one.stop()
  await (await shop.start({ storage: partitionsAt({ eu: shop.urls.eu }) })).stop()
  await two.send(task, 'new', { tenantId: 'us:1' })
  await finish(two)
  expect(shop.handled).toEqual(expect.arrayContaining(['eu:2 meanwhile', 'us:1 new']))
  await follow(shop, [/doctor/, /status/, /messages/], { LITEBUS_APPLICATION_USERS: '' })
})

it('adds a partition with separate roles, and keeps working if steps are skipped', async () => {
  await using shop = await openShop()
  const { eu, us } = shop.urls
  const [owner = '', app = '', admin = ''] = ['owner', 'app', 'admin'].map(
    (name) => `${name}_${uuidV7().slice(-12)}`,
  )
  const as = (username: string, url: string) =>
    Object.assign(new URL(url), { username, password: 'test' }).href
  for (const role of [owner, app, admin]) {
    await sql(shop, eu, `create role ${role} login password 'test'`)
    shop.scope.defer(async () => {
      await sql(shop, us, `drop owned by ${role} cascade`)
      await sql(shop, eu, `drop owned by ${role}; drop role ${role}`)
    })
  }
  const grants = (/```sql\n(.*?)```/su.exec(readPage(manual))?.[1] ?? '')
    .replaceAll('shop_app', app)
    .replaceAll('litebus_admin', admin)
  await sql(shop, eu, `${grants} grant create on database ${new URL(us).pathname.slice(1)} to ${owner}`)
  const env = {
    EU_DATABASE_URL: as(admin, eu),
    US_DATABASE_URL: as(admin, us),
    US_OWNER_URL: as(owner, us),
    LITEBUS_APPLICATION_USERS: app,
  }
  const broker = memoryBroker()
  const start = (storage = storeAt(as(app, eu))) =>
    shop.start({ storage, transport: memoryTransport({ broker }), publishes: [placed] })
  const startNext = () => start(partitionsAt({ eu: as(app, eu), us: as(app, us) }))
  const patience = { timeoutMs: 60_000 }
  const receives = async (bus: Bus, tenantId: string) => {
    await until(async () => (await bus.health()).status === 'up', patience)
    await bus.publish(placed, 'event', { tenantId })
    await until(() => shop.handled.includes(`${tenantId} event`), patience)
  }

  await follow(shop, [/migrate/], env)
  const withoutGrants = await startNext()
  await receives(withoutGrants, 'eu:1')
  expect(await shop.run(line(/doctor/), env)).toMatchObject({ code: 3 })
  await withoutGrants.stop()

  const single = await start()
  await sql(shop, env.US_OWNER_URL, grants)
  await (await startNext()).stop()
  await receives(single, 'eu:2')
  expect(await single.storage.inbox.partition?.tenants({ limit: 9 })).toEqual(['eu:1', 'eu:2'])
  const next = await startNext()
  await single.stop()
  await follow(shop, [/doctor/], env)
  await receives(next, 'us:1')
})

it('splits a store, also after mistakes and interruptions, and loses or repeats nothing', async () => {
  await using shop = await openShop()
  const { eu, us } = shop.urls
  const single = await shop.start({ storage: storeAt(eu) })
  await single.send(task, 'no tenant')
  const finish = await beginWork(shop, single, ['eu:1', 'us:1', 'us:"2'])
  const dryRun = (env = {}) => shop.run(line(/split.*dry/), env)
  expect(await dryRun()).toMatchObject(refusal('expected a stopped service'))
  await single.stop()
  expect(await dryRun({ US_DATABASE_URL: eu })).toMatchObject(refusal('found the same database'))
  const empty = { US_DATABASE_URL: await shop.createDatabase() }
  await follow(shop, [/migrate/], { US_OWNER_URL: empty.US_DATABASE_URL })
  expect(await dryRun(empty)).toMatchObject(refusal('found 0 that differ'))
  await follow(shop, [/pg_dump.*eu/, /pg_restore.*eu/])

  await sql(shop, us, `alter table litebus_shop.partition add constraint interrupt check (false)`)
  expect(await split(shop)).toMatchObject(refusal('interrupt', 1))
  expect(await shop.run(line(/status/))).toMatchObject(refusal('a copy needs litebus partitions split', 3))
  await expect(shop.start({ storage: storeAt(eu) })).rejects.toThrow('partition eu')
  await sql(shop, us, 'alter table litebus_shop.partition drop constraint interrupt')
  await sql(shop, eu, `select litebus_shop.enqueue('late', '1', tenant_id => 'us:1')`)
  expect(await dryRun()).toMatchObject(refusal('that differ'))
  expect((await shop.run('litebus audit --partition eu')).out).toContain('split of partition us from eu')
  await shop.run('litebus purge --partition eu --tenant us:1 --all --reason late --confirm 1')
  expect(await split(shop)).toMatchObject(refusal('are split.', 0))
  expect(await split(shop)).toMatchObject(refusal('split already', 0))

  const bus = await shop.start()
  const operations = createOperations({ storage: bus.storage })
  expect((await operations.sagas()).items.map(({ partition }) => partition).sort()).toEqual([
    'eu',
    'us',
    'us',
  ])
  expect(await operations.counts('tenant', { state: 'succeeded' })).toContainEqual({ name: '', count: 1 })
  expect((await operations.pastFailures('inbox')).items).toEqual([])
  await finish(bus)
})

it('moves a tenant only once it is idle, and removes a partition only once it is empty', async () => {
  await using shop = await openShop()
  const single = await shop.start({ storage: storeAt(shop.urls.eu) })
  await single.schedule(task, 'timer', { tenantId: 'us:acme', key: 't', afterMs: 3_600_000 })
  await single.stop()
  await expect(shop.start()).rejects.toThrow('us:acme')
  expect(await shop.run(line(/forget/))).toMatchObject(refusal('expected no unfinished work'))
  await shop.run('litebus cancel-timer t --partition eu --reason moved --confirm 1')
  await guarded(shop, line(/forget/))
  const bus = await shop.start()
  await bus.send(task, 'moved', { tenantId: 'us:acme' })
  await bus.drain()
  expect(await shop.run(line(/remove/))).toMatchObject(refusal('expected a stopped service'))
  await bus.stop()
  expect(await shop.run(line(/remove/))).toMatchObject(refusal('found tenant us:acme'))
  await shop.run('litebus partitions forget us us:acme --reason gone --confirm 1')
  await guarded(shop, line(/remove/))
  await (await shop.start({ storage: storeAt(shop.urls.eu) })).send(task, 'alone')
})

it('finishes an interrupted split of a copy on which the service was started too early', async () => {
  await using shop = await openShop()
  const { eu, us } = shop.urls
  const single = await shop.start({ storage: storeAt(eu) })
  const finish = await beginWork(shop, single, ['eu:1', 'us:1'])
  await single.stop()
  await follow(shop, [/pg_dump.*eu/, /pg_restore.*eu/])
  await expect(shop.start()).rejects.toThrow('expected partitionOf to return')
  await sql(shop, us, 'alter table litebus_shop.partition add constraint interrupt check (false) not valid')
  expect(await split(shop)).toMatchObject(refusal('interrupt', 1))
  await expect(shop.start()).rejects.toThrow('expected the database of partition us')
  await sql(shop, us, 'alter table litebus_shop.partition drop constraint interrupt')
  expect(await split(shop)).toMatchObject(refusal('are split.', 0))
  await finish(await shop.start())
})

it('guards a split, and leaves the copy no traces of the other tenants or of the former server', async () => {
  await using shop = await openShop()
  const single = await shop.start({ storage: storeAt(shop.urls.eu) })
  await single.send(task, 'bad', { tenantId: 'eu:1' })
  await single.send(task, 'moves', { tenantId: 'us:1' })
  await single.drain()
  await single.stop()
  await shop.run('litebus dead-letters purge --database "$EU_DATABASE_URL" --all --reason gone --confirm 1')
  // The scan position of a busy key, with a transaction id that the new server will not reach.
  await sql(
    shop,
    shop.urls.eu,
    `insert into litebus_shop.inbox_lane values ('k', 0, 0, 0, 0, 0, 1e15, now())`,
  )
  await follow(shop, [/pg_dump.*eu/, /pg_restore.*eu/])
  await guarded(shop, line(/split.*reason/), 1)
  expect(JSON.parse((await shop.run('litebus failures --json')).out)).toMatchObject({
    items: [{ partition: 'eu' }],
  })
  expect((await sql(shop, shop.urls.us, 'table litebus_shop.inbox_lane')).out).toContain('(0 rows)')
})

it('replaces a partition whose database is lost', async () => {
  await using shop = await openShop()
  const bus = await shop.start()
  await bus.send(task, 'before', { tenantId: 'us:1' })
  await bus.drain()
  const lost = line(/--lost/)
  expect(await shop.run(lost)).toMatchObject(refusal('expected a stopped service'))
  await bus.stop()
  expect(await shop.run(lost)).toMatchObject(refusal('found its database'))
  shop.urls.us = await shop.createDatabase()
  await expect(shop.start()).rejects.toThrow('expected the database of partition us')
  expect(await shop.run(line(/remove/))).toMatchObject(refusal('--lost'))
  await guarded(shop, lost)
  const next = await shop.start()
  await next.send(task, 'after', { tenantId: 'us:1' })
  await next.drain()
  expect(shop.handled).toEqual(['us:1 before', 'us:1 after'])
})

it('does not separate a saga from a job that it waits for', async () => {
  await using shop = await openShop()
  const job = defineJob<string>({ name: 'job', version: 1 })
  const saga = defineSaga({
    state: closed,
    steps: ({ start, onJob }) => [
      start(opened, {
        key: () => 'all',
        handle: (text, instance) => instance.send(job, text, { tenantId: 'us:1' }).then(() => text),
      }),
      onJob(job, { handle: (_, state) => state }),
    ],
  })
  const handlers = [defineHandler({ contract: job, handle: () => postpone({ afterMs: 3_600_000 }) })]
  const single = await shop.start({ storage: storeAt(shop.urls.eu), sagas: [saga], handlers })
  await single.send(opened, '', { tenantId: 'eu:1' })
  await single.drain()
  await single.stop()
  await follow(shop, [/pg_dump.*eu/, /pg_restore.*eu/])
  expect(await shop.run(line(/split.*dry/))).toMatchObject(
    refusal('a saga of tenant "eu:1" that waits for a job of tenant "us:1"'),
  )
})

it('starts after a split without a partition that was added and rolled back', async () => {
  await using shop = await openShop()
  const { eu } = shop.urls
  const single = await shop.start({ storage: storeAt(eu) })
  await single.send(task, 'moves', { tenantId: 'us:1' })
  await single.stop()
  await sql(shop, eu, `insert into litebus_shop.partition values (true, 'eu', 'eu', '{eu,ap}', '{ap}')`)
  await follow(shop, [/pg_dump.*eu/, /pg_restore.*eu/])
  expect(await split(shop)).toMatchObject(refusal('are split.', 0))
  expect(await (await shop.start()).health()).toMatchObject({ status: 'up' })
})

it('refuses a split that moves no tenant, and leaves the single store usable', async () => {
  await using shop = await openShop()
  const single = await shop.start({ storage: storeAt(shop.urls.eu) })
  await single.send(task, 'stays', { tenantId: 'eu:1' })
  await single.stop()
  await follow(shop, [/pg_dump.*eu/, /pg_restore.*eu/])
  expect(await shop.run(`${line(/split.*reason/)} --confirm 1`)).toMatchObject(
    refusal('to map a tenant to us'),
  )
  await shop.start({ storage: storeAt(shop.urls.eu) })
})

it('does not remove a partition that has a timer or a saga without a tenant', async () => {
  await using shop = await openShop()
  const single = await shop.start({ storage: storeAt(shop.urls.us) })
  await single.schedule(task, 'timer', { key: 't', afterMs: 3_600_000 })
  await single.send(opened, '')
  await single.drain()
  await single.stop()
  await (await shop.start()).stop()
  expect(await shop.run(line(/remove/))).toMatchObject(refusal('expected no timers'))
  await shop.run('litebus cancel-timer t --reason gone --confirm 1')
  expect(await shop.run(line(/remove/))).toMatchObject(refusal('expected no running sagas'))
})

it('restores one partition, and repeats nothing in the other', async () => {
  await using shop = await openShop()
  const broker = memoryBroker()
  const env = {
    ORDERS_DATABASE_URL: await shop.createDatabase(),
    RESTORED_DATABASE_URL: await shop.createDatabase(),
  }
  const before = await shop.start({ transport: memoryTransport({ broker }) })
  const orders = await shop.start({
    service: 'orders',
    storage: storeAt(env.ORDERS_DATABASE_URL),
    transport: memoryTransport({ broker }),
    handlers: [],
    sagas: [],
    publishes: [placed],
  })
  const place = async (text: string, bus: Bus): Promise<void> => {
    for (const tenantId of ['eu:1', 'us:1'])
      await orders.publish(placed, text, { tenantId, orderingKey: 'k' })
    await eventually(
      async () => {
        expect(shop.handled.filter((one) => one.endsWith(text))).toHaveLength(2)
        expect((await createOperations({ storage: bus.storage }).messages()).items).toEqual([])
      },
      { expectation: 'both tenants to handle the event' },
    )
  }
  await place('saved', before)
  await follow(shop, [/pg_dump.*us\.dump/])
  await place('lost', before)
  await before.stop()
  await follow(shop, [/pg_restore.*us\.dump/, /replay/], env)
  shop.urls.us = env.RESTORED_DATABASE_URL
  shop.handled.length = 0
  await place('next', await shop.start({ transport: memoryTransport({ broker }) }))
  expect(shop.handled.sort()).toEqual(['eu:1 next', 'us:1 lost', 'us:1 next'])
})
