import { expect, test } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineContract, defineTransactionalHandler } from '@litebus/core'
import { postgresStorage, type PostgresTransaction } from '@litebus/storage-postgres'
import { memoryBroker, memoryTransport } from '@litebus/transport-memory'
import pg from 'pg'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { eventually } from '../../../support/services/eventually.ts'

const orderPlaced = defineContract<{ id: string }>({ name: 'order-placed', version: 1 })

await describeWithServices('two buses with default options', ['postgres'], ({ postgres }) => {
  test('invoice each committed order once and in order, although a handler fails after its write', async () => {
    await using resources = new AsyncDisposableStack()
    const openDatabase = async (): Promise<pg.Pool> => {
      const { url } = resources.use(await postgres.createDatabase())
      const pool = new pg.Pool({ connectionString: url }).on('error', () => undefined)
      return resources.adopt(pool, () => pool.end())
    }
    const [ordersPool, billingPool] = [await openDatabase(), await openDatabase()]
    await billingPool.query('create table invoices (position serial, id text)')
    const broker = memoryBroker({ queues: [{ name: 'billing' }] })
    const runs: string[] = []
    const issueInvoice = defineTransactionalHandler({
      contract: orderPlaced,
      async handle({ id }, { transaction }: { readonly transaction: PostgresTransaction }) {
        await transaction.query('insert into invoices (id) values ($1)', [id])
        runs.push(id)
        if (runs.length === 1) throw new Error('the first attempt fails')
      },
    })
    await using orders = createBus({
      storage: postgresStorage({ pool: ordersPool }),
      transport: memoryTransport({ broker }),
      sends: [orderPlaced],
      routing: { resolve: () => ({ destination: 'billing' }) },
    })
    await using billing = createBus({
      storage: postgresStorage({ pool: billingPool }),
      transport: memoryTransport({ broker }),
      source: 'billing',
      ingress: { trustTenant: true },
      handlers: [issueInvoice],
    })
    await Promise.all([orders.start(), billing.start()])

    const transaction = resources.adopt(await ordersPool.connect(), (client) => {
      client.release()
    })
    for (const [id, end] of Object.entries({ a: 'commit', b: 'rollback', c: 'commit' })) {
      await transaction.query('begin')
      await orders.send(orderPlaced, { id }, { transaction, orderingKey: 'customer' })
      await transaction.query(end)
    }

    await eventually(
      async () => {
        const { rows } = await billingPool.query('select id from invoices order by position')
        expect(rows).toEqual([{ id: 'a' }, { id: 'c' }])
      },
      { expectation: 'one invoice per committed order' },
    )
    expect(runs).toEqual(['a', 'a', 'c'])
  })
})
