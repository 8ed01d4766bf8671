import { setImmediate } from 'node:timers/promises'
import type { ServiceBusClient, ServiceBusMessage } from '@azure/service-bus'
import { expect, test } from '@jest/globals'
import { silentLogger } from '@litebus/core'
import type { OutboundMessage } from '@litebus/core/adapter'
import { azureServiceBusTransport, type ServiceBusEntity } from '@litebus/transport-azure-service-bus'

interface Batch {
  readonly maxSizeInBytes: number
  readonly messages: ServiceBusMessage[]
}

/** Publishes through a client that, like SDK 7.9.5 on the Premium tier, sizes batches by the message limit. */
async function publish(
  count: number,
  entity: Partial<ServiceBusEntity> = {},
  parts: Partial<OutboundMessage> = {},
) {
  const batches: Batch[] = []
  const warnings: unknown[] = []
  const sends = { active: 0, peak: 0 }
  const close = () => Promise.resolve()
  const sender = {
    createMessageBatch({ maxSizeInBytes = 100_000_000 }) {
      const messages: ServiceBusMessage[] = []
      return Promise.resolve({
        maxSizeInBytes,
        messages,
        tryAddMessage: (one: ServiceBusMessage) => messages.push(one) > 0,
      })
    },
    async sendMessages(batch: Batch) {
      batches.push(batch)
      sends.active += 1
      sends.peak = Math.max(sends.peak, sends.active)
      await setImmediate()
      sends.active -= 1
    },
    close,
  }
  await using transport = azureServiceBusTransport({
    createClient: () => ({ createSender: () => sender, close }) as unknown as ServiceBusClient,
    entities: [{ name: 'q', ...entity }],
    logger: { ...silentLogger, warn: (_, fields) => void warnings.push(fields) },
  })
  const ids = Array.from({ length: count }, (_, index) => String(index))
  const outcomes = await transport.publisher.publish(
    ids.map((id) => ({
      destination: 'q',
      messageId: id,
      orderingKey: id,
      body: Buffer.from(id),
      headers: {},
      ...parts,
    })),
  )
  expect(outcomes.filter(({ status }) => status === 'confirmed')).toHaveLength(count)
  return { batches, warnings, peak: sends.peak, transport }
}

test.each([
  [{}, 1, 1],
  [{ sessions: true }, 40, 16],
  [{ deduplicates: true }, 40, 16],
])(
  'sends 40 keys to a partitioned entity with %j in %d batches, %d at a time',
  async (entity, count, parallel) => {
    const { batches, peak, transport } = await publish(40, { partitioned: true, ...entity })
    expect([batches.length, peak]).toEqual([count, parallel])
    expect(transport.capabilitiesOf('Q/$DeadLetterQueue').browseMaySkip).toBe(true)
  },
)

test('limits a batch to 4500 messages and 1 MiB', async () => {
  const { batches } = await publish(4501)
  expect(batches.map(({ messages, maxSizeInBytes }) => [messages.length, maxSizeInBytes])).toEqual([
    [4500, 1_048_576],
    [1, 1_048_576],
  ])
})

test.each<[Record<string, string>, string | undefined]>([
  [{}, undefined],
  [{ traceparent: 'ours' }, 'ours'],
  [{ traceparent: 'ours', 'Diagnostic-Id': 'theirs' }, 'theirs'],
])('sends the headers %j with the Diagnostic-Id %s', async (headers, expected) => {
  const { batches } = await publish(1, {}, { headers })
  expect(batches[0]?.messages[0]?.applicationProperties?.['Diagnostic-Id']).toBe(expected)
})

test('warns of a client whose connection cannot be watched', async () => {
  expect((await publish(1)).warnings).toMatchObject([{ internal: '_connectionContext.connection' }])
})
