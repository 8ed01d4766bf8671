import { EventEmitter } from 'node:events'
import type {
  AmqpDriverChannel,
  AmqpDriverConfirmChannel,
  AmqpDriverConnection,
  AmqpDriverMessage,
} from '@litebus/transport-amqp'

/** A request to the broker. */
export interface Question {
  /** Method of the channel. */
  readonly method: string
  /** Queue or exchange. */
  readonly name: string
  /** 1-based number of the connection. */
  readonly connection: number
}

/** How the broker refuses: by closing the channel, or the connection. */
export interface Refusal {
  readonly closes: 'channel' | 'connection'
  readonly code: number
  readonly text: string
}

/** Simulates a broker version that the tests do not run, following its documentation. */
export interface ScriptedBroker {
  /** Opens a connection. */
  connect(): Promise<AmqpDriverConnection>
  /** Everything that was asked. */
  readonly asked: readonly Question[]
  /** Connections that are open now. */
  readonly connections: number
  /** Settlements as they arrive, `reject 1 requeue` for example. */
  readonly settled: readonly string[]
  /** Sends a message to the latest consumer. */
  deliver(message: {
    readonly headers?: Readonly<Record<string, unknown>>
    readonly redelivered?: boolean
  }): void
  /** Ends the latest consumer, and leaves its channel open. */
  cancelConsumer(): void
}

/** Starts a scripted broker; `refuse` decides which requests it refuses. */
export function scriptBroker({
  version,
  messageCount = 0,
  refuse = () => undefined,
}: {
  readonly version: string
  readonly messageCount?: number
  readonly refuse?: (question: Question) => Refusal | undefined
}): ScriptedBroker {
  const asked: Question[] = []
  const settled: string[] = []
  const open = new Set<number>()
  let connections = 0
  let deliveryTag = 0
  let consumer: ((message: AmqpDriverMessage | null) => void) | undefined

  const openChannel = (connection: number, owner: EventEmitter): AmqpDriverConfirmChannel => {
    const channel = new EventEmitter()
    const ask = <T>(method: string, name: string, answer: T): Promise<T> => {
      const question = { method, name, connection }
      asked.push(question)
      const refusal = refuse(question)
      if (refusal === undefined) return Promise.resolve(answer)
      const { closes, code, text } = refusal
      const error = Object.assign(new Error(`Closed: ${String(code)} (X) with message "${text}"`), { code })
      if (closes === 'channel') {
        channel.emit('error', error)
        channel.emit('close')
        return Promise.reject(error)
      }
      // Same order as amqplib: channels close first, without a reason.
      const ended = Promise.reject<T>(new Error('Channel ended, no reply will be forthcoming'))
      open.delete(connection)
      owner.emit('error', error)
      channel.emit('close')
      owner.emit('close', error)
      return ended
    }
    const settle = (how: string) => (message: { readonly fields: { readonly deliveryTag: number } }) =>
      void settled.push(`${how} ${String(message.fields.deliveryTag)}`)
    const methods: Omit<AmqpDriverChannel, 'on'> = {
      assertQueue: (name) => ask('assertQueue', name, { messageCount: 0 }),
      checkQueue: (name) => ask('checkQueue', name, { messageCount, consumerCount: 0 }),
      assertExchange: (name) => ask('assertExchange', name, {}),
      checkExchange: (name) => ask('checkExchange', name, {}),
      bindQueue: (name) => ask('bindQueue', name, {}),
      bindExchange: (name) => ask('bindExchange', name, {}),
      prefetch: () => Promise.resolve({}),
      consume(name, onMessage) {
        consumer = onMessage
        return ask('consume', name, { consumerTag: 'tag' })
      },
      cancel: () => Promise.resolve({}),
      ack: settle('ack'),
      nack: settle('nack'),
      reject: settle('reject'),
      close() {
        channel.emit('close')
        return Promise.resolve()
      },
    }
    return Object.assign(channel, methods, {
      publish: () => true,
    }) as unknown as AmqpDriverConfirmChannel
  }
  return {
    asked,
    settled,
    get connections() {
      return open.size
    },
    connect() {
      connections += 1
      const number = connections
      open.add(number)
      const owner = new EventEmitter()
      return Promise.resolve(
        Object.assign(owner, {
          connection: { serverProperties: { version }, stream: {}, frameMax: 131_072 },
          createChannel: () => Promise.resolve(openChannel(number, owner)),
          createConfirmChannel: () => Promise.resolve(openChannel(number, owner)),
          close() {
            open.delete(number)
            owner.emit('close')
            return Promise.resolve()
          },
        }) as unknown as AmqpDriverConnection,
      )
    },
    deliver({ headers = {}, redelivered = false }) {
      deliveryTag += 1
      consumer?.({
        content: Buffer.from('{}'),
        fields: { deliveryTag, redelivered, exchange: '', routingKey: '' },
        properties: { headers, messageId: String(deliveryTag) },
      })
    },
    cancelConsumer() {
      consumer?.(null)
    },
  }
}
