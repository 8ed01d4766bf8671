import {
  CreateQueueCommand,
  GetQueueAttributesCommand,
  GetQueueUrlCommand,
  SQSClient,
  type QueueAttributeName,
  type SQSClientConfig,
} from '@aws-sdk/client-sqs'
import { OptionsError, systemClock, TopologyMismatchError } from '@litebus/core'
import {
  groupRule,
  optional,
  required,
  resolveGroup,
  resolveOptions,
  withDefaults,
  type OptionChecks,
  type OptionShape,
} from '@litebus/core/adapter'
import { abortableRequest } from './abortable-request.ts'
import { isMissingQueue, missingQueue, readFault, unavailable } from './errors.ts'
import { readConsistently, rereadMs, rereadMsOf } from './eventual-consistency.ts'
import { isFifo } from './queues.ts'

/** The desired configuration of a queue. A name that ends with `.fifo` declares a FIFO queue. */
export interface SqsQueue {
  /** The queue name. */
  readonly name: string
  /**
   * The dead-letter queue for messages received too often. It must be a FIFO queue if this queue is one.
   * @defaultValue none
   */
  readonly deadLetter?: {
    /** Name of a queue in the same account and region. */
    readonly queue: string
    /**
     * Number of receives after which a message is moved: 1 to 1000. Every requeue, crash and visibility timeout uses
     * one.
     * @defaultValue 10
     */
    readonly maxReceiveCount?: number
  }
  /** Further attributes by their names in SQS, such as `{ KmsMasterKeyId: 'alias/orders' }`. @defaultValue none */
  readonly attributes?: Readonly<Partial<Record<QueueAttributeName, string>>>
}

/** Options of {@link declareSqsQueues}. */
export interface DeclareSqsQueuesOptions {
  /** Options of the SDK's client: `region`, `endpoint`, `credentials` … @defaultValue none */
  readonly clientOptions?: SQSClientConfig
  /** Your own client, instead of `clientOptions`. */
  readonly client?: SQSClient
  /** The queues. */
  readonly queues: readonly SqsQueue[]
  /**
   * `create` creates missing queues; `verify` only checks. Neither changes an existing queue.
   * @defaultValue 'create'
   */
  readonly mode?: 'create' | 'verify'
  /** How long one request may take. @defaultValue 10 000 */
  readonly requestTimeoutMs?: number
}

const shape: OptionShape<DeclareSqsQueuesOptions> = {
  clientOptions: 'object?',
  client: { members: ['send', 'destroy'], optional: true },
  queues: optional.each(required.kind('list'), checkQueue),
  mode: optional.oneOf('create', ['create', 'verify']),
  requestTimeoutMs: optional.duration(10_000, { min: 1 }),
}

const deadLetterShape: OptionShape<NonNullable<SqsQueue['deadLetter']>> = {
  queue: required.text,
  maxReceiveCount: optional.integer(10, { min: 1, max: 1000 }),
}

const queueShape: OptionShape<SqsQueue> = {
  name: required.text,
  deadLetter: groupRule(deadLetterShape),
  attributes: 'object?',
}

/** The maximum of 14 days: on a standard queue, the age of a dead letter counts from its original send. */
const deadLetterDefaults = { MessageRetentionPeriod: String(14 * 24 * 3600) }

type Attributes = Readonly<Partial<Record<string, string>>>

/** Access to the AWS account that has the queues. */
interface Account {
  readonly client: SQSClient
  /** Sends a request with a timeout. */
  readonly ask: <T>(send: (abortSignal: AbortSignal) => Promise<T>) => Promise<T>
}

/**
 * Creates missing queues, dead-letter queues first, and compares existing queues with their declarations.
 * A new dead-letter queue keeps messages for 14 days unless its declaration sets `MessageRetentionPeriod`.
 *
 * @throws TopologyMismatchError naming every difference, with what was expected and what was found.
 * @throws TransportUnavailableError when SQS cannot be used.
 */
export async function declareSqsQueues(given: DeclareSqsQueuesOptions): Promise<void> {
  const { options, checks } = resolveOptions<DeclareSqsQueuesOptions, 'client' | 'clientOptions'>(
    'declareSqsQueues',
    given,
    { shape },
  )
  const { queues, mode, requestTimeoutMs } = options
  checks.that(
    options.client === undefined || options.clientOptions === undefined,
    'expected either client or clientOptions, found both',
  )
  if (checks.faults.length > 0) throw new OptionsError('declareSqsQueues', checks.faults)
  const client = options.client ?? new SQSClient(options.clientOptions ?? {})
  const account: Account = {
    client,
    ask: (send) => abortableRequest(send, { clock: systemClock, limitMs: requestTimeoutMs }),
  }
  try {
    const differences: string[] = []
    const targets = new Set(queues.map(({ deadLetter }) => deadLetter?.queue))
    for (const queue of targetsFirst(queues)) {
      const defaults = targets.has(queue.name) ? deadLetterDefaults : {}
      differences.push(...(await declareQueue(account, queue, { mode, defaults })))
    }
    if (differences.length > 0) throw new TopologyMismatchError(differences.join('; '))
  } catch (error) {
    if (error instanceof TopologyMismatchError) throw error
    throw unavailable('Could not declare the queues', readFault(error), error)
  } finally {
    if (options.client === undefined) client.destroy()
  }
}

