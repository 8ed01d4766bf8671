/* The histories of the simulation of key order; see docs/contributing/model-test.md. */
import { fc } from '../random/fast-check.ts'

export const brokers = ['quorum 3', 'quorum 4', 'quorum 4.3', 'classic', 'sessions', 'groups', 'log'] as const

const on = fc.integer({ min: 0, max: 2 })
/** How many deliveries an instance handles at a time; undefined is the default of its receiver. */
const slots = fc.constantFrom(8, 1, 2, 3, undefined)
const command = fc.oneof(
  {
    weight: 5,
    arbitrary: fc.record({
      publish: fc.constantFrom('a', 'a', 'a', 'a', 'b', 'b', 'c'),
      count: fc.integer({ min: 1, max: 4 }),
      /** Version 2 waits for a deployment. */
      version: fc.constantFrom(1, 1, 1, 1, 1, 2),
    }),
  },
  {
    weight: 5,
    arbitrary: fc.record({
      on,
      network: fc.constantFrom('cut', 'cut', 'abandon', 'stallRequests', 'stallAnswers', 'heal'),
    }),
  },
  {
    weight: 4,
    arbitrary: fc.record({
      on,
      store: fc.constantFrom('up', 'up', 'slow', 'down', 'hangs', 'losesAnswers', 'refuses'),
    }),
  },
  // Publishes more bodies of 1 MiB than a transport keeps in memory.
  { weight: 1, arbitrary: fc.record({ backlog: fc.constantFrom(0, 0, 0, 0, 0, 40, 70) }) },
  // Publishes messages, and cuts off the instance that begins to store the first.
  { weight: 4, arbitrary: fc.record({ handOver: fc.integer({ min: 1, max: 3 }) }) },
  { weight: 1, arbitrary: fc.record({ on, isPaused: fc.boolean() }) },
  {
    weight: 2,
    arbitrary: fc.record({
      on,
      restart: fc.constantFrom('crash', 'stop', 'hurry'),
      deploys: fc.boolean(),
      slots,
    }),
  },
)
const step = fc.record({ command, thenMs: fc.constantFrom(0, 1, 2, 3, 10, 100, 1100, 1100, 6000, 20_000) })

export function historiesOn(broker: (typeof brokers)[number]) {
  return fc.record({
    broker: fc.constant(broker),
    receiver: fc.constantFrom('ingress', 'consumer'),
    instances: fc.array(slots, { minLength: 2, maxLength: 3 }),
    /** How many deliveries a consumer prefetches beyond its slots. */
    ahead: fc.constantFrom(0, 4),
    holdLimitMs: fc.constantFrom(600_000, 3000),
    /** Arguments of a RabbitMQ queue. A short timeout makes the transport return what it has held for too long. */
    queue: fc.constantFrom(
      {},
      { 'x-consumer-timeout': 9000 },
      { 'x-consumer-timeout': 9000, 'x-expires': 3_600_000 },
    ),
    /** The delivery limit of a quorum queue. */
    deliveryLimit: fc.constantFrom(undefined, undefined, 3, 8),
    /** The limit of a consumer of a quorum queue. */
    maxDeliveries: fc.constantFrom(20, 4),
    hasIds: fc.constantFrom(true, true, false),
    /** The seed of jitter, and of the broker's choices. */
    seed: fc.nat(),
    steps: fc.array(step, { maxLength: 24, size: 'max' }),
  })
}

export type History = ReturnType<typeof historiesOn> extends fc.Arbitrary<infer Value> ? Value : never
