import { afterEach, expect, it, jest } from '@jest/globals'
import { createBus, publishBatch, sendBatch } from '@litebus/bus'
import { defineContract, defineHandler, silentLogger } from '@litebus/core'
import { postgresStorage } from '@litebus/storage-postgres'
import pg from 'pg'
import { postgres } from '../../../support/services/index.ts'

const server = await postgres()
const job = defineContract<number>({ name: 'job', version: 1 })
const numbers = Array.from({ length: 200 }, (_, n) => n)
const entries = numbers.map((message) => ({ message }))

afterEach(() => void jest.restoreAllMocks())

async function open(scope: AsyncDisposableStack) {
  const storage = postgresStorage({ connection: scope.use(await server.createDatabase()).url })
  const handled = { default: [] as number[], mail: [] as number[] }
  const handlers = Object.entries(handled).map(([group, list]) =>
    defineHandler({ contract: job, group, handle: (n) => void list.push(n) }),
  )
  const bus = scope.use(createBus({ storage, handlers, logger: silentLogger }))
  await bus.prepare()
  return { bus, handled: () => bus.drain().then(() => handled) }
}

it('writes a batch for all groups in one statement and in order, alone or in a transaction', async () => {
  await using scope = new AsyncDisposableStack()
  const { bus, handled } = await open(scope)
  const query = jest.spyOn(pg.Client.prototype, 'query')
  await publishBatch(bus, job, entries.slice(0, 100), { orderingKey: 'k' })
  await bus.transaction((transaction) =>
    sendBatch(bus, job, entries.slice(100), { orderingKey: 'k', transaction }),
  )
  expect(query.mock.calls.filter(([one]) => JSON.stringify(one, ['text']).includes('append'))).toHaveLength(2)
  expect(await handled()).toEqual({ default: numbers, mail: numbers })
})

it('stores nothing of a batch after a conflict or a rollback, and all of one that is not awaited', async () => {
  await using scope = new AsyncDisposableStack()
  const { bus, handled } = await open(scope)
  const strict = { message: -1, options: { idempotency: { key: 'once', mode: 'strict' } } } as const
  await bus.transaction(() => Promise.resolve(void sendBatch(bus, job, [strict, { message: -1 }])))
  const conflict = () =>
    expect(sendBatch(bus, job, [...entries, strict])).rejects.toMatchObject({ code: 'IDEMPOTENCY_CONFLICT' })
  await conflict()
  await bus.transaction(conflict)
  const failing = () => {
    void sendBatch(bus, job, entries)
    return Promise.reject(new Error('failed'))
  }
  await expect(bus.transaction(failing)).rejects.toThrow('failed')
  expect(await handled()).toEqual({ default: [-1, -1], mail: [-1, -1] })
})

it('takes the largest batch, with an idempotency key for each message', async () => {
  await using scope = new AsyncDisposableStack()
  const { bus } = await open(scope)
  const all = Array.from({ length: 10_000 }, (_, n) => ({
    message: n,
    options: { idempotency: { key: String(n) } },
  }))
  expect(new Set((await sendBatch(bus, job, all)).map(({ id }) => id)).size).toBe(10_000)
})
