import { isLiteBusError, OptionsError, TopologyMismatchError, type Clock } from '@litebus/core'
import {
  brokerUnavailable,
  sleep,
  type Finding,
  type ServiceDescription,
  type ServiceTopology,
} from '@litebus/core/adapter'
import { missingPermission, missingResource, serviceLayout, unsafeResource } from '@litebus/core/internal'
import type { SqsCalls } from '../calls.ts'
import { newQueuePolls } from '../declare-queues.ts'
import { isDenied, isMissingQueue, readFault, unavailable } from '../errors.ts'
import { topicPrefix } from '../sns-calls.ts'
import { mayAllowTopic } from './queue-policy.ts'
import {
  awsNames,
  deadLetterQueueOf,
  queueAttributes,
  resourcesOf,
  subscriptionAttributes,
  topicAttributes,
  type QueueLinks,
} from './resources.ts'

interface Account {
  readonly calls: SqsCalls
  readonly clock: Clock
  /** Whether a missing object is created, or is an error. */
  readonly creates: boolean
}

const maxQueueNameLength = 80

/** A FIFO topic per stream, and a FIFO queue with a dead-letter queue per source. */
export function sqsServiceTopology(
  description: ServiceDescription,
  calls: SqsCalls,
  clock: Clock,
): ServiceTopology {
  const layout = serviceLayout(description, awsNames)
  const faults = layout.paths.eventSources
    .map(deadLetterQueueOf)
    .filter((name) => name.length > maxQueueNameLength)
    .map(
      (name) =>
        `expected a queue name of at most ${String(maxQueueNameLength)} characters, found ${name}; shorten the service or stream name by ${String(name.length - maxQueueNameLength)}`,
    )
  if (faults.length > 0) throw new OptionsError('sqsTransport', faults)

  const findings = new Map<string, readonly Finding[]>()
  /** Topics whose subscriptions this service may not list. */
  const denied = new Set<string>()
  const run = async (account: Account): Promise<void> => {
    for (const stream of layout.streams) await ensureTopic(account, stream)
    for (const { name, stream } of layout.subscriptions)
      findings.set(name, await ensureSubscription(account, name, await ensureTopic(account, stream)))
    for (const name of layout.commandQueues) {
      // A sender needs no access to the attributes or dead letters of an existing queue.
      if (name !== layout.paths.commandSource && (await urlOf(account, name)) !== undefined) continue
      await ensureQueue(account, name, {
        deadLetterArn: await ensureQueue(account, deadLetterQueueOf(name), {}),
      })
    }
  }
  return {
    ...layout.paths,
    resources: resourcesOf(layout),
    address: () => calls.address(),
    eventRoute: (stream) => ({ destination: topicPrefix + awsNames.stream(stream) }),
    apply: () => run({ calls, clock, creates: true }),
    verify: () => run({ calls, clock, creates: false }),
    async remove({ kind, name }) {
      if (kind === 'queue') await removeQueue(calls, name)
      else if (kind === 'topic') await removeTopic(calls, name)
      else
        for (const one of layout.subscriptions)
          if (one.name === name) await unsubscribe(calls, name, one.stream)
    },
    findings: () => [...findings.values()].flat(),
    async inspect(stream) {
      const arn = await arnOf(calls, awsNames.stream(stream))
      if (arn === undefined) return { exists: false, subscribers: 0 }
      if (denied.has(arn)) return { exists: true }
      try {
        const found = await calls.sns.subscriptionsOf(arn)
        return { exists: found !== undefined, subscribers: found?.length ?? 0 }
      } catch (error) {
        const fault = readFault(error)
        if (isDenied(fault)) denied.add(arn)
        // The quota is that of the whole account, and a publisher can do without the count.
        else if (fault.kind !== 'throttled') explain('sns:ListSubscriptionsByTopic', arn)(error)
        return { exists: true }
      }
    },
  }
}

function arnOf({ sns }: SqsCalls, name: string): Promise<string | undefined> {
  return sns.arnOf(name).catch(explain('sns:ListTopics (publishers need it in every mode)', name))
}

async function ensureTopic({ calls, creates }: Account, name: string): Promise<string> {
  const arn = await arnOf(calls, name)
  if (arn !== undefined) return arn
  if (!creates) throw missingResource({ kind: 'topic', name })
  return calls.sns.createTopic(name, topicAttributes).catch(explain('sns:CreateTopic', name))
}

