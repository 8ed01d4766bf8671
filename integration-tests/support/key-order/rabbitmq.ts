/*
 * A RabbitMQ queue with a single active consumer, behind the real AMQP transport.
 *
 * A classic queue puts a requeued message back at its position. A quorum queue appends it to a list of returned
 * messages, which it delivers first. When a channel closes, it appends the channel's messages in the order of their
 * latest deliveries. RabbitMQ 3 also applies simultaneous requeues in the order of a hash map. The source of these rules
 * is `return` and `return_all` in `rabbit_fifo.erl` and `rabbit_fifo_v3.erl` of rabbitmq-server.
 *
 * A consumer timeout closes the channel. In a quorum queue of 4.3, it returns only the expired deliveries, cancels their
 * consumer, and activates the next one (`evaluate_consumer_timeout`). Each return counts towards the delivery limit,
 * except for that timeout and a nack in 4.3 (`return_one`).
 */
import { EventEmitter } from 'node:events'
import { silentLogger, wireHeaders } from '@litebus/core'
import type { Timer } from '@litebus/core/adapter'
import { amqpTransport, type AmqpDriverConnection, type AmqpDriverMessage } from '@litebus/transport-amqp'
import { source, type Broker, type BrokerSetup, type Published } from './broker.ts'
import type { History } from './history.ts'
import type { Connection } from './network.ts'

interface Stored extends Published {
  readonly position: number
  deliveries: number
  /** The returns that count towards the delivery limit. */
  failures: number
  deliveredAtMs: number
}

interface Consumer {
  readonly prefetch: number
  /** By delivery tag. */
  readonly unacked: Map<number, Stored>
  /** Requeues that the queue has yet to apply. It frees their slots in the step that puts them back. */
  readonly requeued: readonly Stored[]
  readonly deliver: (message: Stored) => void
}

const versions = { 'quorum 3': '3.10.8', 'quorum 4': '4.2.5', 'quorum 4.3': '4.3.5', classic: '4.2.5' }

