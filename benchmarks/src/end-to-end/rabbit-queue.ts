import { connect, type ConsumeMessage } from 'amqplib'
import type { OrderPlaced, Setting } from './side.ts'

/** An event with the id by which a receiver recognizes a repetition. */
export interface Envelope {
  readonly messageId: string
  readonly event: OrderPlaced
}

/** The use of RabbitMQ by the sides without LiteBus. An error ends the process. */
export interface RabbitQueue {
  /** Resolves when the broker has confirmed. */
  publish(envelope: Envelope): Promise<void>
  /** Acknowledges each message after `handle`. */
  consume(handle: (envelope: Envelope) => Promise<unknown>): Promise<void>
}

const prefetch = 100

/** Declares a quorum queue for persistent messages, which is as durable as the default of LiteBus. */
export async function openRabbitQueue({ brokerUrl, stream }: Setting): Promise<RabbitQueue> {
  const connection = await connect(brokerUrl, { noDelay: true })
  const channel = await connection.createConfirmChannel()
  await channel.assertQueue(stream, { durable: true, arguments: { 'x-queue-type': 'quorum' } })
  return {
    publish({ messageId, event }) {
      const confirmed = Promise.withResolvers<undefined>()
      const body = Buffer.from(JSON.stringify(event))
      channel.publish('', stream, body, { messageId, persistent: true }, (cause: unknown) => {
        if (cause === null) confirmed.resolve(undefined)
        else confirmed.reject(new Error('expected the broker to confirm', { cause }))
      })
      return confirmed.promise
    },
    async consume(handle) {
      const receive = async (message: ConsumeMessage | null): Promise<void> => {
        if (message === null) throw new Error('expected a message, found the consumer cancelled')
        const event = JSON.parse(message.content.toString()) as OrderPlaced
        await handle({ messageId: String(message.properties.messageId), event })
        channel.ack(message)
      }
      await channel.prefetch(prefetch)
      await channel.consume(stream, (message) => void receive(message))
    },
  }
}
