import type { Transport } from '@litebus/core'
import { amqpTransport } from '@litebus/transport-amqp'
import { memoryBroker, memoryTransport } from '@litebus/transport-memory'
import { connect } from 'amqplib'
import { demo } from './demo-settings.ts'
import { within } from './within.ts'

/** How long a real broker may take to respond. */
const timeoutMs = 10_000

/** The broker of the demonstration. Disposing of it deletes the demonstration's queues and exchange. */
export interface DemoBroker extends AsyncDisposable {
  /** Creates a transport for one service. */
  connect(): Transport
}

/**
 * Opens the in-memory broker, or RabbitMQ if there is a URL.
 *
 * @throws Error if the broker does not respond or rejects the login.
 */
export async function openBroker(url: string | undefined): Promise<DemoBroker> {
  if (url === undefined) {
    const broker = memoryBroker()
    return { connect: () => memoryTransport({ broker }), [Symbol.asyncDispose]: () => Promise.resolve() }
  }
  await using transport = amqpTransport({ url, connectTimeoutMs: timeoutMs })
  await within(timeoutMs, 'the broker of --broker to answer', transport.probe())
  return {
    connect: () => amqpTransport({ url }),
    [Symbol.asyncDispose]: () => within(timeoutMs, 'the broker to delete the queues', deleteTopology(url)),
  }
}

async function deleteTopology(url: string): Promise<void> {
  const connection = await connect(url)
  try {
    const channel = await connection.createChannel()
    await channel.deleteQueue(demo.queue)
    await channel.deleteQueue(`${demo.queue}.dead`)
    await channel.deleteExchange(`${demo.stream}.events`)
  } finally {
    await connection.close()
  }
}
