import { expect, it, jest } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineHandler, silentLogger, type HandlerContext } from '@litebus/core'
import type { NewMessage } from '@litebus/core/adapter'
import { postgresStorage } from '@litebus/storage-postgres'
import { knexStorage as ownKnexStorage } from '@litebus/storage-postgres/knex'
import knex from 'knex'
import pg from 'pg'
import { ConnectionBudget } from '../../../../packages/storage-postgres/src/pool/connection-budget.ts'
import { postgres } from '../../../support/services/index.ts'

// The imports that follow load second copies of their packages, and of core.
jest.resetModules()
const { createOutbox } = await import('@litebus/outbox')
const { knexStorage } = await import('@litebus/storage-postgres/knex')
const other = await import('../../../../packages/storage-postgres/src/pool/connection-budget.ts')

const server = await postgres()
const contract = { name: 'order', version: 1 }

it('two copies divide the connections of a pool with one budget', () => {
  const pool = new pg.Pool()
  expect(other.ConnectionBudget).not.toBe(ConnectionBudget)
  expect(other.ConnectionBudget.of(pool)).toBe(ConnectionBudget.of(pool))
})

it('a writer on another core learns of a rollback, so that a retry sends nothing twice', async () => {
  await using database = await server.migratedDatabase()
  const storage = postgresStorage({ connection: database.url })
  const outbox = createOutbox({ store: storage.outbox, contracts: [contract], logger: silentLogger })
  const retried = Promise.withResolvers<undefined>()
  const handle = async (_: unknown, from: HandlerContext): Promise<void> => {
    const send = (rollsBack: boolean) =>
      bus.transaction(async (transaction) => {
        await outbox.enqueue(contract, 1, { from, transaction })
        if (rollsBack) throw new Error('a conflict')
      })
    if (from.attempt === 1) await send(true).catch(() => undefined)
    await send(false)
    if (from.attempt === 1) throw new Error('a failure after the commit')
    retried.resolve(undefined)
  }
  await using bus = createBus({
    storage,
    logger: silentLogger,
    worker: { backoff: { initialDelayMs: 1 } },
    handlers: [defineHandler({ contract, handle })],
  })
  await bus.start()
  await bus.send(contract, 1)
  await retried.promise
  expect((await storage.outbox.query({})).records).toHaveLength(1)
})

it('a write that a rollback overtakes ends alike with the ORM adapter of either copy', async () => {
  await using scope = new AsyncDisposableStack()
  const { url } = scope.use(await server.migratedDatabase())
  const storage = scope.use(postgresStorage({ connection: url, listen: false }))
  const orm = scope.adopt(knex({ client: 'pg', connection: url }), (own) => own.destroy())
  const outcomes = []
  for (const adapt of [ownKnexStorage, knexStorage]) {
    const transaction = await orm.transaction()
    const rows = Promise.withResolvers<NewMessage[]>()
    const written = adapt(storage).inbox.appendWhenReady(rows.promise, { transaction }).catch(String)
    await transaction.raw('select 1')
    await transaction.rollback()
    rows.resolve([
      { id: crypto.randomUUID(), contractName: 'order', contractVersion: 1, body: Buffer.from('1') },
    ])
    outcomes.push(await written)
  }
  expect(outcomes[1]).toEqual(outcomes[0])
  expect((await storage.inbox.query({})).records).toEqual([])
})
