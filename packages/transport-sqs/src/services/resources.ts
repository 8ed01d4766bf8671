import type { ServiceLayout, ServiceNames, TopologyResource } from '@litebus/core/adapter'
import { queuePolicy } from './queue-policy.ts'

type Attributes = Record<string, string>

/** AWS allows a dot only in `.fifo`; service and stream names contain no underscore. */
export const awsNames: ServiceNames = {
  stream: (stream) => `${stream}_events.fifo`,
  subscription: (service, stream) => `${service}_from_${stream}.fifo`,
  commands: (service) => `${service}_commands.fifo`,
}

/** The name of a queue's dead-letter queue. */
export function deadLetterQueueOf(queue: string): string {
  return queue.replace(/\.fifo$/u, '_dead.fifo')
}

/** Throughput is limited per message group instead of per topic. */
export const topicAttributes: Attributes = { FifoTopic: 'true', FifoThroughputScope: 'MessageGroup' }

/** What a queue is connected to. */
export interface QueueLinks {
  readonly topicArn?: string | undefined
  readonly deadLetterArn?: string
}

/** The attributes of a new queue. */
export function queueAttributes(name: string, { topicArn, deadLetterArn }: QueueLinks): Attributes {
  const attributes: Attributes = {
    FifoQueue: 'true',
    DeduplicationScope: 'messageGroup',
    FifoThroughputLimit: 'perMessageGroupId',
    MessageRetentionPeriod: String(14 * 24 * 3600),
  }
  if (topicArn !== undefined)
    attributes['Policy'] = queuePolicy(topicArn.replace(':sns:', ':sqs:').replace(/[^:]+$/u, name), topicArn)
  // The maximum: handlers retry in the inbox, so only crashes and outages use up receives.
  if (deadLetterArn !== undefined)
    attributes['RedrivePolicy'] = JSON.stringify({
      deadLetterTargetArn: deadLetterArn,
      maxReceiveCount: 1000,
    })
  return attributes
}

/** Without a dead-letter queue, SNS drops what it cannot deliver, and the publisher is not told. */
export function subscriptionAttributes(deadLetterTargetArn: string): Attributes {
  return { RawMessageDelivery: 'true', RedrivePolicy: JSON.stringify({ deadLetterTargetArn }) }
}

/** The objects of a service. ARNs have the placeholders of CloudFormation's `Fn::Sub`. */
export function resourcesOf({ streams, subscriptions, commandQueues }: ServiceLayout): TopologyResource[] {
  const arn = (service: string, name: string): string =>
    `arn:\${AWS::Partition}:${service}:\${AWS::Region}:\${AWS::AccountId}:${name}`
  const queues = (name: string, topicArn?: string): TopologyResource[] => {
    const dead = deadLetterQueueOf(name)
    return [
      { kind: 'queue', name: dead, settings: queueAttributes(dead, { topicArn }) },
      { kind: 'queue', name, settings: queueAttributes(name, { topicArn, deadLetterArn: arn('sqs', dead) }) },
    ]
  }
  return [
    ...streams.map((name) => ({ kind: 'topic', name, settings: { ...topicAttributes } })),
    ...subscriptions.flatMap(({ name, stream }) => [
      ...queues(name, arn('sns', stream)),
      {
        kind: 'subscription',
        name,
        settings: {
          TopicArn: arn('sns', stream),
          Protocol: 'sqs',
          Endpoint: arn('sqs', name),
          ...subscriptionAttributes(arn('sqs', deadLetterQueueOf(name))),
        },
      },
    ]),
    ...commandQueues.flatMap((name) => queues(name)),
  ]
}
