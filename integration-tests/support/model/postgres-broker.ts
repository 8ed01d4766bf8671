/* The PostgreSQL transport as the broker of a history, with the faults that the memory broker has built in. */
import type { Socket } from 'node:net'
import { silentLogger, type Clock } from '@litebus/core'
import { publishFailures, type Delivery, type OutboundMessage } from '@litebus/core/adapter'
import { postgresTransport } from '@litebus/transport-postgres'
import type { Client } from 'pg'
import type { Broker } from './brokers.ts'
import type { Link, Wire } from './wire.ts'

export const transportSchema = 'transport'

interface Database {
  readonly connection: object
  readonly client: Client
  readonly wire: Wire
  readonly clock: Clock
}

export function postgresBroker({ connection, client, wire, clock }: Database): Broker {
  const sockets: Socket[] = []
  const delivered = new Map<string | undefined, OutboundMessage>()
  const armed = new Set<string>()
  const open = (stream: () => Socket, own = clock) =>
    postgresTransport({
      connection: { ...connection, stream },
      schema: transportSchema,
      // As for the storage.
      timeoutMs: 86_400_000,
      ownerTimeoutMs: 30_000,
      clock: own,
      logger: silentLogger,
    })
  const admin = open(() => wire.socket())
  const socketOf = (link: Link | undefined): Socket => {
    const socket = wire.socket(link)
    sockets.push(socket)
    if (armed.has('unreachable')) socket.once('connect', () => socket.destroy())
    return socket
  }
  const watched = (delivery: Delivery): Delivery => {
    delivered.set(
      delivery.message.destination + String(delivery.message.messageId),
      delivery.message as OutboundMessage,
    )
    return {
      ...delivery,
      accept: () =>
        armed.delete('loseAck') ? delivery.returnToQueue().then(() => 'unknown') : delivery.accept(),
    }
  }
  return {
    connect(_, process) {
      const transport = open(() => socketOf(process), process?.clock)
      return {
        ...transport,
        publisher: {
          async publish(...values) {
            const outcomes = await transport.publisher.publish(...values)
            if (!armed.delete('loseConfirm')) return outcomes
            return outcomes.map(() => ({ status: 'ambiguous', failure: publishFailures.connectionLost }))
          },
        },
        consumer: {
          subscribe: (options, onDelivery) =>
            transport.consumer.subscribe(options, (delivery) => {
              onDelivery(watched(delivery))
            }),
        },
      }
    },
    async setOutage(outage, isOn) {
      if (outage === 'refusing')
        await client.query(
          isOn
            ? `create function model.disk_full() returns trigger language plpgsql as 'begin raise disk_full; end';
              create trigger disk_full before insert on ${transportSchema}.transport_outbox_message execute function model.disk_full()`
            : 'drop function model.disk_full cascade',
        )
      else if (!isOn) armed.delete(outage)
      else {
        armed.add(outage)
        for (const socket of sockets.splice(0)) socket.destroy()
      }
    },
    async inflict(fault) {
      if (fault === 'disconnect') for (const socket of sockets.splice(0)) socket.destroy()
      else if (fault === 'redeliverAll') await admin.publisher.publish([...delivered.values()])
      else if (fault === 'forgetBindings')
        await client.query(
          `delete from ${transportSchema}.transport_subscription where contract_name = 'orders.events' and group_name <> ''`,
        )
      else armed.add(fault)
    },
    withMessages: async (names) =>
      (await admin.queues.list())
        .filter(({ name, messages }) => names.includes(name) && messages > 0)
        .map(({ name }) => name),
    [Symbol.asyncDispose]: () => admin.close(),
  }
}
