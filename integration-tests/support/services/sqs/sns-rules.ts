import { GetQueueAttributesCommand } from '@aws-sdk/client-sqs'
import { urlOfSqsQueue, withSqs } from './sqs-client.ts'

/** A response of SNS, which uses form-encoded requests and XML. */
export interface SnsAnswer {
  readonly status: number
  readonly xml: string
}

const maxBatchBytes = 256 * 1024
const maxRawAttributes = 10

/** An error of SNS. */
export function refuseSns(code: string, status = 400): SnsAnswer {
  return {
    status,
    xml: `<ErrorResponse><Error><Type>Sender</Type><Code>${code}</Code><Message>refused</Message></Error></ErrorResponse>`,
  }
}

/**
 * Passes a request to the emulator at `target`, with rules of SNS that fauxqs lacks: the total size of a batch, the
 * attribute limit of raw delivery (assumed for all subscriptions), and the queue policy (read when subscribing).
 */
export async function askSns(target: string, request: URLSearchParams): Promise<SnsAnswer> {
  const action = request.get('Action')
  if (action === 'PublishBatch') return publishBatch(target, request)
  // fauxqs answers with an empty list where SNS reports a missing topic.
  if (action === 'ListSubscriptionsByTopic') {
    const topic = await passOn(
      target,
      new URLSearchParams({ Action: 'GetTopicAttributes', TopicArn: request.get('TopicArn') ?? '' }),
    )
    if (topic.status === 404) return topic
  }
  // SNS accepts such a subscription, and then delivers nothing to it.
  if (action === 'Subscribe' && !(await isAllowed(target, request))) {
    request.set('Attributes.entry.99.key', 'FilterPolicy')
    request.set('Attributes.entry.99.value', '{"denied-by-queue-policy":["true"]}')
  }
  return passOn(target, request)
}

async function publishBatch(target: string, request: URLSearchParams): Promise<SnsAnswer> {
  const fields = [...request]
  const counted = fields.filter(([name]) => /\.Message$|\.MessageAttributes\./u.test(name))
  if (counted.reduce((sum, [, value]) => sum + Buffer.byteLength(value), 0) > maxBatchBytes)
    return refuseSns('BatchRequestTooLong')

  const entries = fields
    .filter(([name]) => name.endsWith('.Id'))
    .map(([name, id]) => ({ prefix: name.slice(0, -2), id }))
  const dropped = entries.filter(({ prefix }) =>
    request.has(`${prefix}MessageAttributes.entry.${String(maxRawAttributes + 1)}.Name`),
  )
  const kept = fields.filter(([name]) => !dropped.some(({ prefix }) => name.startsWith(prefix)))
  const { status, xml } =
    dropped.length < entries.length
      ? await passOn(target, new URLSearchParams(kept))
      : {
          status: 200,
          xml: '<PublishBatchResponse><PublishBatchResult><Successful></Successful></PublishBatchResult></PublishBatchResponse>',
        }
  const confirmed = dropped.map(({ id }) => `<member><Id>${id}</Id></member>`).join('')
  return { status, xml: xml.replace('<Successful>', `<Successful>${confirmed}`) }
}

async function isAllowed(target: string, request: URLSearchParams): Promise<boolean> {
  const queueArn = request.get('Endpoint') ?? ''
  const { Attributes } = await withSqs(target, async (client) => {
    const QueueUrl = await urlOfSqsQueue(client, queueArn.split(':').at(-1) ?? '')
    return client.send(new GetQueueAttributesCommand({ QueueUrl, AttributeNames: ['Policy'] }))
  })
  const { Statement = [] } = JSON.parse(Attributes?.Policy ?? '{}') as {
    readonly Statement?: readonly object[]
  }
  const needed = ['Allow', 'sns.amazonaws.com', 'sqs:SendMessage', queueArn, request.get('TopicArn')]
  return Statement.some((statement) =>
    needed.every((value) => JSON.stringify(statement).includes(JSON.stringify(value))),
  )
}

async function passOn(target: string, request: URLSearchParams): Promise<SnsAnswer> {
  const headers = { 'content-type': 'application/x-www-form-urlencoded' }
  const response = await fetch(target, { method: 'POST', headers, body: request.toString() })
  return { status: response.status, xml: await response.text() }
}
