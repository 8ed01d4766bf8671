/*
 * A RabbitMQ queue with a single active consumer, behind the real AMQP transport.
 *
 * A classic queue puts a requeued message back at its position. A quorum queue appends it to a list of returned
 * messages, which it delivers first. When a channel closes, it appends the channel's messages in the order of their
 * latest deliveries. RabbitMQ 3 also applies simultaneous requeues in the order of a hash map. The source of these rules
 * is `return` and `return_all` in `rabbit_fifo.erl` and `rabbit_fifo_v3.erl` of rabbitmq-server.
 */
import { EventEmitter } from 'node:events'
import { silentLogger } from '@litebus/core'
import { amqpTransport, type AmqpDriverConnection, type AmqpDriverMessage } from '@litebus/transport-amqp'
import { source, type Broker, type BrokerSetup, type Published } from './broker.ts'
import type { Connection } from './network.ts'

interface Stored extends Published {
  readonly position: number
  deliveries: number
}

interface Consumer {
  readonly prefetch: number
  /** By delivery tag. */
  readonly unacked: Map<number, Stored>
  /** Requeues that the queue has yet to apply. It frees their slots in the step that puts them back. */
  readonly requeued: readonly Stored[]
  readonly deliver: (message: Stored) => void
}

export function simulatedRabbitmq(
  kind: 'quorum 3' | 'quorum 4' | 'classic',
  queueArguments: Readonly<Record<string, unknown>>,
  { clock, random }: BrokerSetup,
): Broker {
  const fresh: Stored[] = []
  const returned: Stored[] = []
  /** The first is the active one. */
  const consumers = new Set<Consumer>()
  let depth = 0
  let published = 0

  const dispatch = (): void => {
    const [active] = consumers
    while (active !== undefined && active.unacked.size + active.requeued.length < active.prefetch) {
      const message = returned.shift() ?? fresh.shift()
      if (message === undefined) return
      active.deliver(message)
    }
  }
  const putBack = (messages: readonly Stored[]): void => {
    returned.push(...messages)
    if (kind === 'classic') returned.sort((one, other) => one.position - other.position)
    dispatch()
  }

  const openChannel = ({ toBroker, toClient, endAtBroker, endAtClient }: Connection): EventEmitter => {
    const channel = new EventEmitter()
    const unacked = new Map<number, Stored>()
    const requeued: Stored[] = []
    let consumer: Consumer | undefined
    let prefetch = 0
    let lastTag = 0
    let isClosing = false

    const send = (packet: () => void): void => {
      if (isClosing || endAtClient.signal.aborted) throw new Error('Channel closed')
      toBroker.send(packet)
    }
    const ask = <T>(work: () => T): Promise<T> =>
      new Promise((resolve) => {
        send(() => {
          const answer = work()
          toClient.send(() => {
            resolve(answer)
          })
        })
      })
    const applyRequeues = (): void => {
      const shuffled = requeued
        .splice(0)
        .map((message) => ({ message, at: kind === 'quorum 3' ? random() : 0 }))
      putBack(shuffled.sort((one, other) => one.at - other.at).map(({ message }) => message))
    }
    const end = (): void => {
      if (consumer !== undefined) consumers.delete(consumer)
      const messages = [...requeued.splice(0), ...unacked.values()]
      unacked.clear()
      putBack(messages)
    }
    const refuse = ({ fields }: AmqpDriverMessage, requeue: boolean): void => {
      if (!requeue) throw new Error('expected no discard')
      send(() => {
        const message = unacked.get(fields.deliveryTag)
        if (message === undefined) return
        unacked.delete(fields.deliveryTag)
        if (requeued.push(message) === 1) queueMicrotask(applyRequeues)
      })
    }
    const deliveryOf = (message: Stored): AmqpDriverMessage => {
      const earlier = message.deliveries++
      unacked.set(++lastTag, message)
      const count = kind !== 'classic' && earlier > 0 ? { 'x-delivery-count': earlier } : {}
      return {
        content: message.body,
        fields: { deliveryTag: lastTag, redelivered: earlier > 0, exchange: '', routingKey: source },
        properties: { messageId: message.messageId, headers: { ...message.headers, ...count } },
      }
    }
    const depthNow = () => ask(() => ({ messageCount: depth, consumerCount: consumers.size }))
    const endHere = (): void => void channel.emit('close')
    endAtBroker.signal.addEventListener('abort', end)
    endAtClient.signal.addEventListener('abort', endHere)
    return Object.assign(channel, {
      assertQueue: depthNow,
      checkQueue: depthNow,
      prefetch: (count: number) => ask(() => (prefetch = count)),
      consume: (_queue: string, onMessage: (message: AmqpDriverMessage) => void) =>
        ask(() => {
          const deliver = (message: Stored): void => {
            const delivery = deliveryOf(message)
            toClient.send(() => {
              if (!isClosing) onMessage(delivery)
            })
          }
          consumer = { prefetch, unacked, requeued, deliver }
          consumers.add(consumer)
          queueMicrotask(dispatch)
          return { consumerTag: 'tag' }
        }),
      // The next consumer becomes active at once, although this one has unacknowledged deliveries.
      cancel: () =>
        ask(() => {
          if (consumer !== undefined) consumers.delete(consumer)
          dispatch()
        }),
      ack({ fields: { deliveryTag } }: AmqpDriverMessage, allUpTo: boolean) {
        send(() => {
          for (const tag of allUpTo ? [...unacked.keys()] : [deliveryTag])
            if (tag <= deliveryTag && unacked.delete(tag)) depth -= 1
          dispatch()
        })
      },
      nack: (message: AmqpDriverMessage, _allUpTo: boolean, requeue: boolean) => {
        refuse(message, requeue)
      },
      reject: refuse,
      async close() {
        const closed = ask(end)
        isClosing = true
        await closed
        endAtBroker.signal.removeEventListener('abort', end)
        endAtClient.signal.removeEventListener('abort', endHere)
        endHere()
      },
    })
  }
  const driverOf = (connection: Connection): AmqpDriverConnection => {
    const driver = new EventEmitter()
    const destroy = (): void => {
      connection.toBroker.state = connection.toClient.state = 'closed'
      connection.endAtBroker.abort()
      connection.endAtClient.abort()
    }
    connection.endAtClient.signal.addEventListener('abort', () => {
      queueMicrotask(() => driver.emit('close'))
    })
    const createChannel = () => Promise.resolve(openChannel(connection))
    const serverProperties = { version: kind === 'quorum 3' ? '3.10.8' : '4.2.5' }
    return Object.assign(driver, {
      connection: { serverProperties, stream: { destroy }, frameMax: 131_072 },
      createChannel,
      createConfirmChannel: createChannel,
      close: () => Promise.resolve().then(destroy),
    }) as unknown as AmqpDriverConnection
  }

  return {
    get depth() {
      return depth
    },
    publish(message) {
      depth += 1
      fresh.push({ ...message, position: published++, deliveries: 0 })
      dispatch()
    },
    connect: (network) =>
      amqpTransport({
        connect: () => Promise.resolve(driverOf(network.connect())),
        topology: {
          queues: [
            {
              name: source,
              ordered: true,
              kind: kind === 'classic' ? kind : 'quorum',
              arguments: queueArguments,
            },
          ],
        },
        logger: silentLogger,
        clock,
        random,
      }),
  }
}