export function simulatedRabbitmq(
  kind: keyof typeof versions,
  history: Pick<History, 'queue' | 'deliveryLimit'>,
  { clock, random }: BrokerSetup,
): Broker {
  const deliveryLimit = kind === 'classic' ? undefined : history.deliveryLimit
  const timeoutMs = (history.queue as Record<string, number>)['x-consumer-timeout'] ?? 30 * 60_000
  const queues = new Set([source, 'dead'])
  const stored = new Map<Published, Stored>()
  const deadLetters: Published[] = []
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
  const publish = (message: Published): void => {
    depth += 1
    const entry = { ...message, position: published++, deliveries: 0, failures: 0, deliveredAtMs: 0 }
    stored.set(message, entry)
    fresh.push(entry)
    dispatch()
  }
  const deadLetter = (message: Stored): void => {
    depth -= 1
    deadLetters.push(message)
  }
  const putBack = (messages: readonly Stored[]): void => {
    for (const message of messages)
      if (message.failures > (deliveryLimit ?? Infinity)) deadLetter(message)
      else returned.push(message)
    if (kind === 'classic') returned.sort((one, other) => one.position - other.position)
    dispatch()
  }

  const openChannel = ({ toBroker, toClient, endAtBroker, endAtClient }: Connection): EventEmitter => {
    const channel = new EventEmitter()
    const unacked = new Map<number, Stored>()
    const requeued: Stored[] = []
    /** Its consumers, by their tags. */
    const own = new Map<string, Consumer>()
    let prefetch = 0
    let lastTag = 0
    let isClosing = false
    let lastPublish = 0
    let timeout: Timer | undefined
    let onCancel = (): void => undefined

    const send = (packet: () => void): void => {
      if (isClosing || endAtClient.signal.aborted) throw new Error('Channel closed')
      toBroker.send(packet)
    }
    const ask = <T>(work: () => T): Promise<T> =>
      new Promise((resolve, reject) => {
        send(() => {
          const answer = work()
          toClient.send(() => {
            if (answer instanceof Error) reject(answer)
            else resolve(answer)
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
      for (const consumer of own.values()) consumers.delete(consumer)
      timeout?.cancel()
      for (const message of unacked.values()) message.failures += 1
      const messages = [...requeued.splice(0), ...unacked.values()]
      unacked.clear()
      putBack(messages)
    }
    const refuse = ({ fields }: AmqpDriverMessage, requeue: boolean, isFailure: boolean): void => {
      send(() => {
        const message = unacked.get(fields.deliveryTag)
        if (message === undefined) return
        unacked.delete(fields.deliveryTag)
        if (isFailure) message.failures += 1
        if (!requeue) {
          deadLetter(message)
          dispatch()
        } else if (requeued.push(message) === 1) queueMicrotask(applyRequeues)
      })
    }
    const watchTimeout = (): void => {
      const [oldest] = unacked.values()
      timeout = undefined
      if (oldest === undefined) return
      const leftMs = oldest.deliveredAtMs + timeoutMs - clock.monotonic()
      if (leftMs > 0) timeout = clock.schedule(leftMs, watchTimeout)
      // The timeouts are compressed. In real time, missed heartbeats would have ended a stalled connection long before.
      else if ([toBroker, toClient].some((pipe) => pipe.hasStalledSince(oldest.deliveredAtMs))) {
        toBroker.state = toClient.state = 'closed'
        endAtBroker.abort()
        clock.schedule(1000, () => {
          endAtClient.abort()
        })
      } else if (kind === 'quorum 4.3') {
        const expired = [...unacked].filter(([, one]) => one.deliveredAtMs === oldest.deliveredAtMs)
        for (const [tag] of expired) unacked.delete(tag)
        const [expiring] = own.values()
        if (expiring !== undefined) consumers.delete(expiring)
        toClient.send(onCancel)
        putBack(expired.map(([, message]) => message))
        watchTimeout()
      } else {
        end()
        toClient.send(endHere)
      }
    }
    const deliveryOf = (message: Stored): AmqpDriverMessage => {
      const earlier = message.deliveries++
      unacked.set(++lastTag, message)
      message.deliveredAtMs = clock.monotonic()
      timeout ??= clock.schedule(timeoutMs, watchTimeout)
      const counts = {
        'x-delivery-count': message.failures,
        ...(kind === 'quorum 4.3' && { 'x-acquired-count': earlier }),
      }
      const count = kind !== 'classic' && earlier > 0 ? counts : {}
      return {
        content: message.body,
        fields: { deliveryTag: lastTag, redelivered: earlier > 0, exchange: '', routingKey: source },
        properties: { messageId: message.messageId, headers: { ...message.headers, ...count } },
      }
    }
    const depthOf = (queue: string) =>
      queues.has(queue)
        ? { messageCount: depth, consumerCount: consumers.size }
        : Object.assign(new Error(`NOT_FOUND - no queue '${queue}'`), { code: 404 })
    const endHere = (): void => void channel.emit('close')
    endAtBroker.signal.addEventListener('abort', end)
    endAtClient.signal.addEventListener('abort', endHere)
    return Object.assign(channel, {
      assertQueue: (queue: string) =>
        ask(() => {
          queues.add(queue)
          return depthOf(queue)
        }),
      checkQueue: (queue: string) => ask(() => depthOf(queue)),
      deleteQueue: (queue: string) => ask(() => queues.delete(queue)),
      publish(_exchange: string, _queue: string, body: Uint8Array, { messageId, headers }: Published) {
        const deliveryTag = ++lastPublish
        send(() => {
          publish({ key: headers[wireHeaders.orderingKey] ?? '', messageId, body, headers })
          toClient.send(() => channel.emit('ack', { deliveryTag, multiple: false }))
        })
      },
      prefetch: (count: number) => ask(() => (prefetch = count)),
      consume: (_queue: string, onMessage: (message: AmqpDriverMessage | null) => void) =>
        ask(() => {
          const deliver = (message: Stored): void => {
            const delivery = deliveryOf(message)
            toClient.send(() => {
              if (!isClosing) onMessage(delivery)
            })
          }
          if (own.size === 0)
            onCancel = () => {
              if (!isClosing) onMessage(null)
            }
          const [consumerTag, consumer] = [String(own.size), { prefetch, unacked, requeued, deliver }]
          own.set(consumerTag, consumer)
          consumers.add(consumer)
          queueMicrotask(dispatch)
          return { consumerTag }
        }),
      // The next consumer becomes active at once, although this one has unacknowledged deliveries.
      cancel: (consumerTag: string) =>
        ask(() => {
          const consumer = own.get(consumerTag)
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
        refuse(message, requeue, kind !== 'quorum 4.3')
      },
      reject: (message: AmqpDriverMessage, requeue: boolean) => {
        refuse(message, requeue, true)
      },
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
    const serverProperties = { version: versions[kind] }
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
    publish,
    deadLetters,
    deliveriesOf: (message) => stored.get(message)?.deliveries ?? 0,
    connect: (network) =>
      amqpTransport({
        connect: () => Promise.resolve(driverOf(network.connect())),
        topology: {
          queues: [
            {
              name: source,
              ordered: true,
              kind: kind === 'classic' ? kind : 'quorum',
              arguments: history.queue,
              deadLetter: { routingKey: 'dead' },
              ...(deliveryLimit !== undefined && { deliveryLimit }),
            },
          ],
        },
        logger: silentLogger,
        clock,
        random,
      }),
  }
}
