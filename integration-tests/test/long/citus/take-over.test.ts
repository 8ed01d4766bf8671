import { afterAll, beforeAll, expect, it } from '@jest/globals'
import { createBus, type BusStorage, type PartitionedStorage } from '@litebus/bus'
import { defineContract, defineHandler, postpone, reject, silentLogger as logger } from '@litebus/core'
import { createOperations } from '@litebus/operations'
import { defineSaga } from '@litebus/saga'
import { citusStorage, type CitusStorageOptions } from '@litebus/storage-citus'
import { postgresStorage, type PostgresTransaction } from '@litebus/storage-postgres'
import { memoryBroker, memoryTransport } from '@litebus/transport-memory'
import { ClusterAdmin } from '../../../support/citus/cluster-admin.ts'
import { by } from '../../../support/operations/in-memory.ts'
import { journalSaga, noted, opened, work } from '../../../support/sagas/journal-saga.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { eventually, until } from '../../../support/services/eventually.ts'

const task = defineContract<string>({ name: 'task', version: 1 })
const placed = defineContract<string>({ name: 'placed', version: 1, stream: 'orders' })
/** No tenant, and at least one in each of three partitions. */
const tenants = ['', 'a', 'b', 'c', 'd', 'g', 'ünï']
const never = 3_600_000
const ofAll = (...texts: string[]): string[] =>
  tenants.flatMap((tenant) => texts.map((text) => `${tenant} ${text}`)).sort()

type Storage = BusStorage<PostgresTransaction> | PartitionedStorage<PostgresTransaction>

function openShop(storage: Storage, { broker = memoryBroker(), isBroken = false } = {}) {
  const handled: string[] = []
  const note = (text: string, { tenantId = '' }: { readonly tenantId?: string | undefined }): void =>
    void handled.push(`${tenantId} ${text}`)
  const bus = createBus({
    service: 'shop',
    storage,
    logger,
    transport: memoryTransport({ broker }),
    publishes: [placed],
    ingress: { trustTenant: true },
    sagas: [journalSaga({ after: note })],
    handlers: [
      defineHandler({ contract: placed, handle: note }),
      defineHandler({ contract: work, handle: (text) => text.length }),
      defineHandler({
        contract: task,
        handle(text, context) {
          if (isBroken && text === 'dead') return reject({ code: 'BAD' })
          note(text, context)
          return undefined
        },
      }),
    ],
  })
  const operations = () =>
    createOperations({
      storage: bus.storage,
      principal: 'on-call',
      credentials: { application: ['app'] },
    })
  return { bus, handled, operations, [Symbol.asyncDispose]: () => bus[Symbol.asyncDispose]() }
}

async function migrate(options: CitusStorageOptions): Promise<void> {
  await using storage = citusStorage(options)
  await storage.schema.migrate()
}

