import { expect, it } from '@jest/globals'
import { createConsumer } from '@litebus/consumer'
import { defineContract } from '@litebus/core'
import { memoryStorage } from '@litebus/storage-memory'
import { postgresStorage } from '@litebus/storage-postgres'
import { memoryBroker, memoryTransport } from '@litebus/transport-memory'

/* The types forbid `null`, but programs with configuration from JSON rely on it for these options. */
const factories = {
  consumer: (options: object) =>
    createConsumer({
      transport: memoryTransport({
        broker: memoryBroker({ queues: [{ name: 'orders' }, { name: 'dead' }] }),
      }),
      source: 'orders',
      handlers: [
        { contract: defineContract({ name: 'orders.placed', version: 1 }), handle: () => undefined },
      ],
      retry: { deadLetterDestination: 'dead' },
      ...options,
    }),
  memory: (options: object) => memoryStorage(options),
  postgres: (options: object) =>
    postgresStorage({
      connection: 'postgres://127.0.0.1:5432/unused',
      listen: false,
      ...options,
    }),
}

it.each([
  ['consumer', ['concurrency', 'executionBudgetMs']],
  ['memory', ['maxPendingRows', 'suspectPatienceMs']],
  [
    'postgres',
    [
      'schema',
      'tablePrefix',
      'listen',
      'suspectPatienceMs',
      'connectTimeoutMs',
      'statementTimeoutMs',
      'maintenanceTimeoutMs',
    ],
  ],
] as const)('%s accepts null for %j, and still checks other values', (factory, names) => {
  for (const name of names) {
    expect(() => factories[factory]({ [name]: null })).not.toThrow()
    expect(() => factories[factory]({ [name]: -1 })).toThrow(`expected ${name} to be`)
  }
})
