import { expect, it } from '@jest/globals'
import type { Delivery } from '@litebus/core/adapter'
import { describeWithServices } from '../../../../integration-tests/support/services/describe-with-services.ts'
import { arrangeQueue } from '../support/arrange-queue.ts'

await describeWithServices('the system attribute AWSTraceHeader', ['sqs'], ({ sqs }) => {
  it('is requested, and delivered as a header', async () => {
    await using queue = await arrangeQueue(sqs)
    const { proxy, transport } = queue
    // The emulator does not store this attribute.
    const Attributes = { AWSTraceHeader: 'Root=1-5759e988-bd862e3fe1be46a994272793' }
    proxy.meet('ReceiveMessage', {
      kind: 'change',
      answer: (answer) => ({
        Messages: (answer['Messages'] as object[]).map((one) => ({ ...one, Attributes })),
      }),
    })
    await transport.publisher.publish([queue.message('a')])
    const delivered = Promise.withResolvers<Delivery>()
    await transport.consumer.subscribe({ source: queue.name, maxInFlight: 1 }, delivered.resolve)
    expect((await delivered.promise).message.headers).toMatchObject(Attributes)
    const request = proxy.requests.find(({ action }) => action === 'ReceiveMessage')
    expect(request?.body['MessageSystemAttributeNames']).toContain('AWSTraceHeader')
  })
})
