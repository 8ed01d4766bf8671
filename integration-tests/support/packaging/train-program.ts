/**
 * A service that shares its database, queues and tables with other instances. It enqueues numbered messages under its
 * own ordering keys, half to each queue, relays and handles the messages it leases, and consumes one queue.
 */
export const trainProgram: string = `
import { defineContract, defineTransactionalHandler } from '@litebus/core'
import { createInbox, createInboxProcessor } from '@litebus/inbox'
import { createIngress } from '@litebus/ingress'
import { createOutbox, createOutboxProcessor } from '@litebus/outbox'
import { postgresStorage } from '@litebus/storage-postgres'
import { amqpTransport } from '@litebus/transport-amqp'
import pg from 'pg'

const { NAME, READS, SEND_MS, AMQP_URL, DATABASE_URL } = process.env
const queues = ['trains-0', 'trains-1']
const contract = defineContract({ name: 'numbered', version: 1 })
const pool = new pg.Pool({ connectionString: DATABASE_URL })
pool.on('error', console.error)
const storage = postgresStorage({ pool })
const topology = { queues: [...queues.map((name) => ({ name, ordered: true })), { name: 'dead', deliveryLimit: 1000 }] }
const transport = amqpTransport({ url: AMQP_URL, topology })

const inbox = createInbox({ store: storage.inbox, contracts: [contract] })
await createIngress({ transport, source: READS, inbox, contracts: [contract], onDiscard: { deadLetter: 'dead' } }).start()
createOutboxProcessor({ store: storage.outbox, transport, routing: {}, retention: true }).start()
const handle = async ({ key, number }, { transaction, messageId }) => {
  const values = [key, number, messageId, NAME]
  await transaction.query('insert into handled (key, number, message_id, train) values ($1, $2, $3, $4)', values)
}
const handlers = [defineTransactionalHandler({ contract, handle })]
createInboxProcessor({ store: storage.inbox, handlers, retention: true }).start()

const outbox = createOutbox({ store: storage.outbox, contracts: [contract] })
const end = Date.now() + Number(SEND_MS)
for (let number = 0; Date.now() < end; number += 1) {
  for (const index of [0, 1, 2, 3]) {
    const key = NAME + '-' + index
    const client = await pool.connect()
    await client.query('begin')
    await client.query('insert into sent (key, number) values ($1, $2)', [key, number])
    const options = { transaction: client, orderingKey: key, topic: queues[index % 2] }
    await outbox.enqueue(contract, { key, number }, options)
    await client.query('commit')
    client.release()
  }
  await new Promise((resolve) => setTimeout(resolve, 50))
}
await pool.query('insert into finished (train) values ($1)', [NAME])
`
