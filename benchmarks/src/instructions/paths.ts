/* The counted programs. Each has a bare loop beside it, with as many statements and without LiteBus. */
import { createBus } from '@litebus/bus'
import { defineContract, defineTransactionalHandler } from '@litebus/core'
import { postgresStorage, trackTransactions, type PostgresTransaction } from '@litebus/storage-postgres'
import { postgresTransport } from '@litebus/transport-postgres'
import pg from 'pg'
import type { OrderPlaced } from '../end-to-end/side.ts'
import { inTransaction } from '../harness/in-transaction.ts'
import { realMessages, type Meter } from './meter.ts'

interface Path {
  /** Fills an empty database. */
  prepare(connection: string): Promise<void>
  product(connection: string, count: Meter['count']): Promise<void>
  bare(connection: string, count: Meter['count']): Promise<void>
}

const note = 'x'.repeat(260)
const eventOf = (id: number): OrderPlaced => ({ id, at: 1_800_000_000_000.5, note })

const fail = (message: string, fields?: object): void => {
  process.stderr.write(`expected no warning, found: ${message} ${JSON.stringify(fields)}\n`)
  process.exit(1)
}
/** A wrong answer of the stub would send the product down a failure path, which must not be counted in silence. */
const logger = { debug: () => undefined, info: () => undefined, warn: fail, error: fail }

const event = defineContract<OrderPlaced>({ name: 'order-placed', version: 1, stream: 'orders' })
const shopOf = (connection: string) =>
  createBus({
    service: 'shop',
    storage: postgresStorage({ connection }),
    transport: postgresTransport({ connection }),
    publishes: [event],
    logger,
  })

/** An event with an ordering key, in a transaction of the application. The bus is not started, so no relay runs. */
const send: Path = {
  async prepare(connection) {
    await shopOf(connection).start()
  },
  async product(connection, count) {
    const pool = trackTransactions(new pg.Pool({ connectionString: connection }))
    const bus = shopOf(connection)
    for (let id = 0; count(); id++)
      await inTransaction(pool, (transaction) =>
        bus.publish(event, eventOf(id), { transaction, orderingKey: String(id) }),
      )
  },
  async bare(connection, count) {
    const pool = new pg.Pool({ connectionString: connection })
    while (count()) await inTransaction(pool, (client) => client.query('select $1::text', [note]))
  },
}

const order = defineContract<OrderPlaced>({ name: 'order-placed', version: 1 })
const insert = 'insert into invoices values ($1)'
const billingOf = (connection: string, count: Meter['count']) => {
  const handler = defineTransactionalHandler<OrderPlaced, PostgresTransaction>({
    contract: order,
    async handle({ id }, { transaction }) {
      count()
      await transaction.query(insert, [id])
    },
  })
  return createBus({ storage: postgresStorage({ connection }), handlers: [handler], logger })
}

/** A transactional handler with one insert, behind an endless backlog with one key for each message. */
const handler: Path = {
  async prepare(connection) {
    await new pg.Pool({ connectionString: connection }).query('create table invoices (id int not null)')
    await postgresStorage({ connection }).schema.migrate()
    const entries = Array.from({ length: 10 * realMessages }, (_, id) => ({
      message: eventOf(id),
      options: { orderingKey: String(id) },
    }))
    await billingOf(connection, () => true).sendBatch(order, entries)
  },
  async product(connection, count) {
    await billingOf(connection, count).start()
  },
  async bare(connection, count) {
    const client = await new pg.Pool({ connectionString: connection }).connect()
    await client.query('begin')
    for (let id = 0; count(); id++) {
      await client.query(insert, [id])
      await client.query(`select ${String(id)}; commit; begin`)
    }
  },
}

export const paths = { send, handler }
