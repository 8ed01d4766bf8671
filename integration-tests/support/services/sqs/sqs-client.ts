import {
  CreateQueueCommand,
  DeleteQueueCommand,
  GetQueueAttributesCommand,
  GetQueueUrlCommand,
  ListQueuesCommand,
  SQSClient,
  type SQSClientConfig,
} from '@aws-sdk/client-sqs'

/** Complete client settings for a test server, so that the SDK looks none of them up. */
export function sqsSettings(endpoint: string): SQSClientConfig {
  return {
    endpoint,
    region: 'us-east-1',
    credentials: { accessKeyId: 'test', secretAccessKey: 'test' },
    useQueueUrlAsEndpoint: false,
  }
}

/** Works with a client, and closes it. */
export async function withSqs<T>(endpoint: string, work: (client: SQSClient) => Promise<T>): Promise<T> {
  const client = new SQSClient(sqsSettings(endpoint))
  try {
    return await work(client)
  } finally {
    client.destroy()
  }
}

export async function probeSqs(url: string): Promise<void> {
  await withSqs(url, (client) => client.send(new ListQueuesCommand({ MaxResults: 1 })))
}

export interface SqsQueueToCreate {
  readonly name: string
  readonly attributes?: Readonly<Record<string, string>>
}

/** Creates a queue, which is a FIFO queue by its name; answers its ARN. */
export async function createSqsQueue(
  client: SQSClient,
  { name, attributes = {} }: SqsQueueToCreate,
): Promise<string> {
  const Attributes = { ...attributes, ...(name.endsWith('.fifo') ? { FifoQueue: 'true' } : {}) }
  const { QueueUrl } = await client.send(new CreateQueueCommand({ QueueName: name, Attributes }))
  return (await attributesOf(client, QueueUrl ?? '')).QueueArn ?? ''
}

export async function deleteSqsQueue(client: SQSClient, name: string): Promise<void> {
  await client.send(new DeleteQueueCommand({ QueueUrl: await urlOfSqsQueue(client, name) }))
}

export async function urlOfSqsQueue(client: SQSClient, name: string): Promise<string> {
  const { QueueUrl = '' } = await client.send(new GetQueueUrlCommand({ QueueName: name }))
  return QueueUrl
}

/** Messages that could be received, and those that are hidden. */
export async function countSqsMessages(
  client: SQSClient,
  name: string,
): Promise<{ readonly ready: number; readonly hidden: number }> {
  const {
    ApproximateNumberOfMessages: ready,
    ApproximateNumberOfMessagesNotVisible: hidden,
    ApproximateNumberOfMessagesDelayed: delayed,
  } = await attributesOf(client, await urlOfSqsQueue(client, name))
  return { ready: Number(ready) + Number(delayed), hidden: Number(hidden) }
}

async function attributesOf(
  client: SQSClient,
  url: string,
): Promise<Readonly<Partial<Record<string, string>>>> {
  const { Attributes = {} } = await client.send(
    new GetQueueAttributesCommand({ QueueUrl: url, AttributeNames: ['All'] }),
  )
  return Attributes
}
