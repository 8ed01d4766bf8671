import type * as Sns from '@aws-sdk/client-sns'
import type { SendMessageBatchRequestEntry } from '@aws-sdk/client-sqs'
import { OptionsError } from '@litebus/core'
import { backoffDelayMs, sleep, transportClosed } from '@litebus/core/adapter'
import type { BatchAnswer } from './batch-answer.ts'
import { setBounded } from './bounded-map.ts'
import { isDenied, isMissingQueue, readFault } from './errors.ts'
import type { ResolvedSqsOptions } from './options.ts'
import { sendCommand } from './send-command.ts'
import { snsSettings } from './sns-settings.ts'

/** Marks a destination as an SNS topic. No queue name contains a colon. */
export const topicPrefix = 'sns:'

/** Whether a destination is an SNS topic. */
export function isTopic(destination: string): boolean {
  return destination.startsWith(topicPrefix)
}

/** Limits of a publish to a topic. */
export const topicLimits = {
  /** Of one message and of one batch, attributes included, unless the topic sets `MaximumMessageSize`. */
  maxBytes: 262_144,
  /** With raw delivery, SNS confirms a message with more than ten attributes and drops it. Tracers add their own. */
  maxAttributes: 7,
}

/** An account may list topics, or their subscriptions, 30 times a second. */
const pageAttempts = 6
const pageBackoff = { initialDelayMs: 250, multiplier: 2, maxDelayMs: 4000, jitter: 'full' } as const

type Attributes = Readonly<Record<string, string>>

/** The transport's SNS requests. The first one loads the SDK. */
export interface SnsCalls {
  /** The ARN of a topic, which is cached; undefined if there is none. */
  arnOf(name: string): Promise<string | undefined>
  createTopic(name: string, attributes: Attributes): Promise<unknown>
  /** Deletes a topic with its subscriptions. */
  deleteTopic(arn: string): Promise<void>
  /** The active subscriptions of a topic; undefined if it does not exist. */
  subscriptionsOf(topicArn: string): Promise<readonly Sns.Subscription[] | undefined>
  topicAttributes(arn: string): Promise<Attributes>
  subscriptionAttributes(arn: string): Promise<Attributes>
  subscribe(topicArn: string, queueArn: string, attributes: Attributes): Promise<unknown>
  unsubscribe(arn: string): Promise<unknown>
  publish(topicArn: string, entries: SendMessageBatchRequestEntry[]): Promise<BatchAnswer>
  close(): void
}

