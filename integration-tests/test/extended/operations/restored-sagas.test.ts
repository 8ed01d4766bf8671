import { afterAll, describe, expect, it } from '@jest/globals'
import { createBus, type BusOptions } from '@litebus/bus'
import { defineContract, defineHandler, defineJob, postpone, silentLogger } from '@litebus/core'
import { createOperations } from '@litebus/operations'
import { defineSaga, type LateContext } from '@litebus/saga'
import { memoryStorage } from '@litebus/storage-memory'
import { memoryBroker, memoryTransport } from '@litebus/transport-memory'
import { wholeOf } from '../../../support/model/partitions.ts'
import { postgresWorld, prepareDatabase } from '../../../support/model/postgres-world.ts'
import { memoryWorld } from '../../../support/model/worlds.ts'
import { by } from '../../../support/operations/in-memory.ts'
import { encryption } from '../../../support/payloads/keys.ts'
import { postgres } from '../../../support/services/index.ts'
import type { StorageKind } from '../../../support/storages/tested-storages.ts'

const event = (name: string) => defineContract<string>({ name, version: 1, stream: 'billing' })
const [placed, paid, rated] = [event('placed'), event('paid'), event('rated')]
const charge = defineContract<number>({ name: 'charge', version: 1, receiver: 'billing' })
const book = defineContract<number>({ name: 'book', version: 1 })
const reserve = defineJob<string>({ name: 'reserve', version: 1 })
const key = () => '7'
const inOrder = { orderingKey: '7' }

const database = await (await postgres()).createDatabase()
await prepareDatabase(database.url, ['a'])
afterAll(async () => database[Symbol.asyncDispose]())

interface Variant {
  /** What sends the charge. @defaultValue 'report' */
  readonly sender?: 'report' | 'timeout' | 'job' | 'nothing'
  readonly amount?: number
  readonly deadlineMs?: number
  /** Holds up the report of the job once, as a busy worker can. */
  readonly reportMs?: number
  readonly relay?: BusOptions<unknown>['relay']
}

function ordersOf({
  sender = 'report',
  amount = 1,
  deadlineMs = 600_000,
  reportMs = 0,
  relay = {},
}: Variant) {
  const reportDelays = [reportMs]
  let hasJobRun = false
  const request = async (state: string[], { send }: LateContext) => {
    if (sender === 'report' || sender === 'timeout') await send(charge, amount)
    return [...state, 'ready']
  }
  const saga = defineSaga({
    state: defineContract<string[]>({ name: 'checkout', version: 1 }),
    ...(sender === 'nothing' && { startWaitMs: 20_000 }),
    timeouts: { grace: request, deadline: (state) => [...state, 'deadline'] },
    steps: ({ start, on, onJob }) => [
      start(placed, {
        key,
        async handle(order, { send, setTimeout }) {
          setTimeout('deadline', { afterMs: deadlineMs })
          if (sender === 'timeout') setTimeout('grace', { afterMs: 3000 })
          else await send(reserve, order, { afterMs: 3000 })
          return []
        },
      }),
      onJob(reserve, {
        handle(_, state, saga) {
          const afterMs = reportDelays.pop()
          return afterMs ? postpone({ afterMs }) : request(state, saga)
        },
      }),
      on(paid, {
        key,
        ignoreMissing: true,
        handle(_, state, { clearTimeout }) {
          clearTimeout('deadline')
          return [...state, sender === 'job' && !hasJobRun ? 'paid too early' : 'paid']
        },
      }),
      on(rated, { key, handle: (_, state) => [...state, 'rated'] }),
    ],
  })
  const handler = defineHandler({
    contract: reserve,
    transactional: true,
    handle: async (_, { send }) => {
      if (sender === 'job') await send(charge, amount)
      hasJobRun = true
    },
  })
  return { saga, options: { service: 'orders', sagas: [saga], sends: [charge], handlers: [handler], relay } }
}

