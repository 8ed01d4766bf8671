import { expect, it } from '@jest/globals'
import { createBus, type BusOptions } from '@litebus/bus'
import { defineContract, defineHandler } from '@litebus/core'
import { postgresStorage, type PostgresTransaction } from '@litebus/storage-postgres'
import { postgres } from '../../../support/services/index.ts'

const server = await postgres()
const job = defineContract<string>({ name: 'job', version: 1 })
const once = { idempotency: { key: 'a' } }

async function database(scope: AsyncDisposableStack) {
  const { url } = scope.use(await server.createDatabase())
  const seen: string[] = []
  const start = async (options: Partial<BusOptions<PostgresTransaction>>, place = {}) => {
    const handlers = [
      defineHandler({
        contract: job,
        handle: (text) => void seen.push(`${String(options.service)} ${text}`),
      }),
    ]
    const bus = scope.use(
      createBus({
        storage: postgresStorage({ connection: url, ...place }),
        handlers,
        ...options,
      }),
    )
    await bus.start()
    return bus
  }
  return { seen, start }
}

it('two services on one database share neither messages nor idempotency keys', async () => {
  await using scope = new AsyncDisposableStack()
  const { seen, start } = await database(scope)
  const buses = await Promise.all([start({ service: 'billing' }), start({ service: 'e-mail' })])
  for (const [n, bus] of buses.entries()) {
    await bus.send(job, String(n), once)
    await bus.drain()
  }
  expect(seen).toEqual(['billing 0', 'e-mail 1'])
})

it('a service that gets a name keeps its rows, and no other service takes them', async () => {
  await using scope = new AsyncDisposableStack()
  const { seen, start } = await database(scope)
  const unnamed = await start({ sendOnly: true })
  await unnamed.send(job, 'before', once)
  const named = await start({ service: 'billing', sendOnly: true })
  expect(await named.send(job, 'before', once)).toMatchObject({ outcome: 'alreadySent' })
  await unnamed.send(job, 'during')
  await (await start({ service: 'mail' })).drain()
  await (await start({ service: 'billing' })).drain()
  expect(seen.toSorted()).toEqual(['billing before', 'billing during'])
})

it('a received message proves ownership only by its source', async () => {
  await using scope = new AsyncDisposableStack()
  const { seen, start } = await database(scope)
  await (
    await start({ sendOnly: true })
  ).send(job, 'received', { sourceId: '1', idempotency: { key: 'ingress:billing:1' } })
  await expect(start({ service: 'mail' })).rejects.toThrow("schema: 'litebus_mail' if not")
  await (await start({ service: 'billing' })).drain()
  expect(seen).toEqual(['billing received'])
})

it('a service that knows only some of the stored contracts is asked, and one with other contracts is not', async () => {
  await using scope = new AsyncDisposableStack()
  const { start } = await database(scope)
  const [other, third] = [
    defineContract({ ...job, name: 'other' }),
    defineContract({ ...job, name: 'third' }),
  ]
  const unnamed = await start({ sendOnly: true, sends: [other] })
  await unnamed.schedule(job, '', { key: 'a', afterMs: 0 })
  await unnamed.send(other, '')
  await expect(start({ service: 'some' })).rejects.toThrow("schema: 'litebus' if they do")
  await expect(start({ service: 'web', handlers: [], sends: [third] })).rejects.toThrow('found that they may')
  await start({
    service: 'unrelated',
    handlers: [defineHandler({ contract: third, handle: () => undefined })],
  })
})

it('a second service on an explicit schema is refused', async () => {
  await using scope = new AsyncDisposableStack()
  const { start } = await database(scope)
  await start({ service: 'billing' }, { schema: 'shared' })
  await expect(start({ service: 'mail' }, { schema: 'shared' })).rejects.toThrow('belongs to billing')
})

it('bus.transaction commits with its result, and rolls back with its error', async () => {
  await using scope = new AsyncDisposableStack()
  const { seen, start } = await database(scope)
  const bus = await start({ service: 'billing' })
  const divide = (by: string) =>
    bus.transaction(async (transaction) => {
      await bus.send(job, by, { transaction })
      return (await transaction.query('select 6 / $1::int as n', [by])).rows
    })
  expect(await divide('2')).toEqual([{ n: 3 }])
  await expect(divide('0')).rejects.toMatchObject({ code: '22012' })
  await bus.drain()
  expect(seen).toEqual(['billing 2'])
})
