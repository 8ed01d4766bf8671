/* A delivery whose tenant has no partition is wrapped, and stored in home. A worker passes it on once the tenant has one. */
import {
  defineContract,
  isLiteBusError,
  postpone,
  reject,
  type HandlerContext,
  type HandlerResult,
  type Inbox,
  type MessageContract,
  type WriteItem,
  type WriteOptions,
} from '@litebus/core'
import { definedOptions, deploymentDelayMs, isolateLogger, unplacedMessages } from '@litebus/core/adapter'
import { createLogThrottle, readableVersions } from '@litebus/core/internal'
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
}

/** The handler group of wrapped deliveries. It has no subscription, so that no publisher can write to it. */
export const unplacedGroup: string = unplacedMessages.group

/** Their contract. */
export const unplacedContract: MessageContract<Wrapped> = defineContract<Wrapped>({
  name: unplacedMessages.contract,
  version: 1,
})

const outageDelayMs = 2000

/** Wraps a delivery under a new id. Its partition recognizes a duplicate. */
export function wrap({ contract: { name, version }, options = {} }: WriteItem): WriteItem {
  const { body = new Uint8Array(), messageId, idempotency, sagaRequests, ...metadata } = options
  const message: Wrapped = {
    contract: { name, version },
    body: Buffer.from(body).toString('base64'),
    identity: definedOptions<Wrapped['identity']>({ messageId, idempotency }),
    sagaRequests,
  }
  return {
    contract: unplacedContract,
    message,
    options: { ...metadata, body: Buffer.from(JSON.stringify(message)) },
  }
}

function unwrap({ body, identity, sagaRequests }: Wrapped, context: HandlerContext): WriteOptions {
  const { messageId, sourceId, tenantId, orderingKey, correlationId, causationId, replayId, trace, headers } =
    context
  return definedOptions<WriteOptions>({
    ...{ messageId, sourceId, tenantId, orderingKey, correlationId, causationId, replayId, trace, headers },
    ...identity,
    sagaRequests,
    body: Buffer.from(body, 'base64'),
    bodyIsValidated: true,
  })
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

/** Creates the worker in home. `inboxOf` returns the inbox of a tenant that has a partition. */
export function createUnplacedWorker<TTransaction>(
  { options, storage }: BusPlan<TTransaction>,
  inboxOf: (tenantId: string | undefined) => Inbox<never> | undefined,
): Worker {
  const waitForMapping = createMappingWait(options)
  const handle = async (wrapped: Wrapped, context: HandlerContext): Promise<HandlerResult> => {
    const inbox = inboxOf(context.tenantId)
    if (inbox === undefined) return waitForMapping(context)
    try {
      await inbox.acceptBatch([
        { contract: wrapped.contract, message: undefined, options: unwrap(wrapped, context) },
      ])
      return undefined
    } catch (error) {
      if (isLiteBusError(error, 'IDEMPOTENCY_CONFLICT'))
        return reject({ code: error.code, reason: error.message })
      if (!isLiteBusError(error, 'STORE_UNAVAILABLE', 'DUPLICATE_IN_FLIGHT')) throw error
      return postpone({ afterMs: outageDelayMs })
    }
  }
  const { control } = storage.given
  const engine = createInboxProcessor({
    ...pick(options, 'clock', 'logger', 'telemetry', 'encryption', 'onError'),
    ...(control && { control }),
    name: `inbox-${unplacedGroup}`,
    store: storage.inbox,
    group: unplacedGroup,
    handlers: [{ contract: unplacedContract, group: unplacedGroup, handle }],
    // Like an unreadable delivery, one that its partition refuses does not block its key.
    onKeyDeadLetter: 'skip',
    retention: false,
  })
  return { engine, group: unplacedGroup, handles: readableVersions([unplacedContract]) }
}
