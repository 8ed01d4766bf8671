import type { Clock } from '@litebus/core'
import type { ChoreClaim, SharedChores } from '@litebus/core/adapter'

/** Creates the chores of one store. */
export function createMemoryChores(clock: Clock): SharedChores {
  const holds = new Map<string, { readonly holder: string; readonly until: number }>()
  const results = new Map<string, { readonly json: string; readonly startedAt: number }>()
  return {
    async run<T>({ name, holder, holdMs }: ChoreClaim, work: () => Promise<T>) {
      const now = clock.monotonic()
      const current = holds.get(name)
      if (current !== undefined && current.holder !== holder && current.until > now) {
        const result = results.get(name)
        return (
          result && {
            ...(JSON.parse(result.json) as { value: T }),
            isOwn: false,
            ageMs: now - result.startedAt,
          }
        )
      }
      const hold = { holder, until: now + holdMs }
      holds.set(name, hold)
      try {
        const value = await work()
        if (holds.get(name) === hold) results.set(name, { json: JSON.stringify({ value }), startedAt: now })
        return { value, isOwn: true, ageMs: 0 }
      } catch (error) {
        if (holds.get(name) === hold) holds.delete(name)
        throw error
      }
    },
  }
}
