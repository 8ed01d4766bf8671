import {
  ChangeMessageVisibilityBatchCommand,
  CreateQueueCommand,
  DeleteMessageBatchCommand,
  DeleteQueueCommand,
  GetQueueAttributesCommand,
  GetQueueUrlCommand,
  ReceiveMessageCommand,
  SendMessageBatchCommand,
  SQSClient,
  type $Command,
  type Message,
  type QueueAttributeName,
  type SendMessageBatchRequestEntry,
  type ServiceInputTypes,
  type ServiceOutputTypes,
  type SQSClientConfig,
  type SQSClientResolvedConfig,
} from '@aws-sdk/client-sqs'
import type { Timeout } from '@litebus/core/adapter'
import type { BatchAnswer } from './batch-answer.ts'
import type { ResolvedSqsOptions } from './options.ts'
import { sendCommand } from './send-command.ts'
import { createSnsCalls, type SnsCalls } from './sns-calls.ts'

/** Most entries of one request. */
export const maxEntries = 10

/** An entry's id is its index in the request. */
export const entryIds: readonly string[] = Array.from({ length: maxEntries }, (_, index) => String(index))

const manySockets = { keepAlive: true, maxSockets: Infinity }

/** What a receive asks for. */
interface ReceiveRequest {
  /** Most messages. */
  readonly count: number
  /** Length of the long poll, in milliseconds. */
  readonly waitMs: number
  /** Aborts the long poll. */
  readonly signal: AbortSignal
}

/** A message to delete, or to hide for a number of seconds. */
export interface HeldEntry {
  /** Its latest receipt handle. */
  readonly receiptHandle: string
  /** New visibility timeout in seconds; omitted for a delete. */
  readonly hiddenS?: number
}

/** The transport's SQS requests. Each has a timeout, enforced even if the SDK client hangs. */
export interface SqsCalls {
  readonly sns: SnsCalls
  /** The region, and the endpoint if one is configured. */
  address(): Promise<string>
  urlOf(name: string): Promise<string>
  createQueue(name: string, attributes: Readonly<Record<string, string>>): Promise<unknown>
  deleteQueue(url: string): Promise<unknown>
  attributesOf(url: string, names?: QueueAttributeName[]): Promise<Readonly<Record<string, string>>>
  send(url: string, entries: SendMessageBatchRequestEntry[]): Promise<BatchAnswer>
  receive(url: string, request: ReceiveRequest): Promise<readonly Message[]>
  remove(url: string, entries: readonly HeldEntry[]): Promise<BatchAnswer>
  hide(url: string, entries: readonly HeldEntry[]): Promise<BatchAnswer>
  /** Closes the clients that the transport created. */
  close(): void
}

/**
 * Consuming uses a separate client with unlimited sockets: long polls hold theirs, and neither they nor publishes may
 * delay visibility extensions or deletes.
 */
export function createSqsCalls(options: ResolvedSqsOptions): SqsCalls {
  const { client, clientOptions, clock, requestTimeoutMs } = options
  // The transport does its own retries, since it knows which outcomes are certain.
  const open = (more: SQSClientConfig = {}): SQSClient =>
    client ?? new SQSClient({ maxAttempts: 1, ...more, ...clientOptions })
  const sns = createSnsCalls(options)
  const sender = open()
  const receiver = open({ requestHandler: { httpAgent: manySockets, httpsAgent: manySockets } })

  const ask = <Input extends ServiceInputTypes, Output extends ServiceOutputTypes>(
    by: SQSClient,
    command: $Command<Input, Output, SQSClientResolvedConfig, ServiceInputTypes, ServiceOutputTypes>,
    timeout: Timeout = { clock, limitMs: requestTimeoutMs },
  ): Promise<Output> => sendCommand(command, (abortSignal) => by.send(command, { abortSignal }), timeout)

  return {
    sns,
    async address() {
      const endpoint = await sender.config.endpoint?.()
      return JSON.stringify([await sender.config.region(), endpoint?.hostname, endpoint?.port])
    },
    createQueue: (QueueName, Attributes) => ask(sender, new CreateQueueCommand({ QueueName, Attributes })),
    deleteQueue: (QueueUrl) => ask(sender, new DeleteQueueCommand({ QueueUrl })),
    async urlOf(name) {
      const command = new GetQueueUrlCommand({ QueueName: name })
      const { QueueUrl } = await ask(sender, command)
      if (QueueUrl === undefined) throw new Error('expected the URL of a queue, found none')
      return QueueUrl
    },
    async attributesOf(url, names = ['MaximumMessageSize', 'MessageRetentionPeriod', 'RedrivePolicy']) {
      const command = new GetQueueAttributesCommand({
        QueueUrl: url,
        AttributeNames: names,
      })
      const { Attributes = {} } = await ask(sender, command)
      return Attributes
    },
    send: (url, Entries) => ask(sender, new SendMessageBatchCommand({ QueueUrl: url, Entries })),
    async receive(url, { count, waitMs, signal }) {
      const command = new ReceiveMessageCommand({
        QueueUrl: url,
        MaxNumberOfMessages: count,
        WaitTimeSeconds: waitMs / 1000,
        VisibilityTimeout: options.visibilityTimeoutMs / 1000,
        MessageAttributeNames: ['All'],
        MessageSystemAttributeNames: [
          'ApproximateReceiveCount',
          'AWSTraceHeader',
          'DeadLetterQueueSourceArn',
          'MessageGroupId',
          'SentTimestamp',
        ],
      })
      const { Messages = [] } = await ask(receiver, command, {
        clock,
        limitMs: waitMs + requestTimeoutMs,
        signal,
      })
      return Messages
    },
    remove: (url, entries) =>
      ask(
        receiver,
        new DeleteMessageBatchCommand({
          QueueUrl: url,
          Entries: entries.map(({ receiptHandle }, index) => ({
            Id: entryIds[index],
            ReceiptHandle: receiptHandle,
          })),
        }),
      ),
    hide: (url, entries) =>
      ask(
        receiver,
        new ChangeMessageVisibilityBatchCommand({
          QueueUrl: url,
          Entries: entries.map(({ receiptHandle, hiddenS = 0 }, index) => ({
            Id: entryIds[index],
            ReceiptHandle: receiptHandle,
            VisibilityTimeout: hiddenS,
          })),
        }),
      ),
    close() {
      sns.close()
      if (client !== undefined) return
      sender.destroy()
      receiver.destroy()
    },
  }
}
