import { expect, it } from '@jest/globals'
import { postgresStorage } from '@litebus/storage-postgres'
import { connect } from 'amqplib'
import pg from 'pg'
import { newStream, startService } from '../../../support/processes/service-process.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { eventually } from '../../../support/services/index.ts'

const contract = { 'litebus-contract-name': 'order-placed', 'litebus-contract-version': '1' }
const json = (value: unknown): Buffer => Buffer.from(JSON.stringify(value))

async function messagesIn(url: string, queue: string): Promise<number> {
  const connection = await connect(url)
  try {
    const channel = await connection.createChannel()
    return (await channel.checkQueue(queue)).messageCount
  } finally {
    await connection.close()
  }
}

await describeWithServices(
  'publishers that are not LiteBus',
  ['postgres', 'rabbitmq', 'foreignPublishers'],
  ({ postgres, rabbitmq, foreignPublishers: { pika, amqpTools } }) => {
    it('are handled when they send id and contract, and otherwise kept as dead letters while the service keeps running', async () => {
      await using database = await postgres.createDatabase()
      await using vhost = await rabbitmq.createVhost()
      const stream = newStream()
      const queue = `billing.from.${stream}`
      await using billing = await startService('billing', {
        DATABASE_URL: database.url,
        AMQP_URL: vhost.url,
        STREAM: stream,
      })
      const pool = new pg.Pool({ connectionString: database.url, max: 1 })
      await using cleanup = new AsyncDisposableStack()
      cleanup.defer(() => pool.end())
      const invoiced = async (): Promise<string[]> => {
        const { rows } = await pool.query<{ order_id: string }>(
          'select order_id from invoices order by order_id',
        )
        return rows.map((row) => row.order_id)
      }
      const { inbox } = cleanup.use(postgresStorage({ pool, schema: 'litebus_billing', listen: false }))

      await pika(vhost.url, [
        { queue, body: json({ orderId: 'pika-1 ž' }), headers: contract, messageId: 'p-1' },
        {
          queue,
          body: json({ orderId: 'pika-2' }),
          headers: { ...contract, 'litebus-contract-version': 1, nested: { a: [1, 2] } },
          messageId: 'p-2',
        },
        { queue, body: json({ orderId: 'pika-1 ž' }), headers: contract, messageId: 'p-1' },
        { queue, body: json({ orderId: 'no headers' }), messageId: 'p-3' },
        {
          queue,
          body: json({ orderId: 'unknown' }),
          headers: { ...contract, 'litebus-contract-name': 'unknown' },
          messageId: 'p-4',
        },
        { queue, body: Buffer.from('{"orderId":'), headers: contract, messageId: 'p-5' },
        { queue, body: json({ orderId: 'no id' }), headers: contract },
        {
          queue,
          body: json({ orderId: 'large', padding: 'x'.repeat(1024 * 1024) }),
          headers: contract,
          messageId: 'p-6',
        },
        { queue, body: json({ orderId: 7 }), headers: contract, messageId: 'p-7' },
      ])
      await amqpTools(vhost.url, {
        queue,
        body: json({ orderId: 'amqp-tools without id' }),
        headers: contract,
      })
      await amqpTools(vhost.url, {
        queue,
        body: json({ orderId: 'amqp-tools' }),
        headers: { ...contract, 'litebus-message-id': 't-1' },
      })
      await pika(vhost.url, [
        { queue, body: json({ orderId: 'still going' }), headers: contract, messageId: 'p-8' },
      ])

      await eventually(
        async () => {
          expect(await invoiced()).toEqual(['amqp-tools', 'pika-1 ž', 'pika-2', 'still going'])
        },
        { expectation: 'the valid orders' },
      )
      // The unknown contract is an event that billing has not subscribed to, so it is skipped.
      await eventually(
        async () => {
          const { records } = await inbox.query({ states: ['parked'] })
          expect(records.map(({ message }) => message.contractName).toSorted()).toEqual([
            'litebus.unreadable',
            'litebus.unreadable',
            'litebus.unreadable',
            'order-placed',
            'order-placed',
          ])
          expect(await messagesIn(vhost.url, `${queue}.dead`)).toBe(1)
        },
        { expectation: 'five dead letters in the inbox, and the oversized one on the broker' },
      )
      const { rows } = await pool.query<{ n: number }>('select count(*)::int as n from handler_runs')
      expect(rows[0]?.n).toBe(4)
      expect((await fetch(`${billing.url}/health/ready`)).status).toBe(200)
      expect(JSON.stringify(billing.log)).not.toMatch(/no headers|unknown"|padding|xxx/)
      expect(await billing.terminate()).toBe(0)
    }, 60_000)
  },
)
