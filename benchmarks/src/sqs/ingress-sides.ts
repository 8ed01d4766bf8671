import { DeleteMessageBatchCommand, ReceiveMessageCommand, type Message } from '@aws-sdk/client-sqs'
import { urlOfSqsQueue } from '@litebus/integration-tests/services'
import { sqsTransport } from '@litebus/transport-sqs'
import type { BrokerSides, IngressRound, OwnSide } from '../broker/broker-round.ts'
import { openFloorInbox } from '../broker/ingress-floor.ts'
import { ingressProduct } from '../broker/ingress-product.ts'
import { benchClient } from './bench-client.ts'
import { openBenchQueue } from './bench-queue.ts'

/** Receives at a time, of every side. */
const receivers = 4

/** The default of an ingress: long enough for the server for tests to deliver a batch. */
const batchWaitMs = 200

/** The sides of an ingress from SQS. */
export const sqsIngressSides: BrokerSides<IngressRound> = {
  broker: 'sqs',
  seconds: 'processor',
  takesRealBodies: false,
  openQueue: openBenchQueue,
  async product(round) {
    const { client, requests } = benchClient(round.brokerUrl)
    const transport = sqsTransport({ client, maxConcurrentReceives: receivers, receiveWaitMs: 1000 })
    return { ...(await ingressProduct(round, transport, batchWaitMs)), requests }
  },
  async floor(round) {
    const inbox = await openFloorInbox(round.databaseUrl, round.queue.name)
    const consuming = await consume(round, 'floor', async (messages) => {
      const deliveries = messages.map(({ Body = '', MessageAttributes = {} }) => {
        JSON.parse(Body)
        return {
          id: MessageAttributes['litebus-message-id']?.StringValue ?? '',
          contract: MessageAttributes['litebus-contract-name']?.StringValue ?? '',
          body: Buffer.from(Body),
        }
      })
      await inbox.accept(deliveries)
    })
    return {
      ...consuming,
      async [Symbol.asyncDispose]() {
        await consuming[Symbol.asyncDispose]()
        await inbox[Symbol.asyncDispose]()
      },
    }
  },
  raw: (round) => consume(round, 'raw SDK', () => Promise.resolve()),
}

/** Receives ten at a time, gathers a batch, stores it by one statement, and deletes it ten at a time. */
async function consume(
  { brokerUrl, queue, kind, messages, batch }: IngressRound,
  name: string,
  store: (messages: readonly Message[]) => Promise<void>,
): Promise<OwnSide> {
  const { client, requests } = benchClient(brokerUrl)
  const QueueUrl = await urlOfSqsQueue(client, queue.name)
  const remove = async (batch: readonly Message[]): Promise<void> => {
    const Entries = batch.map(({ ReceiptHandle }, index) => ({ Id: String(index), ReceiptHandle }))
    await client.send(new DeleteMessageBatchCommand({ QueueUrl, Entries }))
  }
  return {
    name: `${name}, ${kind}`,
    prepare: () => queue.fill(kind, messages),
    async run() {
      let came = 0
      let gathered: Message[] = []
      const flush = async (): Promise<void> => {
        const entries = gathered
        gathered = []
        await store(entries)
        const parts = Array.from({ length: Math.ceil(entries.length / 10) }, (_, index) =>
          entries.slice(index * 10, index * 10 + 10),
        )
        await Promise.all(parts.map(remove))
      }
      const flushing: Promise<void>[] = []
      const lane = async (): Promise<void> => {
        while (came < messages) {
          const { Messages = [] } = await client.send(
            new ReceiveMessageCommand({
              QueueUrl,
              MaxNumberOfMessages: 10,
              WaitTimeSeconds: 1,
              MessageAttributeNames: ['All'],
              MessageSystemAttributeNames: ['ApproximateReceiveCount'],
            }),
          )
          came += Messages.length
          gathered.push(...Messages)
          if (gathered.length >= batch || came === messages) flushing.push(flush())
        }
      }
      await Promise.all(Array.from({ length: receivers }, lane))
      await Promise.all(flushing)
      return messages
    },
    requests,
    [Symbol.asyncDispose]() {
      client.destroy()
      return Promise.resolve()
    },
  }
}
