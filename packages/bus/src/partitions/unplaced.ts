/* A delivery whose partition is unknown or down is wrapped, and stored in home. A worker passes it on as soon as it can. */
import {
  isLiteBusError,
  postpone,
  reject,
  type HandlerContext,
  type HandlerResult,
  type InboxStore,
} from '@litebus/core'
import { errorFields, createLogThrottle } from '@litebus/core/adapter'
import { isolateLogger } from '@litebus/core/internal'
import { createInboxProcessor } from '@litebus/inbox'
import { deploymentDelayMs, readableVersions } from '@litebus/processing/internal'
import { pick, type ResolvedBusOptions } from '../plan/bus-options.ts'
import type { Worker } from '../runtime/engines.ts'
import type { BusPlan } from '../plan/plan.ts'
import type { Reception } from './reception.ts'
import { unplacedContracts, unplacedGroup, type Wrapped } from './wrapped-delivery.ts'

/** It grows with the backlog, since each wait is a write to home. The first delivery that wakes takes the others along. */
const outageDelay = { minMs: 2000, maxMs: 60_000, perMessageMs: 2 }
const behindDelayMs = 100

/** Returns the result that postpones a message until `partitionOf` knows its tenant, here or in another instance. */
export function createMappingWait({
  clock,
  logger,
}: Pick<ResolvedBusOptions<never>, 'clock' | 'logger'>): (context: HandlerContext) => HandlerResult {
  const throttle = createLogThrottle(clock, 60_000)
  const hold = {
    detail: 'unclaimed' as const,
    kind: 'unknownTenant' as const,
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

interface Forwarding extends Pick<Reception, 'forward' | 'countKept'> {
  /** The partition of a tenant, if it has one. */
  readonly find: (tenantId: string | undefined) => Promise<string | undefined>
}

/** A view of a store that deletes what has succeeded. It binds each method, since a store can be an instance of a class. */
function withoutHistory<TTransaction>(
  store: InboxStore<TTransaction>,
  onError: (error: unknown) => void,
): InboxStore<TTransaction> {
  const settle: typeof store.settle = async (outcomes, options) => {
    const results = await store.settle(outcomes, options)
    const ids = outcomes.flatMap(({ kind, lease }) => (kind === 'succeeded' ? lease.id : []))
    if (ids.length > 0) await store.purge({ ids }).catch(onError)
    return results
  }
  return new Proxy(Object.create(store) as typeof store, {
    get(_, name) {
      const value: unknown = name === 'settle' ? settle : Reflect.get(store, name)
      return typeof value === 'function' ? (value.bind(store) as unknown) : value
    },
  })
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
      const outcome = await forward(partition, wrapped, context)
      if (outcome === 'forwarded') return undefined
      if (outcome === 'behind') return postpone({ afterMs: behindDelayMs })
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
    control,
    name: `inbox-${unplacedGroup}`,
    store: withoutHistory(storage.inbox, (error) => {
      isolateLogger(options.logger).warn(
        'forwarded deliveries stay in home until retention deletes them',
        errorFields(error),
      )
    }),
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
