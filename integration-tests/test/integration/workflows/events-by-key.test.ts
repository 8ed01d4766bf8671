import { randomBytes } from 'node:crypto'
import { describe, expect, it, jest } from '@jest/globals'
import {
  asyncApiOf,
  byKey,
  createBus,
  defineWorkflow,
  partitionedStorage,
  type BusOptions,
  type WorkflowOptions,
} from '@litebus/bus'
import { createTestBus } from '@litebus/bus/testing'
import { defineContract, defineJob, silentLogger as logger } from '@litebus/core'
import { createOperations } from '@litebus/operations'
import { memoryStorage } from '@litebus/storage-memory'
import { until } from '../../../support/services/eventually.ts'
import {
  databaseKind,
  canPartition,
  storageKinds,
  testStorage,
  type StorageKind,
} from '../../../support/storages/tested-storages.ts'
import { testDatabase } from '../../../support/storages/test-database.ts'
import { by, hour } from '../../../support/storages/workflow-service.ts'

interface Booking {
  readonly id: number
  readonly user?: string
}
const remind = defineJob<Booking, unknown>({ name: 'remind', version: 1 })
const booked = defineContract<Booking>({ name: 'booked', version: 1 })
const cancelled = defineContract<Booking>({ name: 'cancelled', version: 1 })
const confirmed = defineContract<Booking & { readonly at?: Date }>({ name: 'confirmed', version: 1 })
const idOf = ({ id }: Booking) => id

const reminder = (over: Partial<WorkflowOptions<Booking>> = {}) =>
  defineWorkflow<Booking, unknown, unknown>({
    contract: remind,
    onCancel: 'stop',
    keys: ({ id, user }) => [id, user],
    cancelOn: [byKey(cancelled, ({ id, user }) => user ?? id)],
    signalOn: [byKey(confirmed, idOf)],
    handle: (_, { receive }) => receive('answer', confirmed, { timeoutMs: hour }),
    ...(over as object),
  })

async function open(kind: StorageKind, handler = reminder(), options: Partial<BusOptions<unknown>> = {}) {
  const scope = new AsyncDisposableStack()
  const data = scope.use(await testStorage(kind))
  const bus = scope.use(
    await createTestBus({ ...data.forTestBus(), handlers: [handler], logger, ...options }),
  )
  return Object.assign(scope, {
    bus,
    operations: createOperations({
      storage: bus.storage,
      logger,
      principal: 'on-call',
      credentials: { application: ['app'] },
    }),
    statesOf: (...jobs: readonly { readonly id: string }[]) =>
      Promise.all(jobs.map(async ({ id }) => (await bus.jobOf(remind, id).status()).state)),
    deadLetters: async () =>
      (await bus.storage.inbox.query({ states: ['parked'] })).records.map(
        ({ message, failures }) => `${message.contractName} ${String(failures.at(-1)?.code)}`,
      ),
  })
}

