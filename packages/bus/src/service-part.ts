import { uuidV7, type Clock, type Logger } from '@litebus/core'
import { errorFields, sleep, type InstanceRegistry, type ServiceInstance } from '@litebus/core/adapter'
import { withTimeoutOr } from '@litebus/core/internal'
import type { HostedPart } from '@litebus/host'

const renewMs = 15_000
const retryMs = 3000
const ttlMs = 45_000
/** Neither a start nor a stop waits longer for the registry. */
const limitMs = 1000

/**
 * Registers a bus with its storage. Its health is degraded while another service uses the same tables, since the worker
 * and the relay of each would take messages of the other.
 */
export function createServicePart(
  registry: InstanceRegistry,
  profile: Omit<ServiceInstance, 'id'>,
  { clock, logger }: { readonly clock: Clock; readonly logger: Logger },
): HostedPart {
  const own: ServiceInstance = { id: uuidV7(), ...profile }
  const stopping = new AbortController()
  let isShared = false
  let running: Promise<void> | undefined

  /** Returns the time until the next check. */
  const check = async (): Promise<number> => {
    try {
      const others = await registry.announce(own, ttlMs)
      const other = others.find((instance) => isOtherService(own, instance))
      if (other !== undefined && !isShared) {
        logger.error(
          "another service uses the same schema, so each takes messages of the other: give each service its own, as in postgresStorage({ schema: 'billing' })",
          { thisService: describe(own), otherService: describe(other) },
        )
      }
      if (other === undefined && isShared) logger.info('no other service uses the schema any more')
      isShared = other !== undefined
      return renewMs
    } catch (error) {
      // The worker and the relay report an unavailable store.
      logger.debug('the instance could not be registered', errorFields(error))
      return retryMs
    }
  }
  const run = async (first: Promise<number>): Promise<void> => {
    await sleep(clock, await first, stopping.signal)
    while (!stopping.signal.aborted) await sleep(clock, await check(), stopping.signal)
    await registry.withdraw(own.id)
  }
  return {
    name: 'service',
    probe: () => (isShared ? 'degraded' : undefined),
    async start() {
      const first = check()
      running = run(first)
      await withTimeoutOr(first, { clock, limitMs }, undefined)
    },
    async stop({ graceMs }) {
      stopping.abort()
      if (running !== undefined)
        await withTimeoutOr(running, { clock, limitMs: Math.min(limitMs, graceMs) }, undefined)
    },
  }
}

/**
 * Releases of one service overlap in their sources, handlers or sends. The first of these that both instances have
 * decides. Instances without a common role, such as a web process and a worker, take nothing from each other.
 */
function isOtherService(a: ServiceInstance, b: ServiceInstance): boolean {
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
