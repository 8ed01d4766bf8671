/*
 * The brokers that lock a part of their source for one receiver, each with a model of its transport. All of them put a
 * returned message back at its position.
 *
 * - `sessions` (Service Bus) locks a key, and sends several of its messages ahead. A lost lock counts no delivery.
 * - `groups` (an SQS FIFO queue) locks a key while one of its messages is in flight.
 * - `log` (Kafka) gives the whole partition to one receiver, and knows only the offset of its first open message. The
 *   transport keeps a requeued record, and holds back the later ones of its key.
 */
import { silentLogger, type Transport } from '@litebus/core'
import {
  createSubscription,
  createTransportConsumer,
  type DeliveryFacts,
  type SendResult,
  type Subscribe,
  type TransportCapabilities,
} from '@litebus/core/adapter'
import { memoryBroker, memoryTransport } from '@litebus/transport-memory'
import { source, type Broker, type BrokerSetup, type Published } from './broker.ts'
import type { Connection, Network } from './network.ts'

type Kind = 'sessions' | 'groups' | 'log'

interface Stored extends Published {
  readonly position: number
  deliveries: number
  holder: Receiver | undefined
}

interface Receiver {
  readonly prefetch: number
  readonly connection: Connection
  readonly deliver: (message: Stored) => void
  /** True once the client knows that it has ended. */
  isLost: boolean
  wantsMore: boolean
}

/** A message at the client. */
interface Held {
  readonly message: Stored
  readonly receiver: Receiver
  readonly facts: DeliveryFacts
  state: 'waiting' | 'out' | 'done'
}

function capabilitiesOf(kind: Kind): Partial<TransportCapabilities> {
  const isLog = kind === 'log'
  return {
    orderedStream: true,
    pausable: isLog,
    perMessageAck: !isLog,
    deliveryCount: !isLog,
    sessions: !isLog,
  }
}