describe.each(storageKinds)('events by key in %s', (kind) => {
  it('cancel and wake encrypted jobs of their tenant, and drop a signal that no step receives', async () => {
    const encryption = { currentKey: 'k', identityKey: 'k', keys: { k: randomBytes(32).toString('base64') } }
    await using service = await open(kind, reminder(), { encryption })
    const { bus } = service
    const [acme, at] = [{ tenantId: 'acme' }, new Date(5)]
    const woken = await bus.deliver(remind, { id: 1 }, acme)
    const others = [
      await bus.deliver(remind, { id: 2, user: 'ann' }, acme),
      await bus.send(remind, { id: 3, user: 'ann' }, acme),
      await bus.send(remind, { id: 1, user: 'ann' }),
    ]
    await bus.publish(confirmed, { id: 1, at }, acme)
    await bus.publish(confirmed, { id: 1 }, acme)
    await bus.publish(cancelled, { id: 0, user: 'ann' }, acme)
    await bus.runUntilIdle()
    expect(await bus.jobOf(remind, woken.id).status()).toEqual({
      state: 'succeeded',
      result: { state: 'received', payload: { id: 1, at } },
    })
    expect(await service.statesOf(...others)).toEqual(['cancelled', 'cancelled', 'waiting'])
    expect(await service.deadLetters()).toEqual([])
  })

  it('replace the job of an event that starts and cancels, and run the cleanup of the former', async () => {
    const log: string[] = []
    const handler = reminder({
      contract: booked,
      onCancel: 'throw',
      cancelOn: [byKey(booked, idOf)],
      async handle({ user = '' }, { step, sleep }) {
        try {
          await sleep('due', hour)
          await step('remind', () => void log.push(`reminded ${user}`))
        } finally {
          await step('end', () => void log.push(`ended ${user}`), { mustFinish: true })
        }
      },
    })
    // A wrapper keeps the keys.
    await using service = await open(kind, { ...handler, handle: (...given) => handler.handle(...given) })
    await service.bus.deliver(booked, { id: 1, user: 'first' })
    await service.bus.publish(booked, { id: 1, user: 'never started' })
    await service.bus.publish(booked, { id: 1, user: 'last' })
    await service.bus.advance(2 * hour)
    expect(log).toEqual(['ended first', 'reminded last', 'ended last'])
    expect((await service.bus.listJobs(booked, { tenantId: '', key: 1n })).items).toHaveLength(3)
  })

  it('make dead letters only of the job and the event whose keys are invalid', async () => {
    let isBroken = true
    const keys = ({ id }: Booking) => {
      if (id === 13 && isBroken) throw new Error('unlucky')
      return id
    }
    await using service = await open(kind, reminder({ keys, cancelOn: [byKey(cancelled, keys)] }))
    const { bus } = service
    const jobs = [
      await bus.send(remind, { id: 13 }),
      await bus.send(remind, { id: 0.5 }),
      await bus.send(remind, { id: 1 }),
    ]
    for (const id of [13, 1]) await bus.publish(cancelled, { id }, { orderingKey: 'all' })
    await bus.runUntilIdle()
    expect(await service.statesOf(...jobs)).toEqual(['failed', 'failed', 'cancelled'])
    expect(await service.deadLetters()).toEqual([
      'remind KEY_INVALID',
      'remind KEY_INVALID',
      'cancelled KEY_INVALID',
    ])
    isBroken = false
    await bus.storage.inbox.requeue({ states: ['parked'] })
    await bus.runUntilIdle()
    expect(await service.statesOf(...jobs)).toEqual(['cancelled', 'failed', 'cancelled'])
  })

  it('let users and operators find a job, and the event that has cancelled it, until it is erased', async () => {
    await using service = await open(kind)
    const { bus, operations } = service
    const tenantId = 'acme'
    const { id } = await bus.send(remind, { id: 7, user: 'ann' }, { tenantId })
    await bus.send(remind, { id: 8 }, { tenantId })
    const listed = async (more = {}) => (await bus.listJobs(remind, { tenantId, key: 'ann', ...more })).items
    expect(await listed()).toMatchObject([{ id, state: 'waiting', payload: { id: 7 } }])
    expect([await listed({ tenantId: '' }), await listed({ states: ['failed'] })]).toEqual([[], []])
    await expect(listed({ key: undefined })).rejects.toThrow('expected a key')
    await bus.deliver(cancelled, { id: 7 }, { tenantId })
    expect((await operations.find('ann')).items).toMatchObject([{ id }])
    expect((await operations.message('inbox', id))?.cancelledBy?.event?.contractName).toBe('cancelled')
    await operations.erase({ tenant: tenantId, ids: [id] }, by)
    expect([await listed(), (await operations.find('ann')).items]).toEqual([[], []])
    expect(await bus.storage.inbox.jobs.keys.read([id])).toMatchObject([{ isIndexed: false }])
  })

  it('reach jobs from before the option and from a sender without the workflow, while their own group is paused', async () => {
    await using data = await testStorage(kind)
    const clock = { isDue: false }
    const reminded: number[] = []
    const handle: WorkflowOptions<Booking>['handle'] = async ({ id }, { step, sleep }) => {
      await sleep('due', clock.isDue ? 0 : hour)
      await step('remind', () => void reminded.push(id))
    }
    const base = () => ({ storage: data.open(), logger })
    const former = createBus({ ...base(), handlers: [defineWorkflow({ contract: remind, handle })] })
    const sleeping = await former.send(remind, { id: 1 })
    await former.runOnce()
    await former.stop()
    clock.isDue = true
    await using bus = createBus({ ...base(), handlers: [reminder({ handle })] })
    await bus.prepare()
    await using sender = createBus({ ...base(), sends: [remind], publishes: [cancelled] })
    const jobs = [sleeping, await sender.send(remind, { id: 2 }), await sender.send(remind, { id: 3 })]
    for (const id of [1, 2]) await sender.publish(cancelled, { id })
    const operations = createOperations({ storage: bus.storage, logger })
    await operations.pause({ group: 'remind-events', ...by })
    await bus.start()
    await bus.storage.inbox.steps.workflows.wake(sleeping.id)
    const ends = await Promise.all(jobs.map(({ id }) => bus.jobOf(remind, id).wait({ timeoutMs: 25_000 })))
    expect([ends.map(({ state }) => state), reminded]).toEqual([['cancelled', 'cancelled', 'succeeded'], [3]])
  })

  if (canPartition(kind))
    it('stay in the partition of their tenant', async () => {
      await using home = await testStorage(kind)
      await using east = await testStorage(kind)
      const partitions = { home: home.open(), east: east.open() }
      const storage = partitionedStorage({ partitions, home: 'home', partitionOf: () => 'east' })
      await using bus = await createTestBus({ storage, handlers: [reminder()], logger })
      const jobs = [
        await bus.deliver(remind, { id: 1 }, { tenantId: 'acme' }),
        await bus.deliver(remind, { id: 1 }),
      ]
      await bus.deliver(cancelled, { id: 1 }, { tenantId: 'acme' })
      expect(await Promise.all(jobs.map(({ id }) => bus.jobOf(remind, id).status()))).toEqual([
        { state: 'cancelled' },
        { state: 'waiting' },
      ])
      const { cancelledBy } =
        (await createOperations({ storage, logger }).message('inbox', jobs[0]?.id ?? '')) ?? {}
      expect(cancelledBy?.event?.contractName).toBe('cancelled')
    })
})

