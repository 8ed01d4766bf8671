import type { Clock } from '@litebus/core'
import type { InstanceRegistry, LiveInstance, ServiceInstance } from '@litebus/core/adapter'

/** A registry that can also be read without announcing an instance. */
export interface MemoryInstances extends InstanceRegistry {
  live(): readonly LiveInstance[]
}

/** Creates an empty registry. */
export function createMemoryInstances(clock: Clock): MemoryInstances {
  const rows = new Map<
    string,
    { readonly instance: ServiceInstance; readonly seenAt: number; readonly expiresAt: number }
  >()
  return {
    live: () =>
      [...rows.values()]
        .filter(({ expiresAt }) => expiresAt > clock.now())
        .slice(-1000)
        .map(({ instance, seenAt }) => ({ ...instance, seenAt: new Date(seenAt) })),
    announce(instance, ttlMs) {
      const now = clock.now()
      for (const [id, { expiresAt }] of rows) if (expiresAt <= now || id === instance.id) rows.delete(id)
      const others = [...rows.values()].slice(-1000).map((row) => row.instance)
      rows.set(instance.id, { instance, seenAt: now, expiresAt: now + ttlMs })
      return Promise.resolve(others)
    },
    withdraw(id) {
      rows.delete(id)
      return Promise.resolve()
    },
  }
}
