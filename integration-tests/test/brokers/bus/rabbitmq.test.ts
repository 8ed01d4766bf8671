import { expect, test } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineContract, defineTransactionalHandler, silentLogger } from '@litebus/core'
import { postgresStorage, type PostgresTransaction } from '@litebus/storage-postgres'
import { amqpTransport } from '@litebus/transport-amqp'
import pg from 'pg'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { eventually } from '../../../support/services/eventually.ts'

const orderPlaced = defineContract<{ id: string }>({ name: 'order-placed', version: 1 })

await describeWithServices('the bus', ['postgres', 'rabbitmq'], ({ postgres, rabbitmq }) => {
  test('carries what was committed from one service to another, and nothing else', async () => {
    await using database = await postgres.createDatabase()
    await using vhost = await rabbitmq.createVhost()
    const pool = new pg.Pool({ connectionString: database.url })
    await pool.query('create table invoices (id text)')
    const issueInvoice = defineTransactionalHandler({
      contract: orderPlaced,
      handle: async ({ id }, { transaction }: { readonly transaction: PostgresTransaction }) => {
        await transaction.query('insert into invoices (id) values ($1)', [id])
      },
    })
    const transport = () =>
      amqpTransport({ url: vhost.url, topology: { queues: [{ name: 'billing', ordered: true }] } })
    await using billing = createBus({
      storage: postgresStorage({ pool, schema: 'billing' }),
      transport: transport(),
      source: 'billing',
      ingress: { trustTenant: true },
      handlers: [issueInvoice],
      logger: silentLogger,
    })
    await using orders = createBus({
      storage: postgresStorage({ pool, schema: 'orders' }),
      transport: transport(),
      sends: [orderPlaced],
      routing: { resolve: () => ({ destination: 'billing' }) },
      requireTransaction: true,
      logger: silentLogger,
    })
    await Promise.all([billing.start(), orders.start()])
    const client = await pool.connect()
    for (const [id, end] of [
      ['1', 'rollback'],
      ['2', 'commit'],
    ] as const) {
      await client.query('begin')
      await orders.send(orderPlaced, { id }, { transaction: client, orderingKey: 'customer' })
      await client.query(end)
    }
    client.release()
    const invoices = async () => (await pool.query<{ id: string }>('select id from invoices')).rows
    await eventually(
      async () => {
        expect(await invoices()).toEqual([{ id: '2' }])
      },
      { expectation: 'one invoice' },
    )
    const reports = await Promise.all([orders.stop(), billing.stop()])
    expect(reports.map(({ outcome }) => outcome)).toEqual(['graceful', 'graceful'])
    await pool.end()
  }, 60_000)
})
