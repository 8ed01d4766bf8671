import { describe, expect, test } from '@jest/globals'
import { createConsumer } from '@litebus/consumer'
import { defineContract, defineHandler, reject, retry } from '@litebus/core'
import { eventually } from '../../../support/services/index.ts'
import {
  arrange,
  outbound,
  untilDelivered,
} from '../../../../packages/transport-azure-service-bus/test/support/arrange.ts'

const contract = defineContract<unknown>({ name: 'orders', version: 1 })
const headers = { 'litebus-contract-name': 'orders', 'litebus-contract-version': '1' }
const rejecting = defineHandler({ contract, handle: () => reject({ code: 'NO_STOCK' }) })
const detecting = { duplicateWindowMs: 600_000 }
const asQueues = { entities: ['q', 'later', 'dead'].map((name) => ({ name, queue: true })) }

describe('a duplicate detection that nobody has declared', () => {
  test('drops no retry copy that comes back by way of another queue', async () => {
    await using arranged = await arrange(detecting, asQueues)
    const { server, transport } = arranged
    server.createQueue('later', detecting)
    await transport.publisher.publish([outbound('1', { headers })])
    const attempts: string[] = []
    const handler = defineHandler({
      contract,
      handle(_message, { messageId, attempt }) {
        attempts.push(`${messageId}.${String(attempt)}`)
        return attempt < 4 ? retry({ code: 'LATER' }) : undefined
      },
    })
    const consumerOf = (source: string, retryDestination: string) =>
      createConsumer({
        transport,
        source,
        retry: { mode: 'brokerDelayed', retryDestination, backoff: { initialDelayMs: 1, maxDelayMs: 1 } },
        handlers: [handler],
      })
    await using first = consumerOf('q', 'later')
    await using second = consumerOf('later', 'q')
    await Promise.all([first.start(), second.start()])
    await eventually(
      () => {
        expect(attempts).toEqual(['1.1', '1.2', '1.3', '1.4'])
      },
      { expectation: 'four attempts under one id' },
    )
  })

  test('drops no dead letter of a message that fails at two sources', async () => {
    await using arranged = await arrange({}, asQueues)
    const { server, transport } = arranged
    server.createQueue('other')
    server.createQueue('dead', detecting)
    await using stack = new AsyncDisposableStack()
    for (const source of ['q', 'other']) {
      await transport.publisher.publish([outbound('1', { destination: source, headers })])
      const retry = { deadLetterDestination: 'dead' }
      await stack.use(createConsumer({ transport, source, handlers: [rejecting], retry })).start()
    }
    const { deliveries } = await arranged.receive('dead')
    await untilDelivered(deliveries, 2)
    expect(deliveries.map(({ message }) => message.messageId)).toEqual(['1', '1'])
  })
})

test('a dead letter keeps its reply-to address and reply session', async () => {
  await using arranged = await arrange({}, asQueues)
  const { server, transport } = arranged
  server.createQueue('dead')
  const brokerProperties = { replyTo: 'answers', replyToSessionId: 'caller-7' }
  await transport.publisher.publish([outbound('1', { headers, brokerProperties })])
  const retry = { deadLetterDestination: 'dead' }
  await using consumer = createConsumer({ transport, source: 'q', handlers: [rejecting], retry })
  await consumer.start()
  const { deliveries } = await arranged.receive('dead')
  await untilDelivered(deliveries, 1)
  expect(deliveries[0]?.message.brokerProperties).toEqual(brokerProperties)
})
