import { isDeepStrictEqual } from 'node:util'
import type { Logger } from '@litebus/core'
import {
  errorFields,
  type InstanceRegistry,
  type ServiceInstance,
  createLogThrottle,
  withTimeoutOr,
} from '@litebus/core/adapter'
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
/** The longest time for which `start` and `stop` wait for the instance registry. */
const limitMs = 1000

/** The registration of a bus. */
export interface ServicePart {
  readonly part: HostedPart
  /**
   * The periodic task that renews the registration. If the state of the instance changes, for example by a pause, the
   * task records the change within about a second.
   */
  readonly task: Task
  /**
   * Resolves when the latest renewal of the registration has ended. Each renewal also looks for messages that were
   * left in a handler's former group, and moves them to the handler's current group. A caller that wants to process
   * all waiting messages awaits this first, so that it does not miss the moved ones.
   */
  checked(): Promise<unknown>
  /** Whether another instance was running when the registration was last renewed. */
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
 * Registers a bus in the instance registry of its storage. The health of the bus is degraded while another service
 * uses the same tables, because the worker and the relay of each service would take the other service's messages.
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
  const check = async (): Promise<number> => {
    try {
      own = current()
      others = await findPeers()
      warnOfSecondStart(own, others, { stopping: stopping.signal, logger })
      const other = others.find((instance) => isOtherService(own, instance))
      if (other !== undefined && !isShared) {
        logger.error(
          "another service uses the same schema, so each takes messages of the other: name each with createBus({ service }), or give each its own with postgresStorage({ schema: 'billing' }) or mysqlStorage({ tablePrefix: 'billing_' })",
          { thisService: describe(own), otherService: describe(other) },
        )
      }
      if (other === undefined && isShared) logger.info('no other service uses the schema any more')
      isShared = other !== undefined
      if (own.handles.length > 0) warnOfIdleGroups()
      // The subscriptions are recorded even if the bus has no option `service`, because another process may need them
      // to publish events to the handlers of this bus.
      await subscriptions.reconcile(findPeers)
      const until = clock.monotonic() + renewMs
      while (await forwardStranded(plan, subscriptions, [own, ...others]))
        if (stopping.signal.aborted || clock.monotonic() > until) return 0
      return clock.monotonic() + renewMs
    } catch (error) {
      // Logged only at debug level, because the worker and the relay already report an unavailable store.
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
    // Tries once more to remove the obsolete subscriptions from the storage. A subscription may be obsolete only
    // because of an option of this release, such as an entry in `ignore`. If the next release no longer has that
    // entry, it would never remove the subscription.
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
      // Withdraws the registration even if the bus was never started, because `prepare` also registers the instance.
      // Until a leftover registration expires, other instances would assume that this one still handles its messages.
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

/**
 * Selects the fields of an instance's description that are watched for changes. If one of them changes, the
 * registration is renewed at once.
 *
 * From the report of each processor, only the settings that operators control are selected. The other values in such
 * a report change all the time, so they are written only at the next regular renewal.
 */
function stateOf({ processors = [], stepLimits = [], ...instance }: ServiceInstance): object {
  return {
    ...instance,
    controls: processors.map((one) => [one.override, one.canPauseContracts, one.pausedContracts]),
    stepControls: stepLimits.map((one) => [one.override, one.isPaused]),
  }
}

/**
 * Returns true if two instances belong to different services.
 *
 * If both have a service name, the names decide. Otherwise, one of the lists `sources`, `handles` and `sends` is
 * compared: the first one that is non-empty in both instances. The instances belong to different services if they
 * have no entry of that list in common.
 *
 * If no list is non-empty in both, the result is false. Such instances, for example a web process that only sends and
 * a worker that only handles, take no messages from each other.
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
