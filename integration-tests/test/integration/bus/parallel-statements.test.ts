import { expect, it } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineContract, defineHandler, silentLogger } from '@litebus/core'
import { postgresStorage } from '@litebus/storage-postgres'
import pg from 'pg'
import { postgres } from '../../../support/services/index.ts'

const server = await postgres()
const job = defineContract<number>({ name: 'job', version: 1 })
const numbers = Array.from({ length: 50 }, (_, n) => n)

it('runs parallel sends, statements and savepoints in order, without the query queue of pg', async () => {
  await using scope = new AsyncDisposableStack()
  const { url } = scope.use(await server.migratedDatabase())
  const pool = scope.adopt(new pg.Pool({ connectionString: url }), (own) => own.end())
  let overlaps = 0
  pool.on('connect', (client) => {
    const send = client.query.bind(client) as (...values: unknown[]) => Promise<unknown>
    let running = 0
    const query = (...values: unknown[]) => {
      if (running++ > 0) overlaps += 1
      return send(...values).finally(() => (running -= 1))
    }
    Object.assign(client, { query })
  })
  const handled: number[] = []
  const handlers = [defineHandler({ contract: job, handle: (n) => void handled.push(n) })]
  const bus = scope.use(createBus({ storage: postgresStorage({ pool }), handlers, logger: silentLogger }))
  await bus.prepare()
  const sendAll = () => Promise.all(numbers.map((n) => bus.send(job, n, { orderingKey: 'k' })))

  await expect(
    bus.transaction((transaction) => Promise.all([sendAll(), transaction.query('select 1 / 0')])),
  ).rejects.toThrow('division by zero')
  await bus.transaction(async (transaction) => {
    const reused = { text: 'select $1::int as n', values: [0] }
    const reads = numbers.map((n) =>
      (transaction as Pick<pg.PoolClient, 'query'>).query<{ n: number }>(
        Object.assign(reused, { values: [n] }),
      ),
    )
    await Promise.all([sendAll(), bus.transaction(() => transaction.query('select 1'))])
    expect((await Promise.all(reads)).map(({ rows }) => rows[0]?.n)).toEqual(numbers)
  })
  const interrupted: Promise<unknown>[] = []
  await expect(
    bus.transaction(() => {
      interrupted.push(...numbers.map((n) => bus.send(job, n)))
      return Promise.all([...interrupted, Promise.reject(new Error('no stock'))])
    }),
  ).rejects.toThrow('no stock')
  expect((await Promise.allSettled(interrupted)).at(-1)).toMatchObject({
    reason: { code: 'INVALID_OPERATION' },
  })
  expect(overlaps).toBe(0)
  await bus.drain()
  expect(handled).toEqual(numbers)
})