/** Returns the faults of an existing subscription. */
async function ensureSubscription(account: Account, name: string, topicArn: string): Promise<Finding[]> {
  const { sns } = account.calls
  const deadLetterArn = await ensureQueue(account, deadLetterQueueOf(name), { topicArn })
  const queueArn = await ensureQueue(account, name, { topicArn, deadLetterArn })
  const subscription = { kind: 'subscription', name }
  const all = await sns.subscriptionsOf(topicArn).catch(explain('sns:ListSubscriptionsByTopic', topicArn))
  const arn = all?.find(({ Endpoint }) => Endpoint === queueArn)?.SubscriptionArn
  if (arn === undefined) {
    if (!account.creates) throw missingResource(subscription)
    await sns
      .subscribe(topicArn, queueArn, subscriptionAttributes(deadLetterArn))
      .catch(explain('sns:Subscribe', topicArn))
    return []
  }
  const found = await sns
    .subscriptionAttributes(arn)
    .catch(explain('sns:GetSubscriptionAttributes', topicArn))
  if (found['RawMessageDelivery'] !== 'true')
    throw new TopologyMismatchError(
      `expected raw message delivery to ${name}, found it disabled; set RawMessageDelivery to true on ${arn}`,
    )
  const has = (policy: string): boolean => found[policy]?.includes('"') === true
  const findings: Finding[] = []
  if (has('FilterPolicy'))
    findings.push(
      unsafeResource(
        subscription,
        'has a filter policy, so SNS drops the events that do not match it',
        'Remove its FilterPolicy.',
      ),
    )
  if (!has('RedrivePolicy'))
    findings.push(
      unsafeResource(
        subscription,
        'has no dead-letter queue, so SNS drops the events that it cannot deliver',
        'Set the RedrivePolicy that bus.topology() lists.',
      ),
    )
  return findings
}

/** Returns the ARN of the queue. */
async function ensureQueue(account: Account, name: string, links: QueueLinks): Promise<string> {
  const url = (await urlOf(account, name)) ?? (await createQueue(account, name, links))
  const { QueueArn = '', Policy } = await account.calls
    .attributesOf(url, ['QueueArn', 'Policy'])
    .catch(explain('sqs:GetQueueAttributes', name))
  if (links.topicArn !== undefined && !mayAllowTopic(Policy, links.topicArn))
    throw new TopologyMismatchError(
      `expected the policy of ${name} to grant sqs:SendMessage to ${links.topicArn}, found no such statement, so SNS would drop events; add the one that bus.topology() lists`,
    )
  return QueueArn
}

async function createQueue(account: Account, name: string, links: QueueLinks): Promise<string> {
  if (!account.creates) throw missingResource({ kind: 'queue', name })
  await account.calls.createQueue(name, queueAttributes(name, links)).catch(explain('sqs:CreateQueue', name))
  for (let attempt = 0; attempt < newQueuePolls.attempts; attempt += 1) {
    const url = await urlOf(account, name)
    if (url !== undefined) return url
    await sleep(account.clock, newQueuePolls.intervalMs)
  }
  throw brokerUnavailable(
    `the new queue ${name} cannot be found`,
    'it is not visible yet, or sqs:GetQueueUrl is not granted',
  )
}

async function removeQueue(calls: SqsCalls, name: string): Promise<void> {
  const url = await urlOf({ calls }, name)
  if (url !== undefined) await calls.deleteQueue(url).catch(explain('sqs:DeleteQueue', name))
}

async function removeTopic(calls: SqsCalls, name: string): Promise<void> {
  const arn = await arnOf(calls, name)
  if (arn !== undefined) await calls.sns.deleteTopic(arn).catch(explain('sns:DeleteTopic', name))
}

async function unsubscribe(calls: SqsCalls, queue: string, topic: string): Promise<void> {
  const topicArn = await arnOf(calls, topic)
  if (topicArn === undefined) return
  const all = await calls.sns.subscriptionsOf(topicArn).catch(explain('sns:ListSubscriptionsByTopic', topic))
  const arn = all?.find(({ Endpoint = '' }) => Endpoint.endsWith(`:${queue}`))?.SubscriptionArn
  if (arn !== undefined) await calls.sns.unsubscribe(arn).catch(explain('sns:Unsubscribe', topic))
}

function urlOf({ calls }: Pick<Account, 'calls'>, name: string): Promise<string | undefined> {
  return calls
    .urlOf(name)
    .catch((error: unknown) =>
      isMissingQueue(readFault(error)) ? undefined : explain('sqs:GetQueueUrl', name)(error),
    )
}

function explain(action: string, name: string): (error: unknown) => never {
  return (error) => {
    if (isLiteBusError(error)) throw error
    const fault = readFault(error)
    if (isDenied(fault)) throw missingPermission(action, name)
    if (/^(?:Invalid(?:Parameter|Attribute)|(?:Topic|Subscription)LimitExceeded)/u.test(fault.code))
      throw new TopologyMismatchError(
        `expected ${action} to succeed for ${name}, found ${fault.code}; compare the account's objects and quotas with bus.topology()`,
      )
    throw unavailable(`expected ${action} to succeed for ${name}`, fault, error)
  }
}