describe(`the entries of keys in ${databaseKind}`, () => {
  it('go with the payload of their job, and hold no key in clear text', async () => {
    await using database = await testDatabase(databaseKind)
    await using bus = await createTestBus({ storage: database.open(), handlers: [reminder()], logger })
    const table = database.table(databaseKind === 'PostgreSQL' ? 'inbox_job_key' : 'lookup')
    const entries = () => database.query(`select * from ${table}`)
    await bus.deliver(remind, { id: 1, user: 'ann@example.com' })
    await bus.deliver(cancelled, { id: 1 })
    expect(await entries()).toHaveLength(2)
    expect(JSON.stringify(await entries())).not.toContain('ann@')
    await bus.storage.inbox.purge({ states: ['succeeded'] })
    await bus.drain()
    expect(await entries()).toEqual([])
  })
})

describe('the options for keys', () => {
  it.each<[object, string]>([
    [{ onCancel: undefined }, 'expected onCancel beside cancelOn'],
    [{ keys: undefined }, 'expected keys beside cancelOn or signalOn'],
    [{ keys: 'id' }, 'expected handler.keys to be a function'],
    [{ signalOn: [confirmed] }, 'expected handler.signalOn to be a list of byKey'],
    [{ cancelOn: [byKey(remind, idOf)] }, 'found the job remind'],
  ])('refuse %j', (over, text) => {
    expect(() => reminder(over)).toThrow(text)
  })

  it('subscribe to their events, also for a contract whose name is no valid group', () => {
    const contract = defineJob<Booking, unknown>({ name: `9.${'Long_'.repeat(20)}`, version: 1 })
    const bus = createBus({ storage: memoryStorage(), handlers: [reminder({ contract })] })
    expect(JSON.stringify(asyncApiOf(bus, { service: 'shop' }))).toMatch(
      /confirmed.*"long-[a-z-]+-[0-9a-f]{8}-events"/u,
    )
  })

  it('keep an event from succeeding while an earlier job has a version that this release cannot read', async () => {
    const storage = memoryStorage()
    const next = defineJob<Booking, unknown>({ name: 'remind', version: 2 })
    await using bus = createBus({ storage, handlers: [reminder()], logger })
    await bus.start()
    await using sender = createBus({ storage: storage.another(), sends: [next], logger })
    const [newer, known] = [await sender.send(next, { id: 1 }), await bus.send(remind, { id: 1 })]
    await bus.publish(cancelled, { id: 1 })
    expect(await bus.jobOf(remind, known.id).wait({ timeoutMs: 25_000 })).toEqual({ state: 'cancelled' })
    await until(
      async () =>
        (await storage.inbox.query({ contracts: ['cancelled'] })).records[0]?.failures[0]?.code ===
        'KEY_UNREADABLE',
    )
    const handle = jest.fn<() => undefined>()
    await using later = createBus({
      storage: storage.another(),
      handlers: [reminder({ contract: next, handle })],
      logger,
    })
    await later.start()
    expect(await later.jobOf(next, newer.id).wait({ timeoutMs: 25_000 })).toEqual({ state: 'cancelled' })
    expect(handle).not.toHaveBeenCalled()
  })
})

it('a message from SQL has the place of its request, however late that is handled', async () => {
  await using database = await testDatabase('PostgreSQL')
  const options = { handlers: [reminder()], publishes: [cancelled], fromSql: [remind, cancelled], logger }
  await using bus = await createTestBus({ storage: database.open(), ...options })
  const enqueue = (name: string, id: number) =>
    database.query('select litebus.enqueue($1, $2::json)', [name, { id }])
  await enqueue('remind', 1)
  await bus.publish(cancelled, { id: 1 })
  await enqueue('cancelled', 2)
  await bus.send(remind, { id: 2 })
  await bus.send(remind, { id: 3 })
  await enqueue('cancelled', 3)
  // The first event is handled while the request of its job still waits.
  const operations = createOperations({ storage: bus.storage, logger })
  await operations.pause({ group: 'litebus-sql', ...by })
  await bus.runUntilIdle()
  await operations.resume({ group: 'litebus-sql', ...by })
  await bus.advance(2000)
  const pages = await Promise.all([1, 2, 3].map((key) => bus.listJobs(remind, { tenantId: '', key })))
  expect(pages.map(({ items }) => items[0]?.state)).toEqual(['cancelled', 'waiting', 'cancelled'])
})
