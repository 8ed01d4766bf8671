/* A delivery whose partition is unknown or down is wrapped, and stored in home. A worker passes it on as soon as it can. */
import {
  defineContract,
  isLiteBusError,
  postpone,
  reject,
  type HandlerContext,
  type HandlerResult,
  type MessageContract,
  type WriteItem,
  type WriteOptions,
} from '@litebus/core'
import { definedOptions, deploymentDelayMs, isolateLogger, unplacedMessages } from '@litebus/core/adapter'
import { createLogThrottle, readableVersions, wiringOf, withWiring } from '@litebus/core/internal'
import { createInboxProcessor } from '@litebus/inbox'
import { pick, type ResolvedBusOptions } from '../bus-options.ts'
import type { Worker } from '../engines.ts'
import type { BusPlan } from '../plan.ts'

/** What the row of a wrapped delivery cannot carry as its own metadata. */
interface Wrapped {
  readonly contract: Pick<MessageContract<unknown>, 'name' | 'version'>
  /** In Base64. */
  readonly body: string
  readonly identity: Pick<WriteOptions, 'messageId' | 'idempotency'>
  readonly sagaRequests?: string | undefined
  /** Milliseconds since the epoch. */
  readonly dueAt?: number | undefined
}

/** The handler group of wrapped deliveries. It has no subscription, so that no publisher can write to it. */
export const unplacedGroup: string = unplacedMessages.group

/** Their contract. */
export const unplacedContract: MessageContract<Wrapped> = defineContract<Wrapped>({
  name: unplacedMessages.contract,
  version: 1,
})

/** The version with `dueAt`, which earlier releases would ignore. A delay in home would hold the timers of the partition. */
const delayedContract = defineContract<Wrapped>({ name: unplacedMessages.contract, version: 2 })

/** Both versions. */
export const unplacedContracts: readonly MessageContract<Wrapped>[] = [unplacedContract, delayedContract]

/** It grows with the backlog, since each wait is a write to home. */
const outageDelay = { minMs: 2000, maxMs: 60_000, perMessageMs: 2 }

/** Wraps a delivery under a new id. Its partition recognizes a duplicate. */
export function wrap({ contract: { name, version }, options = {} }: WriteItem, now: number): WriteItem {
  const { body = new Uint8Array(), messageId, idempotency, visibility, ...metadata } = options
  const message: Wrapped = {
    contract: { name, version },
    body: Buffer.from(body).toString('base64'),
    identity: definedOptions<Wrapped['identity']>({ messageId, idempotency }),
    sagaRequests: wiringOf(options).sagaRequests,
    dueAt: visibility && ('at' in visibility ? visibility.at.getTime() : now + visibility.afterMs),
  }
  return {
    contract: visibility === undefined ? unplacedContract : delayedContract,
    message,
    options: withWiring(
      { ...metadata, body: Buffer.from(JSON.stringify(message)) },
      { sagaRequests: undefined },
    ),
  }
}

function unwrap({ body, identity, sagaRequests, dueAt }: Wrapped, context: HandlerContext): WriteOptions {
  const { messageId, sourceId, tenantId, orderingKey, correlationId, causationId, replayId, trace, headers } =
    context
  const options = definedOptions<WriteOptions>({
    ...{ messageId, sourceId, tenantId, orderingKey, correlationId, causationId, replayId, trace, headers },
    ...identity,
    body: Buffer.from(body, 'base64'),
    visibility: dueAt === undefined ? undefined : { at: new Date(dueAt) },
    bodyIsValidated: true, // eslint-disable-line @typescript-eslint/no-deprecated
  })
  return withWiring(options, { sagaRequests })
}

/** Returns the result that postpones a message until `partitionOf` knows its tenant, here or in another instance. */
export function createMappingWait({
  clock,
  logger,
}: Pick<ResolvedBusOptions<never>, 'clock' | 'logger'>): (context: HandlerContext) => HandlerResult {
  const throttle = createLogThrottle(clock, 60_000)
  const hold = {
    detail: 'unclaimed' as const,
    text: 'Its tenant is unknown to partitionOf, or is mapped away from the partition that has its messages.',
    remedy: 'Correct the mapping, and it continues by itself. If the tenant is gone, erase it.',
  }
  return ({ messageId, createdAt = new Date(0) }) => {
    const count = throttle()
    if (count > 0)
      isolateLogger(logger).warn('messages wait until partitionOf returns the partition of their tenant', {
        messageId,
        count,
      })
    return { ...postpone({ afterMs: deploymentDelayMs(createdAt, clock.now()) }), hold }
  }
}

interface Forwarding {
  /** The partition of a tenant, if it has one. */
  readonly find: (tenantId: string | undefined) => Promise<string | undefined>
  /** Returns false if the partition is down. */
  readonly forward: (partition: string, item: WriteItem) => Promise<boolean>
  readonly countKept: () => Promise<number>
}

/** Creates the worker in home. */
export function createUnplacedWorker<TTransaction>(
  { options, storage }: BusPlan<TTransaction>,
  { find, forward, countKept }: Forwarding,
): Worker {
  const waitForMapping = createMappingWait(options)
  const waitForPartition = async (): Promise<HandlerResult> => {
    const { minMs, maxMs, perMessageMs } = outageDelay
    const count = await countKept().catch(() => 0)
    return postpone({ afterMs: Math.min(maxMs, minMs + count * perMessageMs) })
  }
  const handle = async (wrapped: Wrapped, context: HandlerContext): Promise<HandlerResult> => {
    const partition = await find(context.tenantId)
    if (partition === undefined) return waitForMapping(context)
    try {
      const item = { contract: wrapped.contract, message: undefined, options: unwrap(wrapped, context) }
      if (await forward(partition, item)) return undefined
    } catch (error) {
      if (isLiteBusError(error, 'IDEMPOTENCY_CONFLICT'))
        return reject({ code: error.code, reason: error.message })
      if (!isLiteBusError(error, 'STORE_UNAVAILABLE', 'DUPLICATE_IN_FLIGHT')) throw error
    }
    return waitForPartition()
  }
  const { control } = storage.given
  const engine = createInboxProcessor({
    ...pick(options, 'clock', 'logger', 'telemetry', 'encryption', 'onError'),
    ...(control && { control }),
    name: `inbox-${unplacedGroup}`,
    store: storage.inbox,
    group: unplacedGroup,
    handlers: unplacedContracts.map((contract) => ({ contract, group: unplacedGroup, handle })),
    // Concurrent messages share one write.
    concurrency: 64,
    // Like an unreadable delivery, one that its partition refuses does not block its key.
    onKeyDeadLetter: 'skip',
    retention: false,
  })
  return { engine, group: unplacedGroup, handles: readableVersions(unplacedContracts) }
}