/**
 * Orders each queue after its dead-letter queue, which is added if it is not declared: a redrive policy must name an
 * existing queue.
 */
function targetsFirst(queues: readonly SqsQueue[]): readonly SqsQueue[] {
  const byName = new Map(queues.map((queue) => [queue.name, queue]))
  const seen = new Set<SqsQueue>()
  const visit = (queue: SqsQueue): readonly SqsQueue[] => {
    if (seen.has(queue)) return []
    seen.add(queue)
    const name = queue.deadLetter?.queue
    if (name === undefined) return [queue]
    const target = byName.get(name) ?? { name }
    byName.set(name, target)
    return [...visit(target), queue]
  }
  return queues.flatMap(visit)
}

function checkQueue(checks: OptionChecks, path: string, queue: SqsQueue): void {
  const { faults } = resolveGroup(`${path}.`, queue, queueShape)
  checks.faults.push(...faults)
  if (faults.length > 0 || queue.deadLetter === undefined) return
  const { name, deadLetter } = queue
  checks.that(
    isFifo(name) === isFifo(deadLetter.queue),
    `expected ${path} and its dead-letter queue to be both FIFO queues or none, found ${name} and ${deadLetter.queue}`,
  )
}

async function declareQueue(
  account: Account,
  { name, deadLetter, attributes = {} }: SqsQueue,
  { mode, defaults }: { readonly mode: 'create' | 'verify'; readonly defaults: Attributes },
): Promise<readonly string[]> {
  const wanted: Record<string, string> = { ...attributes }
  if (isFifo(name)) wanted['FifoQueue'] = 'true'
  if (deadLetter !== undefined) {
    const target = await readConsistently(
      systemClock,
      () => attributesOf(account, deadLetter.queue),
      (answer) => (answer === undefined ? rereadMs.anyObject : 0),
    )
    if (target === undefined) throw missingQueue(deadLetter.queue)
    wanted['RedrivePolicy'] = JSON.stringify({
      deadLetterTargetArn: target['QueueArn'],
      maxReceiveCount: withDefaults(deadLetter, deadLetterShape).maxReceiveCount,
    })
  }
  const lacksAttribute = (answer: Attributes): boolean =>
    Object.keys(wanted).some((attribute) => answer[attribute] === undefined)
  const found = await readConsistently(
    systemClock,
    () => attributesOf(account, name),
    (answer) => {
      if (answer === undefined) return mode === 'verify' ? rereadMs.anyObject : 0
      return lacksAttribute(answer) ? rereadMsOf(answer, systemClock) : 0
    },
  )
  if (found === undefined) {
    if (mode === 'verify') throw missingQueue(name)
    const command = new CreateQueueCommand({ QueueName: name, Attributes: { ...defaults, ...wanted } })
    await account.ask((abortSignal) => account.client.send(command, { abortSignal }))
    await readConsistently(
      systemClock,
      // Creating a queue does not require permission to read its attributes.
      () => attributesOf(account, name).catch(() => wanted),
      (answer) => {
        if (answer === undefined) return rereadMs.ownObject
        // SQS may never list an attribute that has its default value.
        return lacksAttribute(answer) ? rereadMs.recentObject : 0
      },
    )
    return []
  }
  return Object.entries(wanted).flatMap(([attribute, value]) =>
    isSame(value, found[attribute])
      ? []
      : [
          `expected ${attribute} of ${name} to be ${value}, found ${found[attribute] ?? 'none'}; change the queue or its declaration`,
        ],
  )
}

async function attributesOf({ client, ask }: Account, name: string): Promise<Attributes | undefined> {
  try {
    const where = new GetQueueUrlCommand({ QueueName: name })
    const { QueueUrl } = await ask((abortSignal) => client.send(where, { abortSignal }))
    const what = new GetQueueAttributesCommand({ QueueUrl, AttributeNames: ['All'] })
    const { Attributes = {} } = await ask((abortSignal) => client.send(what, { abortSignal }))
    return Attributes
  } catch (error) {
    if (isMissingQueue(readFault(error))) return undefined
    throw error
  }
}

/**
 * Compares JSON policies loosely: order is ignored, a number equals its string, and a list of one equals its element.
 */
function isSame(wanted: string, found: string | undefined): boolean {
  if (found === undefined) return false
  return wanted === found || normal(wanted) === normal(found)
}

function normal(text: string): string {
  try {
    return canonical(JSON.parse(text))
  } catch {
    return text
  }
}

function canonical(json: unknown): string {
  if (Array.isArray(json)) return json.map(canonical).sort().join()
  if (typeof json !== 'object' || json === null) return JSON.stringify(String(json))
  const members = Object.entries(json).map(([name, value]) => `${name}:${canonical(value)}`)
  return `{${members.sort().join()}}`
}
