import type { Transport } from '@litebus/core'
import { adoptLogger, createTransportConsumer, transportClosed } from '@litebus/core/adapter'
import { memoryCapabilities } from './capabilities.ts'
import { createMemoryConnection } from './connection.ts'
import { missingQueue, unreachable } from './errors.ts'
import { resolveMemoryOptions, type MemoryTransportOptions } from './options.ts'
import { createMemoryPublisher } from './publisher.ts'
import { memoryServiceTopology } from './service-topology.ts'
import { createMemorySubscription } from './subscription.ts'

/**
 * Connects to a broker in memory.
 *
 * @throws OptionsError naming every wrong option.
 */
export function memoryTransport(given: MemoryTransportOptions): Transport {
  const options = resolveMemoryOptions(given)
  const connection = createMemoryConnection(options)
  const consumer = createTransportConsumer('memory', (request, onDelivery) => {
    if (connection.current() === undefined) throw unreachable()
    return createMemorySubscription({ options, connection, request, onDelivery })
  })
  const close = async (): Promise<void> => {
    await consumer.close()
    connection.close()
  }
  const transport: Transport = {
    system: 'inmemory',
    capabilitiesOf: (destination) => memoryCapabilities(options, destination),
    readerOf: (queue) => JSON.stringify(['inmemory', queue]),
    topologyOf: (service) => memoryServiceTopology(service, options.broker, () => transport.probe()),
    publisher: createMemoryPublisher(options, connection),
    consumer,
    estimateDepth: (source) => Promise.resolve(options.broker.internals.queue(source)?.count().ready),
    async probe(destination) {
      await Promise.resolve()
      if (connection.closed) throw transportClosed('memory')
      if (connection.current() === undefined) throw unreachable()
      if (destination !== undefined && !options.broker.internals.knows(destination))
        throw missingQueue(destination)
    },
    close,
    [Symbol.asyncDispose]: close,
    adoptLogger(logger) {
      adoptLogger(options.logger, logger)
    },
  }
  return transport
}
