import { isDeepStrictEqual } from 'node:util'
import type { Logger } from '@litebus/core'
import { errorFields, type InstanceRegistry, type ServiceInstance } from '@litebus/core/adapter'
import { createLogThrottle, withTimeoutOr } from '@litebus/core/internal'
import type { HostedPart } from '@litebus/host'
import { forwardStranded } from '../subscriptions/forwarding.ts'
import type { BusPlan } from '../plan/plan.ts'
import { warnOfSecondStart } from './second-start.ts'
import type { Subscriptions } from '../subscriptions/subscriptions.ts'
import { tickMs, type Task } from '../background/tasks.ts'

const renewMs = 15_000
const retryMs = 3000
const ttlMs = 45_000
const remindMs = 600_000
/** Neither a start nor a stop waits longer for the registry. */
const limitMs = 1000

/** The registration of a bus. */
export interface ServicePart {
  readonly part: HostedPart
  /** Renews the registration, and records a change of state, such as a pause, at the next tick. */
  readonly task: Task
  /** Resolves when the latest check has ended. A check can move stranded messages to the groups of this instance. */
  checked(): Promise<unknown>
  /** Whether another instance was running at the last check. */
  hasPeers(): boolean
  /** Registers this instance now, and returns the other ones. */
  readonly findPeers: () => Promise<readonly ServiceInstance[]>
}

interface ServiceParts {
  readonly subscriptions: Subscriptions
  /** Describes this instance in its current state. */
  readonly current: () => ServiceInstance
  readonly logger: Logger
}

/**
 * Registers a bus with its storage. Its health is degraded while another service uses the same tables, since the worker
 * and the relay of each would take messages of the other.
 */
export function createServicePart<TTransaction>(
  registry: InstanceRegistry,
  plan: BusPlan<TTransaction>,
  { subscriptions, current, logger }: ServiceParts,
): ServicePart {
  const { clock } = plan.options
  let own = current()
  const throttle = createLogThrottle(clock, remindMs)
  let others: readonly ServiceInstance[] = []
  const stopping = new AbortController()
  let isShared = false
  /** Resolves with the time at which the next check is due. */
  let checking: Promise<number> | undefined
  let withdrawn: Promise<void> | undefined

  const findPeers: ServicePart['findPeers'] = () =>
    registry.announce({ ...own, processors: current().processors ?? [] }, ttlMs)
  const warnOfIdleGroups = (): void => {
    for (const group of subscriptions.foreignGroups) {
      if (others.some(({ groups }) => groups?.includes(group) === true) || throttle(group) === 0) continue
      logger.warn(
        'a handler group gets messages, but no instance runs it: start one, or set removed or storedAs in groups',
        { group },
      )
    }
  }
  const warnOfOldPeers = (): void => {
    const hasMoved = [...subscriptions.views.values()].some((view) =>
      view.own.some(({ group, lineage }) => group !== lineage),
    )
    const old = others.find((other) => other.subscriptions === undefined)
    if (hasMoved && old !== undefined && throttle(' old peer') > 0)
      logger.warn(
        'an instance on an earlier LiteBus version derives other ids for a moved handler, so a duplicate can run twice: upgrade it',
        { host: old.host ?? 'unknown' },
      )
  }
  const check = async (): Promise<number> => {
    try {
      own = current()
      others = await findPeers()
      warnOfSecondStart(own, others, { stopping: stopping.signal, logger })
      const other = others.find((instance) => isOtherService(own, instance))
      if (other !== undefined && !isShared) {
        logger.error(
          "another service uses the same schema, so each takes messages of the other: name each with createBus({ service }), or give each its own with postgresStorage({ schema: 'billing' })",
          { thisService: describe(own), otherService: describe(other) },
        )
      }
      if (other === undefined && isShared) logger.info('no other service uses the schema any more')
      isShared = other !== undefined
      if (own.handles.length > 0) warnOfIdleGroups()
      // Also without `service`: another process may publish to these handlers.
      await subscriptions.reconcile(findPeers)
      warnOfOldPeers()
      const until = clock.monotonic() + renewMs
      while (await forwardStranded(plan, subscriptions, [own, ...others]))
        if (stopping.signal.aborted || clock.monotonic() > until) return 0
      return clock.monotonic() + renewMs
    } catch (error) {
      // The worker and the relay report an unavailable store.
      logger.debug('the instance could not be registered', errorFields(error))
      return clock.monotonic() + retryMs
    }
  }
  const isUnchanged = (): boolean => isDeepStrictEqual(stateOf(own), stateOf(current()))
  const renew = async (): Promise<void> => {
    const isDue = ((await checking) ?? 0) <= clock.monotonic() || !isUnchanged()
    if (isDue && !stopping.signal.aborted) await (checking = check())
  }
  const withdraw = async (): Promise<void> => {
    const wasStarted = (await checking) !== undefined
    // The next release may no longer say that a subscription has ended.
    if (wasStarted && [...subscriptions.views.values()].some(({ obsolete }) => obsolete.length > 0))
      await subscriptions.reconcile(findPeers).catch(() => undefined)
    await registry.withdraw(own.id)
  }
  const part: HostedPart = {
    name: 'service',
    probe: () => (isShared ? 'degraded' : undefined),
    async start() {
      checking = check()
      await withTimeoutOr(checking, { clock, limitMs }, undefined)
    },
    async stop({ graceMs }) {
      stopping.abort()
      // `prepare` registers an instance without starting it, and others would leave its messages alone until that expires.
      withdrawn = (checking && withdrawn) ?? withdraw()
      await withTimeoutOr(withdrawn, { clock, limitMs: Math.min(limitMs, graceMs) }, undefined)
    },
  }
  return {
    part,
    task: { name: 'the heartbeat', everyMs: tickMs, skipsDrain: true, run: renew },
    checked: async () => checking,
    hasPeers: () => others.length > 0,
    findPeers,
  }
}

/** Apart from what operators have set, the reports of processors change all the time, and wait for the next renewal. */
function stateOf({ processors = [], ...instance }: ServiceInstance): object {
  return {
    ...instance,
    controls: processors.map((one) => [one.override, one.canPauseContracts, one.pausedContracts]),
  }
}

/**
 * Without a name, releases of one service are recognized by an overlap in their sources, handlers or sends. The first of these that both instances have
 * decides. Instances without a common role, such as a web process and a worker, take nothing from each other.
 */
function isOtherService(a: ServiceInstance, b: ServiceInstance): boolean {
  if (a.service !== undefined && b.service !== undefined) return a.service !== b.service
  const role = (['sources', 'handles', 'sends'] as const).find(
    (name) => a[name].length > 0 && b[name].length > 0,
  )
  return role !== undefined && !a[role].some((name) => b[role].includes(name))
}

function describe({ sources, handles, sends }: ServiceInstance): string {
  return Object.entries({ consumes: sources, handles, sends })
    .filter(([, names]) => names.length > 0)
    .map(([role, names]) => `${role} ${names.slice(0, 3).join(', ')}`)
    .join('; ')
}
