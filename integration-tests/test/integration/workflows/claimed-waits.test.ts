import { createBus, defineWorkflow, sendSignal } from '@litebus/bus'
import { expect, it } from '@jest/globals'
import { defineContract, defineHandler, defineJob, silentLogger as logger } from '@litebus/core'
import { postgresStorage } from '@litebus/storage-postgres'
import pg from 'pg'
import { until } from '../../../support/services/eventually.ts'
import { postgres } from '../../../support/services/index.ts'

const server = await postgres()
const [order, parent, child] = ['order', 'parent', 'child'].map((name) =>
  defineJob<unknown, unknown>({ name, version: 1 }),
) as [Job, Job, Job]
type Job = ReturnType<typeof defineJob<unknown, unknown>>
const [paid, noted] = ['paid', 'noted'].map((name) => defineContract<string>({ name, version: 1 })) as [
  Signal,
  Signal,
]
type Signal = ReturnType<typeof defineContract<string>>
const hour = 3_600_000

/** A service without a periodic poll, so that a lost wake-up fails the test. `claimed` has the ids that came without a poll. */
async function startService(scope: AsyncDisposableStack) {
  const { url } = scope.use(await server.migratedDatabase())
  const client = scope.adopt(new pg.Client(url), (one) => one.end())
  await client.connect()
  const storage = postgresStorage({ connection: url, logger })
  const claimed = new Set<string>()
  const lease: typeof storage.inbox.lease = async (request) => {
    const batch = await storage.inbox.lease(request)
    if (request.claim) for (const { message } of batch.envelopes) claimed.add(message.id)
    return batch
  }
  const effects: unknown[] = []
  const handlers = [
    defineWorkflow({
      contract: order,
      onWait: 'holdKey',
      async handle(name, { step, receive }) {
        await step('reserve', () => void effects.push(name))
        return receive('payment', paid, { timeoutMs: hour })
      },
    }),
    defineWorkflow({
      contract: parent,
      async handle(_, { run }) {
        const ids = []
        for (let index = 0; index < 10; index++)
          ids.push((await run(`child ${String(index)}`, child, index)).id)
        return ids
      },
    }),
    defineHandler({ contract: child, handle: (index) => index }),
  ]
  const inbox = { ...storage.inbox, lease }
  const bus = scope.use(
    createBus({ storage: { ...storage, inbox }, handlers, worker: { pollMs: hour / 6 }, logger }),
  )
  await bus.start()
  const count = async (from: string) => (await client.query(`select from litebus.${from}`)).rowCount
  const waitingOrder = async (options = {}) => {
    const before = (await count("inbox_queue where due_at > now() + interval '1 minute'")) ?? 0
    const { id } = await bus.send(order, crypto.randomUUID(), options)
    await until(
      async () => (await count("inbox_queue where due_at > now() + interval '1 minute'")) === before + 1,
    )
    claimed.delete(id)
    return id
  }
  const resultOf = async (id: string, job = order) => bus.jobOf(job, id).wait({ timeoutMs: hour })
  return { bus, client, claimed, effects, count, waitingOrder, resultOf }
}

const received = { state: 'succeeded', result: { state: 'received', payload: 'card' } }

it.each(['by its id', 'by its key', 'in a transaction of the bus'])(
  'the commit of a signal claims the waiting job: %s',
  async (how) => {
    await using scope = new AsyncDisposableStack()
    const { bus, claimed, effects, count, waitingOrder, resultOf } = await startService(scope)
    let orders = 0
    // A claim is only a shortcut, which a stalled process can miss.
    await until(async () => {
      const idempotencyKey = String((orders += 1))
      const id = await waitingOrder({ idempotency: { key: idempotencyKey } })
      const send = () =>
        sendSignal(bus, paid, 'card', { job: order, ...(how === 'by its key' ? { idempotencyKey } : { id }) })
      expect(await (how === 'in a transaction of the bus' ? bus.transaction(send) : send())).toBe('sent')
      expect(await resultOf(id)).toMatchObject(received)
      return claimed.has(id)
    })
    expect([effects.length, await count('inbox_wake_up')]).toEqual([orders, 0])
  },
)

it('leaves a job asleep for a signal that it does not wait for, and after a rollback', async () => {
  await using scope = new AsyncDisposableStack()
  const { bus, claimed, count, waitingOrder, resultOf } = await startService(scope)
  const id = await waitingOrder()
  await sendSignal(bus, noted, 'late', { job: order, id })
  const rolledBack = bus.transaction(async () => {
    await sendSignal(bus, paid, 'cash', { job: order, id })
    throw new Error('declined')
  })
  await expect(rolledBack).rejects.toThrow('declined')
  expect([claimed.has(id), await count("inbox_queue where due_at > now() + interval '1 minute'")]).toEqual([
    false,
    1,
  ])
  await sendSignal(bus, paid, 'card', { job: order, id })
  expect(await resultOf(id)).toMatchObject(received)
})

it('wakes the jobs that a commit cannot claim: one with an ordering key, and several at once', async () => {
  await using scope = new AsyncDisposableStack()
  const { bus, claimed, waitingOrder, resultOf } = await startService(scope)
  const [keyed, ...others] = [
    await waitingOrder({ orderingKey: 'a' }),
    await waitingOrder(),
    await waitingOrder(),
  ]
  await sendSignal(bus, paid, 'card', { job: order, id: keyed })
  expect(await resultOf(keyed)).toMatchObject(received)
  await bus.transaction(async () => {
    for (const id of others) await sendSignal(bus, paid, 'card', { job: order, id })
  })
  for (const id of others) expect(await resultOf(id)).toMatchObject(received)
  expect([keyed, ...others].filter((id) => claimed.has(id))).toEqual([])
})

it('stores and delivers a signal whose claim fails', async () => {
  await using scope = new AsyncDisposableStack()
  const { bus, client, waitingOrder, resultOf } = await startService(scope)
  const id = await waitingOrder()
  await client.query('drop function litebus.inbox_claim_woken')
  expect(await sendSignal(bus, paid, 'card', { job: order, id })).toBe('sent')
  expect(await resultOf(id)).toMatchObject(received)
})

it('claims sequential children at their write', async () => {
  await using scope = new AsyncDisposableStack()
  const { bus, claimed, resultOf } = await startService(scope)
  await until(async () => {
    const { result } = (await resultOf((await bus.send(parent, '')).id, parent)) as { result: string[] }
    expect(new Set(result).size).toBe(10)
    return result.every((id) => claimed.has(id))
  })
})
