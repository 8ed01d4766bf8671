import { expect, it } from '@jest/globals'
import { createConsumer } from '@litebus/consumer'
import { defineHandler, reject } from '@litebus/core'
import { arrangeQueue, requestsOf } from '../../../../packages/transport-sqs/test/support/arrange-queue.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { createSqsQueue } from '../../../support/services/sqs/sqs-client.ts'
import { sqsTime } from '../../../support/services/sqs/sqs-time.ts'
import { eventually, until } from '../../../support/services/index.ts'
import { contractHeaders, orderBody, orderPlaced } from '../../../support/transports/message-path.ts'

await describeWithServices('a consumer of SQS', ['sqs'], ({ sqs }) => {
  it('resumes after an outage that left a dead-letter publish unanswered and its original visible again', async () => {
    const time = sqsTime()
    await using queue = await arrangeQueue(sqs, { options: time.options })
    const { name, proxy, transport, client } = queue
    const dead = `${name}-dead`
    await createSqsQueue(client, { name: dead })
    await transport.publisher.publish([
      queue.message('a', { body: orderBody('a'), headers: contractHeaders }),
    ])
    proxy.always('SendMessageBatch', { kind: 'refuse', status: 503, code: 'ServiceUnavailable' })
    proxy.always('ChangeMessageVisibilityBatch', { kind: 'refuse', status: 503, code: 'ServiceUnavailable' })
    const consumer = createConsumer({
      transport,
      source: name,
      retry: { deadLetterDestination: dead },
      handlers: [defineHandler({ contract: orderPlaced, handle: () => reject({ code: 'NO_STOCK' }) })],
    })
    await using stack = new AsyncDisposableStack()
    stack.defer(async () => {
      await consumer.stop({ budgetMs: 0 })
    })
    await consumer.start()
    await until(() => requestsOf(proxy, 'SendMessageBatch') > 1, { expectation: 'a dead-letter publish' })
    await time.expire(proxy)
    await eventually(
      () => {
        expect(consumer.counts().unresolved).toBeGreaterThan(0)
      },
      { expectation: 'the handoff to end with the visibility of its original' },
    )
    proxy.always('SendMessageBatch')
    proxy.always('ChangeMessageVisibilityBatch')
    await eventually(
      () => {
        expect(consumer.counts().acked_dead_letter).toBe(1)
      },
      { expectation: 'the message to come again and to be parked' },
    )
  })
})
