import { expect, it } from '@jest/globals'
import { brokerPlace } from '@litebus/redrive'
import { arrangeQueue, requestsOf } from '../../../../packages/transport-sqs/test/support/arrange-queue.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { createSqsQueue } from '../../../support/services/sqs/sqs-client.ts'

await describeWithServices('dead letters in a queue of SQS with a redrive policy', ['sqs'], ({ sqs }) => {
  it('are not received for inspection, even by a transport that has not looked up the queue yet', async () => {
    await using further = await arrangeQueue(sqs)
    const { client, name, proxy, transport } = further
    const deadLetterTargetArn = await createSqsQueue(client, { name: `${name}-last` })
    const RedrivePolicy = JSON.stringify({ deadLetterTargetArn, maxReceiveCount: 2 })
    const source = `${name}-dead`
    await createSqsQueue(client, { name: source, attributes: { RedrivePolicy } })
    const looking = brokerPlace({ transport, source, quietMs: 20 }).open(10, { onlyLooks: true })
    await expect(looking.then((open) => open.close())).rejects.toThrow('a delivery limit of 1')
    expect(requestsOf(proxy, 'ReceiveMessage')).toBe(0)
  })
})
