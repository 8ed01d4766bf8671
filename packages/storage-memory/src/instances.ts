import type { Clock } from '@litebus/core'
import type { InstanceRegistry, ServiceInstance } from '@litebus/core/adapter'

/** Creates an empty registry. */
export function createMemoryInstances(clock: Clock): InstanceRegistry {
  const rows = new Map<string, { readonly instance: ServiceInstance; readonly expiresAt: number }>()
  return {
    announce(instance, ttlMs) {
      const now = clock.now()
      for (const [id, { expiresAt }] of rows) if (expiresAt <= now || id === instance.id) rows.delete(id)
      const others = [...rows.values()].slice(-1000).map((row) => row.instance)
      rows.set(instance.id, { instance, expiresAt: now + ttlMs })
      return Promise.resolve(others)
    },
    withdraw(id) {
      rows.delete(id)
      return Promise.resolve()
    },
  }
}
