import { expect, it } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineBatchHandler, defineContract, defineHandler, silentLogger } from '@litebus/core'
import { postgresStorage } from '@litebus/storage-postgres'
import { knexStorage } from '@litebus/storage-postgres/knex'
import createKnex, { type Knex } from 'knex'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { eventually } from '../../../support/services/index.ts'

const contract = defineContract<{ id: string }>({ name: 'order-placed', version: 1 })

await describeWithServices('a bus on the stores of a library', ['postgres'], ({ postgres }) => {
  it('migrates, sends in its transactions, and closes the storage', async () => {
    await using scope = new AsyncDisposableStack()
    const { url } = scope.use(await postgres.migratedDatabase())
    const knex = scope.adopt(createKnex({ client: 'pg', connection: url }), (own) => own.destroy())
    const storage = postgresStorage({ connection: url })
    const { promise: handled, resolve } = Promise.withResolvers<{ id: string }>()
    const handlers = [defineHandler({ contract, handle: resolve })]
    const bus = scope.use(createBus({ storage: knexStorage(storage), handlers, logger: silentLogger }))
    await bus.start()
    await knex.transaction((transaction) => bus.send(contract, { id: '7' }, { transaction }))
    expect(await handled).toEqual({ id: '7' })
    await bus.stop()
    await expect(storage.inbox.probe()).rejects.toMatchObject({ code: 'STORE_UNAVAILABLE' })
    await expect(storage.close()).resolves.toBeUndefined()
  })

  it('lends one transaction of the library to a batch handler', async () => {
    await using scope = new AsyncDisposableStack()
    const { url } = scope.use(await postgres.migratedDatabase())
    const knex = scope.adopt(createKnex({ client: 'pg', connection: url }), (own) => own.destroy())
    await knex.raw('create table orders (id text, batch int)')
    const handler = defineBatchHandler<{ id: string }, Knex.Transaction>({
      contract,
      async handle(items, { transaction }) {
        await transaction('orders').insert(items.map(({ message }) => ({ ...message, batch: items.length })))
      },
    })
    const storage = knexStorage(postgresStorage({ connection: url }), knex)
    const bus = scope.use(createBus({ storage, handlers: [handler], logger: silentLogger }))
    await knex.transaction(async (transaction) => {
      for (const id of 'abc') await bus.send(contract, { id }, { transaction })
    })
    // A lease that is running during the commit would take only the rows that were written before it began.
    await bus.start()
    await eventually(
      async () => {
        expect(await knex('orders').pluck('batch')).toEqual([3, 3, 3])
      },
      { expectation: 'the batch to commit' },
    )
  })
})