await describeWithServices('the switch from one store to citusStorage', ['startCitus'], ({ startCitus }) => {
  let admin: ClusterAdmin
  beforeAll(async () => {
    admin = new ClusterAdmin(await startCitus())
  }, 600_000)
  afterAll(() => admin[Symbol.asyncDispose](), 120_000)

  const single = ({ schema }: { readonly schema: string }) =>
    postgresStorage({ connection: admin.urlOf(), schema, logger })
  const untilWaiting = (event: string) =>
    eventually(
      async () => {
        expect(await admin.query('select from pg_stat_activity where wait_event = $1', [event])).toHaveLength(
          1,
        )
      },
      { expectation: 'an installation that waits', timeoutMs: 120_000 },
    )

  it('keeps known ids, results, sagas, timers, dead letters and waiting messages', async () => {
    const options = admin.options(3)
    const jobs: string[] = []
    {
      await using old = openShop(single(options), { isBroken: true })
      await old.bus.start()
      for (const tenantId of tenants) {
        await old.bus.send(task, 'once', { tenantId, orderingKey: 'k', idempotency: { key: 'once' } })
        await old.bus.send(task, 'dead', { tenantId })
        await old.bus.publish(placed, 'event', { tenantId })
        await old.bus.send(opened, { id: 's', text: 'opened' }, { tenantId })
        await old.bus.schedule(task, 'timer', { tenantId, key: 't', afterMs: never })
        jobs.push((await old.bus.send(work, 'four', { tenantId })).id)
      }
      await until(() => old.handled.length === 3 * tenants.length)
      await old.bus.drain()
    }
    {
      await using sender = openShop(single(options))
      for (const tenantId of tenants) {
        await sender.bus.send(task, 'first', { tenantId, orderingKey: 'k' })
        await sender.bus.publish(placed, 'unpublished', { tenantId })
      }
    }

    await migrate({ ...options, takeOver: true })
    await admin.query(`drop schema ${options.schema}_single cascade`)
    const storage = citusStorage({ ...options, takeOver: true })
    expect(new Set(tenants.slice(1).map((id) => storage.partitions.partitionOf(id))).size).toBe(3)
    await using shop = openShop(storage)
    const { bus, handled } = shop
    await bus.start()
    for (const tenantId of tenants) {
      expect(
        await bus.send(task, 'once', { tenantId, orderingKey: 'k', idempotency: { key: 'once' } }),
      ).toMatchObject({ outcome: 'alreadySent' })
      await bus.send(task, 'second', { tenantId, orderingKey: 'k' })
      await bus.send(noted, { id: 's', text: 'noted' }, { tenantId })
      expect(await bus.schedule(task, 'timer', { tenantId, key: 't', afterMs: 0 })).toMatchObject({
        outcome: 'rescheduled',
      })
    }
    for (const id of jobs)
      expect(await bus.jobOf(work, id).status()).toMatchObject({ state: 'succeeded', result: 4 })
    await until(() => handled.length >= 5 * tenants.length)
    await bus.drain()
    expect(await shop.operations().replay({ ...by, toAll: true, streams: ['orders'] })).toMatchObject({
      queued: 2 * tenants.length,
    })
    for (const tenantId of tenants) await bus.publish(placed, 'after the replay', { tenantId })
    await until(() => handled.length >= 6 * tenants.length)
    await bus.drain()

    expect(handled.toSorted()).toEqual(
      ofAll('first', 'second', 'noted', 'timer', 'unpublished', 'after the replay'),
    )
    for (const tenant of tenants)
      expect(handled.indexOf(`${tenant} first`)).toBeLessThan(handled.indexOf(`${tenant} second`))
    expect((await shop.operations().deadLetters.groups()).groups).toMatchObject([{ count: tenants.length }])
  }, 600_000)

  it('includes an open transaction of the former store, which then refuses writes', async () => {
    const options = admin.options(1)
    await using old = openShop(single(options))
    await old.bus.prepare()
    const { migrated } = await old.bus.transaction(async (transaction) => {
      await old.bus.send(task, 'in time', { transaction })
      const migrating = migrate({ ...options, takeOver: true })
      await untilWaiting('relation')
      return { migrated: migrating }
    })
    await migrated
    await expect(old.bus.send(task, 'too late')).rejects.toMatchObject({ code: 'STORE_UNAVAILABLE' })
    await using shop = openShop(citusStorage(options))
    await shop.bus.start()
    await shop.bus.drain()
    expect(shop.handled).toEqual([' in time'])
  }, 300_000)

  it('can be undone after an interruption, or resumed by an instance without the option', async () => {
    const options = admin.options(2)
    const { schema } = options
    const interrupt = async (): Promise<void> => {
      await using old = openShop(single(options))
      await old.bus.prepare()
      for (const tenantId of tenants) await old.bus.send(task, 'waiting', { tenantId })
      await admin.query(`create schema ${schema}_p1`)
      await expect(migrate({ ...options, takeOver: true })).rejects.toThrow('already exists')
      await admin.query(`drop schema ${schema}_p1`)
    }
    await interrupt()
    const undo = `begin;
      drop schema if exists ${schema}, ${schema}_p0, ${schema}_p1 cascade;
      alter schema ${schema}_single rename to ${schema};
      commit`
    await admin.query(undo)
    await expect(admin.query(undo)).rejects.toThrow('does not exist')
    await interrupt()
    await using shop = openShop(citusStorage(options))
    await shop.bus.start()
    await shop.bus.drain()
    expect(shop.handled.toSorted()).toEqual(ofAll('waiting', 'waiting'))
  }, 300_000)

  it('does not separate a saga from a job that it waits for', async () => {
    const options = { ...admin.options(3), takeOver: true }
    const saga = defineSaga({
      state: defineContract<string>({ name: 'flow', version: 1 }),
      steps: ({ start, onJob }) => [
        start(task, {
          key: () => 'all',
          async handle(text, instance) {
            for (const tenantId of tenants) await instance.send(work, text, { tenantId })
            return text
          },
        }),
        onJob(work, { handle: (_, state) => state }),
      ],
    })
    const handlers = [defineHandler({ contract: work, handle: () => postpone({ afterMs: never }) })]
    await using bus = createBus({
      service: 'shop',
      storage: single(options),
      sagas: [saga],
      handlers,
      logger,
    })
    await bus.start()
    await bus.send(task, '', { tenantId: 'a' })
    await bus.drain()
    await expect(migrate(options)).rejects.toThrow('a saga of tenant "a" that waits for a job of tenant')
    expect(await bus.send(task, 'a')).toMatchObject({ outcome: 'sent' })
  }, 300_000)

  it('refuses a store that it cannot take over, and leaves it working', async () => {
    const options = { ...admin.options(1), takeOver: true }
    const { schema } = options
    await expect(migrate(options)).rejects.toThrow(`expected a store to take over in schema "${schema}"`)
    await using old = openShop(single(options))
    await old.bus.prepare()
    await expect(migrate({ ...options, takeOver: false })).rejects.toThrow('set takeOver')
    for (const [change, undo, fault] of [
      [`create table ${schema}.orders ()`, `drop table ${schema}.orders`, 'found also orders'],
      [
        `insert into ${schema}.migration (version, name) values (12, '')`,
        `delete from ${schema}.migration where version = 12`,
        'of version 11, found 12',
      ],
      [
        `insert into ${schema}.partition values (true, 'eu', 'eu', '{eu}')`,
        `delete from ${schema}.partition`,
        'found partition eu',
      ],
    ] as const) {
      await admin.query(change)
      await expect(migrate(options)).rejects.toThrow(fault)
      await admin.query(undo)
    }
    expect(await old.bus.send(task, 'a')).toMatchObject({ outcome: 'sent' })
  }, 300_000)
})