export function simulatedLockingBroker(kind: Kind, { clock, random }: BrokerSetup): Broker {
  let stored: Stored[] = []
  const receivers = new Set<Receiver>()
  let published = 0

  const dispatch = (): void => {
    const owners = new Map<string, Receiver | undefined>()
    const lockOf = ({ key }: Stored): string => (kind === 'log' ? '' : key)
    const hasRoom = (receiver: Receiver): boolean =>
      kind === 'log' || stored.filter(({ holder }) => holder === receiver).length < receiver.prefetch
    for (const message of stored) if (message.holder) owners.set(lockOf(message), message.holder)
    for (const message of stored) {
      const lock = lockOf(message)
      if (message.holder !== undefined || (kind === 'groups' && owners.has(lock))) continue
      const free = [...receivers].filter((one) => one.wantsMore && hasRoom(one))
      const owner = owners.has(lock) ? owners.get(lock) : free[Math.floor(random() * free.length)]
      owners.set(lock, owner)
      if (owner === undefined || !free.includes(owner)) continue
      message.holder = owner
      owner.deliver(message)
    }
  }
  const release = (receiver: Receiver): void => {
    receivers.delete(receiver)
    for (const message of stored.filter(({ holder }) => holder === receiver)) {
      message.holder = undefined
      if (kind === 'sessions') message.deliveries -= 1
    }
    dispatch()
  }
  const factsOf = (message: Stored): DeliveryFacts => {
    const { key, messageId, body, headers, position } = message
    const deliveryCount = ++message.deliveries
    return {
      deliveryId: String(position),
      ...(kind === 'log'
        ? { redelivered: false, partition: '0' }
        : { redelivered: deliveryCount > 1, deliveryCount }),
      message: { destination: source, orderingKey: key, body, headers, ...(messageId && { messageId }) },
    }
  }

  const subscribeOver =
    (network: Network): Subscribe =>
    async (request, onDelivery) => {
      let current: Receiver | undefined
      /** The records of the log's receiver from its committed offset on, and the keys that a requeue holds back. */
      let line: Held[] = []
      let blocked = new Set<string>()

      const drop = (receiver: Receiver): void => {
        receiver.isLost = true
        if (current === receiver) current = undefined
        receiver.connection.toBroker.send(() => {
          release(receiver)
        })
      }
      const lose = (receiver: Receiver): void => {
        if (receiver.isLost) return
        drop(receiver)
        // Locks are lost one by one, which only `isLost` reports.
        if (kind === 'log') subscription.lost()
        else subscription.cancelled()
      }
      const ask = ({ receiver, message }: Held, work: () => void): Promise<SendResult> =>
        new Promise((resolve) => {
          if (receiver.isLost) {
            resolve('revoked')
            return
          }
          const late = clock.schedule(3000, () => {
            lose(receiver)
            resolve('unknown')
          })
          receiver.connection.toBroker.send(() => {
            if (message.holder === receiver) work()
            dispatch()
            receiver.connection.toClient.send(() => {
              late.cancel()
              resolve('settled')
            })
          })
        })
      const handOutLine = (): void => {
        for (const held of line) {
          if (held.state !== 'waiting' || blocked.has(held.message.key)) continue
          held.state = 'out'
          subscription.add(held, held.facts)
        }
      }
      const commit = (held: Held): Promise<SendResult> => {
        held.state = 'done'
        const open = line.findIndex(({ state }) => state !== 'done')
        const done = line.splice(0, open === -1 ? line.length : open).map(({ message }) => message)
        return ask(held, () => (stored = stored.filter((message) => !done.includes(message))))
      }
      const holdBack = (held: Held): Promise<SendResult> => {
        const { key } = held.message
        const own = blocked.add(key)
        const unstarted = subscription.takeUnstarted()
        for (const one of [held, ...unstarted]) one.state = 'waiting'
        clock.schedule(1, () => {
          if (!line.some((one) => one.message.key === key && one.state === 'out')) own.delete(key)
          if (own === blocked) handOutLine()
        })
        return Promise.resolve('settled')
      }
      const attach = (): void => {
        if (current !== undefined) return
        const connection = network.connect()
        const deliver = (message: Stored): void => {
          const held: Held = { message, receiver, facts: factsOf(message), state: 'waiting' }
          connection.toClient.send(() => {
            if (receiver.isLost) return
            if (kind !== 'log') subscription.add(held, held.facts)
            else if (line.push(held) > 0) handOutLine()
          })
        }
        const receiver = { prefetch: request.prefetch, connection, deliver, isLost: false, wantsMore: true }
        ;[current, line, blocked] = [receiver, [], new Set()]
        connection.endAtBroker.signal.addEventListener('abort', () => {
          release(receiver)
        })
        connection.endAtClient.signal.addEventListener('abort', () => {
          lose(receiver)
        })
        connection.toBroker.send(() => {
          receivers.add(receiver)
          dispatch()
        })
      }
      const subscription = createSubscription<Held>({
        request,
        onDelivery,
        driver: {
          attach,
          detach: () => undefined,
          giveBack: () => undefined,
          close() {
            if (current !== undefined) drop(current)
          },
          discard: () => Promise.reject(new Error('expected no discard')),
          ...(kind === 'log'
            ? { accept: commit, returnToQueue: holdBack }
            : {
                accept: (held) => ask(held, () => (stored = stored.filter((one) => one !== held.message))),
                returnToQueue: (held) => ask(held, () => (held.message.holder = undefined)),
                isLost: ({ receiver }) => receiver.isLost,
              }),
        },
        keepsAttachedWhilePaused: true,
        logger: silentLogger,
        clock,
        random,
      })
      subscription.ending.addEventListener('abort', () => {
        if (current !== undefined) current.wantsMore = false
      })
      await subscription.start()
      return subscription
    }

  return {
    get depth() {
      return stored.length
    },
    publish(message) {
      stored.push({ ...message, position: published++, deliveries: 0, holder: undefined })
      dispatch()
    },
    connect(network): Transport {
      const memory = memoryTransport({ broker: memoryBroker({ clock, queues: [{ name: source }] }) })
      const consumer = createTransportConsumer(kind, subscribeOver(network))
      const capabilities = { ...memory.capabilitiesOf(source), ...capabilitiesOf(kind) }
      return { ...memory, consumer, capabilitiesOf: () => capabilities, close: () => consumer.close() }
    },
  }
}
