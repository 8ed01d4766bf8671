import { expect, test } from '@jest/globals'
import type { Transaction } from 'kafkajs'
import { createForeignTopic, record } from '../../../support/kafka/foreign-topic.ts'
import { describeSeeds } from '../../../support/random/describe-seeds.ts'
import { fc } from '../../../support/random/fast-check.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { until } from '../../../support/services/index.ts'

const names = ['a', 'b', 'c'] as const
const step = fc.record({
  name: fc.constantFrom(...names),
  action: fc.constantFrom(
    'write',
    'write',
    'write with the key of a marker',
    'write without a transaction',
    'commit',
    'abort',
  ),
})
/** Each ends all open transactions, in any order. */
const interleaving = fc
  .tuple(
    fc.array(step, { minLength: 8, maxLength: 16 }),
    fc.shuffledSubarray([...names], { minLength: names.length }),
    fc.subarray([...names]),
  )
  .map(([steps, order, committing]) => [
    ...steps,
    ...order.map((name) => ({ name, action: committing.includes(name) ? 'commit' : 'abort' })),
  ])

await describeWithServices(
  'of interleaved Kafka transactions,',
  ['kafka', 'postgres', 'confluentPackage'],
  (services) => {
    describeSeeds((seed) => {
      test.each([
        ['KafkaJS', 'default', {}],
        ['KafkaJS', 'small', { maxBytesPerPartition: 400 }],
        ['Confluent', 'default', {}],
        ['Confluent', 'small', { 'fetch.message.max.bytes': 400, 'max.partition.fetch.bytes': 400 }],
      ] as const)(
        '%s handles exactly the committed records, with %s fetches',
        async (client, _, consumerOptions) => {
          await using resources = new AsyncDisposableStack()
          const payments = await createForeignTopic(resources, services)
          const { topic } = payments
          const plain = await payments.producer()
          const producers = {
            a: await payments.producer('a'),
            b: await payments.producer('b'),
            c: await payments.producer('c'),
          }
          const bus = payments.bus(client, { consumerOptions })
          await bus.start()

          const open = new Map<string, { readonly transaction: Transaction; readonly ids: string[] }>()
          const committed: string[] = []
          for (const [index, { name, action }] of (await fc.sample(interleaving, { numRuns: 12, seed }))
            .flat()
            .entries()) {
            const id = `${name}${String(index)}`
            if (action === 'commit' || action === 'abort') {
              await open.get(name)?.transaction[action]()
              if (action === 'commit') committed.push(...(open.get(name)?.ids ?? []))
              open.delete(name)
            } else if (action === 'write without a transaction') {
              await plain.send({ topic, messages: [record(id)] })
              committed.push(id)
            } else {
              const { transaction, ids } = open.get(name) ?? {
                transaction: await producers[name].transaction(),
                ids: [],
              }
              await transaction.send({
                topic,
                messages: [{ ...record(id), key: action === 'write' ? id : Buffer.alloc(4) }],
              })
              open.set(name, { transaction, ids: [...ids, id] })
            }
          }

          const end = async () =>
            (await payments.admin.fetchTopicOffsets(topic)).find(({ partition }) => partition === 0)?.high
          await until(
            async () =>
              payments.handled.length >= committed.length && (await payments.committed()) === (await end()),
            { timeoutMs: 240_000, intervalMs: 250 },
          )
          await bus.drain()
          expect(payments.handled.toSorted()).toEqual(committed.toSorted())
        },
        600_000,
      )
    })
  },
)
