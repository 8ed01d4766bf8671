import { isLiteBusError, OptionsError, TopologyMismatchError, type Clock } from '@litebus/core'
import {
  brokerUnavailable,
  isMissingPermission,
  missingPermission,
  missingResource,
  serviceLayout,
  unsafeResource,
  type Finding,
  type ServiceDescription,
  type ServiceTopology,
  type StreamState,
} from '@litebus/core/adapter'
import type { SqsCalls } from '../calls.ts'
import { isDenied, isMissingQueue, readFault, unavailable } from '../errors.ts'
import { readConsistently, rereadMs, rereadMsOf } from '../eventual-consistency.ts'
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

/** An object that exists. */
interface Found {
  /** Its ARN or URL. */
  readonly address: string
  /** Whether it was just created here. */
  readonly isNew: boolean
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
        deadLetterArn: (await ensureQueue(account, deadLetterQueueOf(name), {})).arn,
      })
    }
  }
  const readStream = async (stream: string): Promise<StreamState> => {
    const arn = await arnOf(calls, awsNames.stream(stream))
    if (arn === undefined) return { exists: false, subscribers: 0 }
    if (denied.has(arn)) return { exists: true }
    try {
      const found = await calls.sns.subscriptionsOf(arn)
      return { exists: found !== undefined, subscribers: found?.length ?? 0 }
    } catch (error) {
      const fault = readFault(error)
      // The quota is that of the whole account, and a publisher can do without the count.
      if (!isDenied(fault) && fault.kind !== 'throttled') explain('sns:ListSubscriptionsByTopic', arn)(error)
      if (isDenied(fault) && fault.isInClient !== true) denied.add(arn)
      return { exists: true }
    }
  }
  const lastStates = new Map<string, StreamState>()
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
      const { exists: existed = false, subscribers: before = 0 } = lastStates.get(stream) ?? {}
      const state = await readConsistently(
        clock,
        () => readStream(stream),
        ({ exists, subscribers = before }) =>
          (existed && !exists) || subscribers < before ? rereadMs.anyObject : 0,
      )
      lastStates.set(stream, state)
      return state
    },
  }
}

function arnOf({ sns }: SqsCalls, name: string): Promise<string | undefined> {
  return sns.arnOf(name).catch(explain('sns:ListTopics (publishers need it in every mode)', name))
}

/** Finds an object, or creates it and waits until it can be found, so that no later check takes it for lost. */
async function ensure(
  { clock, creates }: Account,
  resource: { readonly kind: string; readonly name: string },
  {
    find,
    create,
  }: { readonly find: () => Promise<string | undefined>; readonly create: () => Promise<unknown> },
): Promise<Found> {
  const findWithin = (limitMs: number): Promise<string | undefined> =>
    readConsistently(clock, find, (address) => (address === undefined ? limitMs : 0))
  const existing = await findWithin(creates ? 0 : rereadMs.anyObject)
  if (existing !== undefined) return { address: existing, isNew: false }
  if (!creates) throw missingResource(resource)
  await create()
  const address = await findWithin(rereadMs.ownObject)
  if (address === undefined) throw notVisible(resource.kind, resource.name)
  return { address, isNew: true }
}

function notVisible(kind: string, name: string): Error {
  const hint = kind === 'queue' ? ', or sqs:GetQueueUrl is not granted' : ''
  return brokerUnavailable(`the new ${kind} ${name} cannot be found`, `it is not visible yet${hint}`)
}

async function ensureTopic(account: Account, name: string): Promise<string> {
  const { calls } = account
  const { address } = await ensure(
    account,
    { kind: 'topic', name },
    {
      find: () => arnOf(calls, name),
      create: () => calls.sns.createTopic(name, topicAttributes).catch(explain('sns:CreateTopic', name)),
    },
  )
  return address
}

/** Returns the faults of the subscription. */
async function ensureSubscription(account: Account, name: string, topicArn: string): Promise<Finding[]> {
  const { sns } = account.calls
  const { arn: deadLetterArn } = await ensureQueue(account, deadLetterQueueOf(name), { topicArn })
  const queue = await ensureQueue(account, name, { topicArn, deadLetterArn })
  const subscription = { kind: 'subscription', name }
  const wanted = subscriptionAttributes(deadLetterArn)
  const { address: arn, isNew } = await ensure(account, subscription, {
    async find() {
      const all = await sns.subscriptionsOf(topicArn).catch(explain('sns:ListSubscriptionsByTopic', topicArn))
      return all?.find(({ Endpoint }) => Endpoint === queue.arn)?.SubscriptionArn
    },
    create: () => sns.subscribe(topicArn, queue.arn, wanted).catch(explain('sns:Subscribe', topicArn)),
  })
  const found = await readConsistently(
    account.clock,
    () =>
      sns
        .subscriptionAttributes(arn)
        .catch(unlessMissing('sns:GetSubscriptionAttributes', topicArn))
        .catch((error: unknown) => {
          // Subscribing does not require permission to read the attributes.
          if (isNew && isLiteBusError(error) && isMissingPermission(error)) return wanted
          throw error
        }),
    (answer) => (answer?.['RawMessageDelivery'] === 'true' ? 0 : isNew ? rereadMs.ownObject : queue.rereadMs),
  )
  if (found === undefined || (isNew && found['RawMessageDelivery'] !== 'true'))
    throw notVisible('subscription', name)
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

/** Returns the ARN of the queue, and how long an unexpected answer about it or its subscription is read again. */
async function ensureQueue(
  account: Account,
  name: string,
  links: QueueLinks,
): Promise<{ readonly arn: string; readonly rereadMs: number }> {
  const { calls, clock } = account
  const { topicArn } = links
  const { address: url, isNew } = await ensure(
    account,
    { kind: 'queue', name },
    {
      find: () => urlOf(account, name),
      create: () =>
        calls.createQueue(name, queueAttributes(name, links)).catch(explain('sqs:CreateQueue', name)),
    },
  )
  const isUsable = (attributes: Readonly<Record<string, string>> | undefined): boolean =>
    attributes !== undefined && (topicArn === undefined || mayAllowTopic(attributes['Policy'], topicArn))
  const found = await readConsistently(
    clock,
    () =>
      calls
        .attributesOf(url, ['QueueArn', 'Policy', 'CreatedTimestamp'])
        .catch(unlessMissing('sqs:GetQueueAttributes', name)),
    (answer) => (isUsable(answer) ? 0 : isNew ? rereadMs.ownObject : rereadMsOf(answer, clock)),
  )
  if (found === undefined || (isNew && !isUsable(found))) throw notVisible('queue', name)
  if (!isUsable(found))
    throw new TopologyMismatchError(
      `expected the policy of ${name} to grant sqs:SendMessage to ${String(topicArn)}, found no such statement, so SNS would drop events; add the one that bus.topology() lists`,
    )
  return { arn: found['QueueArn'] ?? '', rereadMs: rereadMsOf(found, clock) }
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
  return calls.urlOf(name).catch(unlessMissing('sqs:GetQueueUrl', name))
}

/** Like {@link explain}, but returns undefined for a missing object. */
function unlessMissing(action: string, name: string): (error: unknown) => undefined {
  return (error) => (isMissingQueue(readFault(error)) ? undefined : explain(action, name)(error))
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
