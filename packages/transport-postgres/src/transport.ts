import type { Transport } from '@litebus/core'
import { adoptLogger, createTransportConsumer, transportClosed } from '@litebus/core/adapter'
import type { SchemaManager } from '@litebus/storage-postgres'
import { readBindings } from './bindings.ts'
import { capabilitiesOf } from './capabilities.ts'
import { openConnection } from './connection.ts'
import { asTransport, missingQueue } from './errors.ts'
import { resolveTransportOptions, type PostgresTransportOptions } from './options.ts'
import { createPublisher } from './publisher.ts'
import { createQueues, depthOf, type PostgresQueues } from './queues.ts'
import { createReaders } from './readers.ts'
import { serviceTopology } from './service-topology.ts'
import { createQueueSubscription } from './subscription.ts'

/** A transport whose queues are in PostgreSQL. */
export interface PostgresTransport extends Transport {
  /** Lists, creates, purges and removes queues. */
  readonly queues: PostgresQueues
  /** Installs and checks the shared schema. A bus migrates it at start, unless its `topology` is `verify` or `assume`. */
  readonly schema: SchemaManager
}

const system = 'postgresql'

/**
 * Carries events and commands between services through a shared schema, on PostgreSQL 15 or later. Connects when it is
 * first used.
 *
 * @throws OptionsError naming every wrong option.
 *
 * @example
 * ```ts
 * import { createBus } from '@litebus/bus'
 * import { defineContract } from '@litebus/core'
 * import { postgresStorage } from '@litebus/storage-postgres'
 * import { postgresTransport } from '@litebus/transport-postgres'
 *
 * const bus = createBus({
 *   service: 'orders',
 *   storage: postgresStorage({ connection: process.env.DATABASE_URL }),
 *   transport: postgresTransport({ connection: process.env.DATABASE_URL }),
 *   publishes: [defineContract({ name: 'order.placed', version: 1, stream: 'orders' })],
 * })
 * ```
 */
export function postgresTransport(given: PostgresTransportOptions): PostgresTransport {
  const options = resolveTransportOptions(given)
  const connection = openConnection(options)
  const readers = createReaders(connection)
  const consumer = createTransportConsumer(system, async (request, onDelivery) => {
    const subscription = createQueueSubscription(connection, readers, request, onDelivery)
    await subscription.start()
    return subscription
  })
  let closing: Promise<void> | undefined
  const close = (): Promise<void> => (closing ??= consumer.close().then(() => connection.close()))
  return {
    system,
    capabilitiesOf: (name) => capabilitiesOf(options, name),
    readerOf: (queue) => JSON.stringify([system, options.schema, queue]),
    topologyOf: (service) => serviceTopology(connection, service),
    publisher: createPublisher(connection, () => consumer.closed),
    consumer,
    queues: createQueues(connection),
    schema: connection.storage.schema,
    depthOf: (queue) => depthOf(connection, queue).catch(() => undefined),
    probe: (destination) =>
      asTransport(connection, async () => {
        if (consumer.closed) throw transportClosed(system)
        const bindings = await readBindings(connection)
        if (destination !== undefined && !bindings.has(destination))
          throw missingQueue(destination, options.schema)
        // A standby can be read too.
        if (bindings.size > 0) await connection.store.probe()
      }),
    close,
    [Symbol.asyncDispose]: close,
    adoptLogger(logger) {
      adoptLogger(options.logger, logger)
    },
  }
}
