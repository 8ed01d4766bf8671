import type * as Sns from '@aws-sdk/client-sns'
import type { SendMessageBatchRequestEntry } from '@aws-sdk/client-sqs'
import { OptionsError } from '@litebus/core'
import { transportClosed } from '@litebus/core/adapter'
import { abortableRequest } from './abortable-request.ts'
import type { BatchAnswer } from './batch-answer.ts'
import { setBounded } from './bounded-map.ts'
import type { ResolvedSqsOptions } from './options.ts'

/** Marks a destination as an SNS topic. No queue name contains a colon. */
export const topicPrefix = 'sns:'

/** Whether a destination is an SNS topic. */
export function isTopic(destination: string): boolean {
  return destination.startsWith(topicPrefix)
}

/** Limits of a publish to a topic. */
export const topicLimits = {
  /** Of one message and of one batch, attributes included. */
  maxBytes: 262_144,
  /** With raw delivery, SNS confirms a message with more than ten attributes and drops it. Tracers add their own. */
  maxAttributes: 7,
}

type Attributes = Readonly<Record<string, string>>

/** The transport's SNS requests. The first one loads the SDK. */
export interface SnsCalls {
  /** The ARN of a topic, which is cached; undefined if there is none. */
  arnOf(name: string): Promise<string | undefined>
  /** Creates a topic and returns its ARN. */
  createTopic(name: string, attributes: Attributes): Promise<string>
  /** The ARN of a queue's subscription to a topic, if it has one. */
  subscriptionOf(topicArn: string, queueArn: string): Promise<string | undefined>
  subscriptionAttributes(arn: string): Promise<Attributes>
  subscribe(topicArn: string, queueArn: string, attributes: Attributes): Promise<unknown>
  publish(topicArn: string, entries: SendMessageBatchRequestEntry[]): Promise<BatchAnswer>
  close(): void
}

/** Creates the requests without loading the SDK, which only streams need. */
export function createSnsCalls(options: ResolvedSqsOptions): SnsCalls {
  const arns = new Map<string, string>()
  let sdk: Promise<typeof Sns> | undefined
  let client: Sns.SNS | undefined
  let isClosed = false

  const ask = async <T>(
    send: (sns: Sns.SNS, how: { abortSignal: AbortSignal }) => Promise<T>,
  ): Promise<T> => {
    const { SNS } = await (sdk ??= loadSns())
    if (isClosed) throw transportClosed('SQS')
    const sns = (client ??= new SNS(snsSettings(options)))
    return abortableRequest((abortSignal) => send(sns, { abortSignal }), {
      clock: options.clock,
      limitMs: options.requestTimeoutMs,
    })
  }
  async function* pages<Page extends { NextToken?: string | undefined }>(
    read: (token: string | undefined) => Promise<Page>,
  ): AsyncGenerator<Page> {
    let token: string | undefined
    do {
      const page = await read(token)
      yield page
      token = page.NextToken
    } while (token !== undefined && token !== '')
  }

  return {
    async arnOf(name) {
      if (arns.has(name)) return arns.get(name)
      // SNS has no lookup by name, and the SDK does not always know the account id.
      for await (const { Topics = [] } of pages((NextToken) =>
        ask((sns, how) => sns.listTopics({ NextToken }, how)),
      )) {
        const arn = Topics.find(({ TopicArn = '' }) => TopicArn.endsWith(`:${name}`))?.TopicArn
        if (arn === undefined) continue
        setBounded(arns, name, arn)
        return arn
      }
      return undefined
    },
    async createTopic(Name, Attributes) {
      const { TopicArn } = await ask((sns, how) => sns.createTopic({ Name, Attributes }, how))
      if (TopicArn === undefined) throw new Error('expected the ARN of a topic, found none')
      setBounded(arns, Name, TopicArn)
      return TopicArn
    },
    async subscriptionOf(TopicArn, queueArn) {
      for await (const { Subscriptions = [] } of pages((NextToken) =>
        ask((sns, how) => sns.listSubscriptionsByTopic({ TopicArn, NextToken }, how)),
      )) {
        // Inactive subscriptions are listed with their state in place of an ARN.
        const found = Subscriptions.find(
          ({ Endpoint, SubscriptionArn = '' }) => Endpoint === queueArn && SubscriptionArn.startsWith('arn:'),
        )
        if (found !== undefined) return found.SubscriptionArn
      }
      return undefined
    },
    subscriptionAttributes: async (SubscriptionArn) =>
      (await ask((sns, how) => sns.getSubscriptionAttributes({ SubscriptionArn }, how))).Attributes ?? {},
    subscribe: (TopicArn, Endpoint, Attributes) =>
      ask((sns, how) => sns.subscribe({ TopicArn, Protocol: 'sqs', Endpoint, Attributes }, how)),
    publish(TopicArn, entries) {
      const PublishBatchRequestEntries = entries.map(({ MessageBody, ...entry }) => ({
        ...entry,
        Message: MessageBody,
      }))
      return ask((sns, how) => sns.publishBatch({ TopicArn, PublishBatchRequestEntries }, how))
    },
    close() {
      isClosed = true
      client?.destroy()
    },
  }
}

/** The settings of the SNS client: those of SQS, unless `snsClientOptions` overrides them. */
export function snsSettings({
  client,
  clientOptions,
  snsClientOptions,
}: ResolvedSqsOptions): Sns.SNSClientConfig {
  const { region, credentials, endpoint, useFipsEndpoint } = client?.config ?? {}
  const shared: object =
    client === undefined ? clientOptions : { region, credentials, endpoint, useFipsEndpoint }
  return { maxAttempts: 1, ...shared, ...snsClientOptions }
}

async function loadSns(): Promise<typeof Sns> {
  try {
    return await import('@aws-sdk/client-sns')
  } catch (error) {
    if (!String((error as { readonly code?: unknown }).code).endsWith('MODULE_NOT_FOUND')) throw error
    throw new OptionsError('sqsTransport', [
      'expected the package @aws-sdk/client-sns for streams, found none: run npm install @aws-sdk/client-sns',
    ])
  }
}
