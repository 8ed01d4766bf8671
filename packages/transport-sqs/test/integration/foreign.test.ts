import { SendMessageCommand } from '@aws-sdk/client-sqs'
import { expect, it } from '@jest/globals'
import { fromEventBridge, fromSns, type ContractOf } from '@litebus/core'
import { recognize } from '@litebus/core/internal'
import type { Delivery } from '@litebus/core/adapter'
import { describeWithServices } from '../../../../integration-tests/support/services/describe-with-services.ts'
import { urlOfSqsQueue } from '../../../../integration-tests/support/services/sqs/sqs-client.ts'
import { arrangeQueue, type ArrangedQueue } from '../support/arrange-queue.ts'
import { until } from '../../../../integration-tests/support/services/eventually.ts'

/** Calls SNS on the same server, with form-encoded requests and XML responses. */
async function sns(url: string, parameters: Readonly<Record<string, string>>): Promise<string> {
  const response = await fetch(url, {
    method: 'POST',
    headers: {
      'content-type': 'application/x-www-form-urlencoded',
      authorization: 'AWS4-HMAC-SHA256 Credential=test/20260101/us-east-1/sns/aws4_request',
    },
    body: new URLSearchParams({ Version: '2010-03-31', ...parameters }),
  })
  const answer = await response.text()
  if (!response.ok) throw new Error(`expected SNS to do it, found ${answer}`)
  return /<TopicArn>([^<]+)/u.exec(answer)?.[1] ?? ''
}

async function firstOf({ transport, name }: ArrangedQueue): Promise<Delivery> {
  const deliveries: Delivery[] = []
  await transport.consumer.subscribe({ source: name, maxInFlight: 5 }, (one) => deliveries.push(one))
  await until(() => deliveries.length > 0, { expectation: 'the message' })
  const [first] = deliveries
  if (first === undefined) throw new Error('unreachable: the delivery was counted')
  await first.accept()
  return first
}

function readAs({ message }: Delivery, contractOf: ContractOf): Record<string, unknown> {
  const { headers, body, messageId } = recognize(message, contractOf)
  const { 'litebus-contract-name': name, 'litebus-contract-version': version } = headers
  return { name, version, messageId, body: new TextDecoder().decode(body) }
}

await describeWithServices('messages of other publishers', ['sqs'], ({ sqs }) => {
  it.each([true, false])('come through SNS with raw delivery %s', async (raw) => {
    await using queue = await arrangeQueue(sqs)
    const TopicArn = await sns(sqs.url, { Action: 'CreateTopic', Name: queue.name })
    await sns(sqs.url, {
      Action: 'Subscribe',
      TopicArn,
      Protocol: 'sqs',
      Endpoint: `arn:aws:sqs:us-east-1:000000000000:${queue.name}`,
      'Attributes.entry.1.key': 'RawMessageDelivery',
      'Attributes.entry.1.value': String(raw),
    })
    await sns(sqs.url, {
      Action: 'Publish',
      TopicArn,
      Message: '{"order":7}',
      'MessageAttributes.entry.1.Name': 'litebus-contract-name',
      'MessageAttributes.entry.1.Value.DataType': 'String',
      'MessageAttributes.entry.1.Value.StringValue': 'orders.placed',
    })
    const delivery = await firstOf(queue)
    // What is delivered raw has its headers, and is left as it is.
    const read = readAs(delivery, fromSns())
    expect(read).toMatchObject({ name: 'orders.placed', body: '{"order":7}' })
    expect(delivery.deliveryId).toBeDefined()
  })

  it('are events of EventBridge', async () => {
    await using queue = await arrangeQueue(sqs)
    const event = {
      version: '0',
      id: 'e-1',
      'detail-type': 'Order placed',
      source: 'shop',
      detail: { order: 7 },
    }
    const QueueUrl = await urlOfSqsQueue(queue.client, queue.name)
    await queue.client.send(new SendMessageCommand({ QueueUrl, MessageBody: JSON.stringify(event) }))
    expect(readAs(await firstOf(queue), fromEventBridge())).toEqual({
      name: 'Order-placed',
      version: '1',
      messageId: 'e-1',
      body: '{"order":7}',
    })
  })

  it('are those of the plain SDK', async () => {
    await using queue = await arrangeQueue(sqs)
    const QueueUrl = await urlOfSqsQueue(queue.client, queue.name)
    await queue.client.send(
      new SendMessageCommand({
        QueueUrl,
        MessageBody: 'text',
        MessageAttributes: { priority: { DataType: 'Number', StringValue: '3' } },
      }),
    )
    const { message, deliveryId, identity } = await firstOf(queue)
    expect(message.headers).toEqual({ priority: '3' })
    expect([message.messageId, message.contentType, identity]).toEqual([undefined, undefined, undefined])
    expect(deliveryId).toBeDefined()
    expect(message.timestamp).toBeInstanceOf(Date)
  })
})