/** Runs an order, and again on an empty store. With `isQueued`, the reply is sent while the service is down. */
async function restore(kind: StorageKind, before: Variant, after: Variant, isQueued = false) {
  await using world = kind === 'memory' ? memoryWorld() : await postgresWorld(database.url)
  const { clock } = world
  const broker = memoryBroker({ clock })
  const finish = async <T>(work: Promise<T>): Promise<T> => {
    let isDone = false
    void Promise.allSettled([work]).then(() => (isDone = true))
    await world.pass(120_000, () => isDone)
    return work
  }
  const until = async (isDone: () => Promise<boolean>): Promise<void> => {
    for (let second = 0; second < 120 && !(await finish(isDone())); second += 1) await world.pass(1000)
  }
  const start = async (options: Partial<BusOptions<unknown>>) => {
    const transport = memoryTransport({ broker })
    const bus = createBus<unknown>({
      storage: memoryStorage({ clock }),
      transport,
      encryption,
      clock,
      logger: silentLogger,
      ...options,
    })
    await finish(bus.start())
    return bus
  }
  let isBusy = isQueued
  const billing = await start({
    service: 'billing',
    publishes: [placed, paid, rated],
    handlers: [
      defineHandler({
        contract: charge,
        handle: async (amount, { send }) => {
          if (amount === 1) await send(book, amount)
        },
      }),
      defineHandler({
        contract: book,
        async handle(_, { publish }) {
          if (isBusy) return postpone({ afterMs: 1000 })
          await publish(paid, '7', inOrder)
          return undefined
        },
      }),
    ],
  })
  const billingHas = (axis: 'inbox' | 'outbox', { name }: { name: string }) =>
    until(
      async () =>
        (await billing.storage[axis].query({ contracts: [name], states: ['succeeded'] })).records.length > 0,
    )
  const first = ordersOf(before)
  const backup = await world.postgres?.backUp('a')
  const lost = await start({ ...first.options, ...(backup && { storage: world.open('a') }) })
  await billing.publish(placed, '7', inOrder)
  await billingHas('inbox', isQueued ? charge : book)
  if (!isQueued) {
    await billing.publish(rated, '7', inOrder)
    await until(async () => (await lost.readSaga(first.saga, '7'))?.state.length === 3)
  }
  await finish(lost.stop())
  await backup?.restore()
  isBusy = false
  await billingHas('outbox', paid)

  await finish(createOperations({ storage: billing.storage, clock }).replay({ to: 'orders', ...by }))
  const { saga, options } = ordersOf(after)
  const storage = world.open('a')
  // The saga starts once the replay has arrived, which could otherwise lose a race with its job or its timeouts.
  await finish(wholeOf(storage).setDesiredState('checkout', 'paused'))
  const restored = await start({ ...options, storage })
  const count = isQueued ? 2 : 3
  await until(async () => (await storage.inbox.query({ groups: ['checkout'] })).records.length >= count)
  await finish(wholeOf(storage).setDesiredState('checkout', 'running'))
  const read = async () => (await restored.readSaga(saga, '7'))?.state ?? []
  await until(async () => (await read()).length >= count)
  const state = await finish(read())
  await finish(Promise.all([restored.stop(), billing.stop()]))
  return state
}

describe.each(['memory', 'PostgreSQL'] as const)('after a restore in %s, a reply', (kind) => {
  it.each<[string, Variant, Variant]>([
    ['waits for its request, with the later messages of its key', {}, {}],
    ['waits for a request that a timeout sends', { sender: 'timeout' }, { sender: 'timeout' }],
    [
      'follows a request whose id has changed, and precedes an overdue timeout',
      {},
      { amount: 2, deadlineMs: 1000 },
    ],
    ['runs after startWaitMs if its request is not sent again', {}, { sender: 'nothing' }],
  ])('%s', async (_, before, after) => {
    expect(await restore(kind, before, after)).toEqual(['ready', 'paid', 'rated'])
  })

  it('waits for a request that a job sends, but not for its report, which has arrived later', async () => {
    const state = await restore(kind, { sender: 'job' }, { sender: 'job', reportMs: 60_000 })
    expect(state).toEqual(['paid', 'rated', 'ready'])
  })

  it('does not wait for a request that retention may have deleted', async () => {
    const relay = { retention: { retentionMs: 0, dedupRetentionMs: 0 } }
    expect(await restore(kind, {}, { relay })).toEqual(['paid', 'rated', 'ready'])
  })

  it('waits for its request if it was in the queue, ahead of the replay', async () => {
    expect(await restore(kind, {}, {}, true)).toEqual(['ready', 'paid'])
  })
})

it('without a restore, the reply to a purged request still precedes its timeout', async () => {
  await using world = memoryWorld()
  const { clock } = world
  const broker = memoryBroker({ clock })
  const open = (options: Partial<BusOptions<unknown>>) =>
    createBus<unknown>({
      storage: memoryStorage({ clock }),
      transport: memoryTransport({ broker }),
      clock,
      logger: silentLogger,
      ...options,
    })
  const saga = defineSaga({
    state: defineContract<string>({ name: 'checkout', version: 1 }),
    timeouts: { deadline: () => 'cancelled' },
    steps: ({ start, on, onJob }) => [
      start(placed, {
        key,
        async handle(order, { send, setTimeout }) {
          setTimeout('deadline', { afterMs: 60_000 })
          await send(reserve, order, { afterMs: 86_400_000 })
          await send(charge, 1)
          return 'unpaid'
        },
      }),
      onJob(reserve, { handle: (_, state) => state }),
      on(paid, { key, handle: (_, __, { clearTimeout }) => (clearTimeout('deadline'), 'paid') }),
    ],
  })
  const orders = open({
    service: 'orders',
    sagas: [saga],
    sends: [charge],
    handlers: [defineHandler({ contract: reserve, handle: () => undefined })],
  })
  const reply = defineHandler({
    contract: charge,
    async handle(_, { publish }) {
      await publish(paid, '7', { afterMs: 20_000 })
    },
  })
  const billing = open({ service: 'billing', publishes: [placed, paid], handlers: [reply] })
  await Promise.all([orders.start(), billing.start(), world.pass(1000)])
  await billing.publish(placed, '7')
  await world.pass(10_000)
  expect(await orders.storage.outbox.purge({ states: ['succeeded'] })).toBe(1)
  await world.pass(20 * 60_000)
  const state = (await orders.readSaga(saga, '7'))?.state
  await Promise.all([orders.stop(), billing.stop(), world.pass(30_000)])
  expect(state).toBe('paid')
})
