import {
  ChangeMessageVisibilityBatchCommand,
  DeleteMessageBatchCommand,
  GetQueueAttributesCommand,
  GetQueueUrlCommand,
  ReceiveMessageCommand,
  SendMessageBatchCommand,
  SQSClient,
  type BatchResultErrorEntry,
  type Message,
  type SendMessageBatchRequestEntry,
  type SQSClientConfig,
} from '@aws-sdk/client-sqs'
import type { ResolvedSqsOptions } from './options.ts'
import { requestWithin } from './request-within.ts'

/** Most entries of one request. */
export const maxEntries = 10

/** The id of an entry is its place in the request. */
export const entryIds: readonly string[] = Array.from({ length: maxEntries }, (_, index) => String(index))

const manySockets = { keepAlive: true, maxSockets: Infinity }

/** Answer to a request with several entries; the service may leave some out. */
export interface BatchAnswer {
  /** Entries that were done. */
  readonly Successful?: readonly { readonly Id?: string | undefined }[] | undefined
  /** Entries that were not. */
  readonly Failed?: readonly BatchResultErrorEntry[] | undefined
  /** How often the client sent the request; the entries tell of the last time only. */
  readonly $metadata?: { readonly attempts?: number | undefined }
}

/** What a receive asks for. */
interface ReceiveRequest {
  /** Most messages. */
  readonly count: number
  /** Gives up waiting. */
  readonly signal: AbortSignal
}

/** A message to take off a queue, or to hide for so many seconds. */
export interface HeldEntry {
  /** Its latest receipt handle. */
  readonly receiptHandle: string
  /** Seconds for which it is hidden from now; of a delete this is left out. */
  readonly hiddenS?: number
}

/** The requests that this transport makes. Each ends within its limit, also where the client does not notice. */
export interface SqsCalls {
  urlOf(name: string): Promise<string>
  attributesOf(url: string): Promise<Readonly<Record<string, string>>>
  send(url: string, entries: SendMessageBatchRequestEntry[]): Promise<BatchAnswer>
  receive(url: string, request: ReceiveRequest): Promise<readonly Message[]>
  remove(url: string, entries: readonly HeldEntry[]): Promise<BatchAnswer>
  hide(url: string, entries: readonly HeldEntry[]): Promise<BatchAnswer>
  /** Closes the clients of the transport's own. */
  close(): void
}

/**
 * What is received has a client of its own with as many sockets as it needs: receives that wait hold theirs, and neither
 * they nor publishes may hold up what keeps messages hidden or takes them off their queue.
 */
export function createSqsCalls(options: ResolvedSqsOptions): SqsCalls {
  const { client, clientOptions, clock, requestTimeoutMs, receiveWaitMs } = options
  // Repeating is up to this transport: it knows which outcomes are certain.
  const open = (more: SQSClientConfig = {}): SQSClient =>
    client ?? new SQSClient({ maxAttempts: 1, ...more, ...clientOptions })
  const sender = open()
  const receiver = open({ requestHandler: { httpAgent: manySockets, httpsAgent: manySockets } })

  const ask = <T>(send: (abortSignal: AbortSignal) => Promise<T>): Promise<T> =>
    requestWithin(send, { clock, limitMs: requestTimeoutMs })

  return {
    async urlOf(name) {
      const command = new GetQueueUrlCommand({ QueueName: name })
      const { QueueUrl } = await ask((abortSignal) => sender.send(command, { abortSignal }))
      if (QueueUrl === undefined) throw new Error('expected the URL of a queue, found none')
      return QueueUrl
    },
    async attributesOf(url) {
      const command = new GetQueueAttributesCommand({
        QueueUrl: url,
        AttributeNames: ['MaximumMessageSize', 'RedrivePolicy'],
      })
      const { Attributes = {} } = await ask((abortSignal) => sender.send(command, { abortSignal }))
      return Attributes
    },
    send: (url, Entries) =>
      ask((abortSignal) =>
        sender.send(new SendMessageBatchCommand({ QueueUrl: url, Entries }), { abortSignal }),
      ),
    async receive(url, { count, signal }) {
      const command = new ReceiveMessageCommand({
        QueueUrl: url,
        MaxNumberOfMessages: count,
        WaitTimeSeconds: receiveWaitMs / 1000,
        VisibilityTimeout: options.visibilityTimeoutMs / 1000,
        MessageAttributeNames: ['All'],
        MessageSystemAttributeNames: ['ApproximateReceiveCount', 'MessageGroupId', 'SentTimestamp'],
      })
      const { Messages = [] } = await requestWithin(
        (abortSignal) => receiver.send(command, { abortSignal }),
        { clock, limitMs: receiveWaitMs + requestTimeoutMs, signal },
      )
      return Messages
    },
    remove: (url, entries) =>
      ask((abortSignal) =>
        receiver.send(
          new DeleteMessageBatchCommand({
            QueueUrl: url,
            Entries: entries.map(({ receiptHandle }, index) => ({
              Id: entryIds[index],
              ReceiptHandle: receiptHandle,
            })),
          }),
          { abortSignal },
        ),
      ),
    hide: (url, entries) =>
      ask((abortSignal) =>
        receiver.send(
          new ChangeMessageVisibilityBatchCommand({
            QueueUrl: url,
            Entries: entries.map(({ receiptHandle, hiddenS = 0 }, index) => ({
              Id: entryIds[index],
              ReceiptHandle: receiptHandle,
              VisibilityTimeout: hiddenS,
            })),
          }),
          { abortSignal },
        ),
      ),
    close() {
      if (client !== undefined) return
      sender.destroy()
      receiver.destroy()
    },
  }
}