/** Creates the requests without loading the SDK, which only streams need. */
export function createSnsCalls(options: ResolvedSqsOptions): SnsCalls {
  const arns = new Map<string, string>()
  let loading: Promise<typeof Sns> | undefined
  let client: Sns.SNSClient | undefined
  let isClosed = false

  const ask = async <Input extends Sns.ServiceInputTypes, Output extends Sns.ServiceOutputTypes>(
    commandOf: (
      sdk: typeof Sns,
    ) => Sns.$Command<
      Input,
      Output,
      Sns.SNSClientResolvedConfig,
      Sns.ServiceInputTypes,
      Sns.ServiceOutputTypes
    >,
  ): Promise<Output> => {
    const sdk = await (loading ??= loadSns())
    const settings = client === undefined ? await snsSettings(options) : {}
    if (isClosed) throw transportClosed('SQS')
    const sns = (client ??= new sdk.SNS(settings))
    const command = commandOf(sdk)
    return sendCommand(command, (abortSignal) => sns.send(command, { abortSignal }), {
      clock: options.clock,
      limitMs: options.requestTimeoutMs,
    })
  }
  const unthrottled = async <T>(read: () => Promise<T>): Promise<T> => {
    for (let attempt = 1; ; attempt += 1) {
      try {
        return await read()
      } catch (error) {
        if (attempt === pageAttempts || readFault(error).kind !== 'throttled') throw error
        await sleep(options.clock, backoffDelayMs(attempt, pageBackoff, options.random))
      }
    }
  }
  async function* pages<Page extends { NextToken?: string | undefined }>(
    read: (token: string | undefined) => Promise<Page>,
  ): AsyncGenerator<Page> {
    let token: string | undefined
    do {
      const page = await unthrottled(() => read(token))
      yield page
      token = page.NextToken
    } while (token !== undefined && token !== '')
  }
  const forgetIfMissing =
    (arn: string) =>
    (error: unknown): never => {
      if (isMissingQueue(readFault(error))) arns.delete(nameOf(arn))
      throw error
    }
  const subscriptionsOf: SnsCalls['subscriptionsOf'] = async (TopicArn) => {
    const found: Sns.Subscription[] = []
    try {
      for await (const { Subscriptions = [] } of pages((NextToken) =>
        ask((sdk) => new sdk.ListSubscriptionsByTopicCommand({ TopicArn, NextToken })),
      ))
        found.push(...Subscriptions)
    } catch (error) {
      if (!isMissingQueue(readFault(error))) throw error
      arns.delete(nameOf(TopicArn))
      return undefined
    }
    // Inactive subscriptions are listed with their state in place of an ARN.
    return found.filter(({ SubscriptionArn = '' }) => SubscriptionArn.startsWith('arn:'))
  }

  return {
    async arnOf(name) {
      if (arns.has(name)) return arns.get(name)
      let mayDerive = true
      // SNS has no lookup by name, and the SDK does not always know the account id. Any other topic shows it.
      for await (const { Topics = [], NextToken: more = '' } of pages((NextToken) =>
        ask((sdk) => new sdk.ListTopicsCommand({ NextToken })),
      )) {
        for (const { TopicArn = '' } of Topics)
          if (nameOf(TopicArn) === name || TopicArn.endsWith('_events.fifo'))
            setBounded(arns, nameOf(TopicArn), TopicArn)
        if (arns.has(name)) break
        const derived = Topics[0]?.TopicArn?.replace(/[^:]+$/u, () => name)
        if (!mayDerive || derived === undefined || more === '') continue
        try {
          await ask((sdk) => new sdk.GetTopicAttributesCommand({ TopicArn: derived }))
          setBounded(arns, name, derived)
          break
        } catch (error) {
          if (isMissingQueue(readFault(error))) break
          if (!isDenied(readFault(error))) throw error
          mayDerive = false
        }
      }
      return arns.get(name)
    },
    createTopic: (Name, Attributes) => ask((sdk) => new sdk.CreateTopicCommand({ Name, Attributes })),
    async deleteTopic(TopicArn) {
      await ask((sdk) => new sdk.DeleteTopicCommand({ TopicArn }))
      arns.delete(nameOf(TopicArn))
    },
    subscriptionsOf,
    topicAttributes: async (TopicArn) =>
      (await ask((sdk) => new sdk.GetTopicAttributesCommand({ TopicArn })).catch(forgetIfMissing(TopicArn)))
        .Attributes ?? {},
    subscriptionAttributes: async (SubscriptionArn) =>
      (await ask((sdk) => new sdk.GetSubscriptionAttributesCommand({ SubscriptionArn }))).Attributes ?? {},
    subscribe: (TopicArn, Endpoint, Attributes) =>
      ask((sdk) => new sdk.SubscribeCommand({ TopicArn, Protocol: 'sqs', Endpoint, Attributes })).catch(
        forgetIfMissing(TopicArn),
      ),
    unsubscribe: (SubscriptionArn) => ask((sdk) => new sdk.UnsubscribeCommand({ SubscriptionArn })),
    publish(TopicArn, entries) {
      const PublishBatchRequestEntries = entries.map(({ MessageBody, ...entry }) => ({
        ...entry,
        Message: MessageBody,
      }))
      return ask((sdk) => new sdk.PublishBatchCommand({ TopicArn, PublishBatchRequestEntries })).catch(
        forgetIfMissing(TopicArn),
      )
    },
    close() {
      isClosed = true
      client?.destroy()
    },
  }
}

function nameOf(arn: string): string {
  return arn.slice(arn.lastIndexOf(':') + 1)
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
