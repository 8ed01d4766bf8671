import { DeleteQueueCommand, paginateListQueues } from '@aws-sdk/client-sqs'
import type { RunningService, ServiceDefinition } from '../service-definition.ts'
import { probeSqs, withSqs } from './sqs-client.ts'
import { startFauxqs } from './start-fauxqs.ts'

export const sqsDefinition: ServiceDefinition = {
  id: 'sqs',
  title: 'SQS',
  variable: 'SQS_URL',
  howToGet: 'install fauxqs (npm), or set SQS_URL to the address of LocalStack or ElasticMQ',
  probe: probeSqs,
  attach: (url) => Promise.resolve(sqsQueues(url, () => Promise.resolve())),
  async startOwn() {
    const server = await startFauxqs()
    return sqsQueues(server.url, async () => {
      await server[Symbol.asyncDispose]()
    })
  },
}

/** A server on which every space is a prefix of queues; they are deleted with it. */
function sqsQueues(url: string, end: () => Promise<void>): RunningService {
  return {
    url,
    openSpace: (name) =>
      Promise.resolve({ url, prefix: `${name}-`, [Symbol.asyncDispose]: () => removeAll(url, `${name}-`) }),
    [Symbol.asyncDispose]: end,
  }
}

async function removeAll(url: string, prefix: string): Promise<void> {
  await withSqs(url, async (client) => {
    const found: string[] = []
    for await (const { QueueUrls = [] } of paginateListQueues(
      { client, pageSize: 1000 },
      { QueueNamePrefix: prefix },
    ))
      found.push(...QueueUrls)
    for (const QueueUrl of found) await client.send(new DeleteQueueCommand({ QueueUrl }))
  })
}
