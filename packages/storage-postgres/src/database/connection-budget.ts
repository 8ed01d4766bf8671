import { StoreUnavailableError, type Clock } from '@litebus/core'
import { defaultGroup } from '@litebus/core/internal'
import type { PostgresPool } from './postgres-client.ts'

/** A semaphore for work that would otherwise take every connection of the pool. */
export interface ConnectionSemaphore {
  /** Whether such work leaves no connection to the rest. */
  readonly takesAll: boolean
  /**
   * Runs work as soon as a slot is free, in the order of the group's calls. The group with the fewest slots goes first.
   *
   * @throws StoreUnavailableError when no slot is free in time.
   */
  within<T>(doing: string, work: () => Promise<T>, group?: string): Promise<T>
  /** Keeps a slot for a group while it holds none, so that slow groups cannot take all of them. */
  readonly expectGroup: (group: string) => void
}

/** Options of {@link createConnectionSemaphore}. */
export interface ConnectionSemaphoreOptions {
  /** The pool, whose size determines the number of slots. */
  readonly pool: PostgresPool
  /** The clock. */
  readonly clock: Clock
  /** Milliseconds to wait for a slot. */
  readonly limitMs: number
}

/** Connections that handlers leave to the store, whose own statements take milliseconds and can share one. */
const leftFree = 1

/** Limit on the slots that are kept for idle groups, which may have no transactional handlers. */
const reservedShare = 0.25

interface GroupSlots {
  held: number
  readonly waiting: Set<() => void>
}

/** Creates the semaphore with all slots free. */
export function createConnectionSemaphore({
  pool,
  clock,
  limitMs,
}: ConnectionSemaphoreOptions): ConnectionSemaphore {
  let free = slotsOf(pool)
  const takesAll = free === 1 && sizeOf(pool) === 1
  const maxReserved = Math.ceil(free * reservedShare)
  const groups = new Map<string, GroupSlots>()
  const slotsOfGroup = (name: string): GroupSlots => {
    const group = groups.get(name) ?? { held: 0, waiting: new Set() }
    groups.set(name, group)
    return group
  }
  const tryTake = (group: GroupSlots): boolean => {
    const idle = group.held === 0 ? 0 : [...groups.values()].filter(({ held }) => held === 0).length
    if (free <= Math.min(idle, maxReserved)) return false
    free -= 1
    group.held += 1
    return true
  }
  const take = (doing: string, group: GroupSlots): Promise<void> =>
    new Promise((resolve, reject) => {
      const { waiting } = group
      if (waiting.size === 0 && tryTake(group)) {
        resolve()
        return
      }
      const enter = (): void => {
        waiting.delete(enter)
        timer.cancel()
        resolve()
      }
      const timer = clock.schedule(limitMs, () => {
        waiting.delete(enter)
        reject(
          new StoreUnavailableError(
            `expected to ${doing}, found that other handlers kept the connections of the pool for ${String(limitMs)} ms`,
          ),
        )
      })
      waiting.add(enter)
    })
  const leave = (name: string, group: GroupSlots): void => {
    free += 1
    group.held -= 1
    // Among groups with equally many slots, this one now comes last.
    groups.delete(name)
    groups.set(name, group)
    const [next] = [...groups.values()]
      .filter(({ waiting }) => waiting.size > 0)
      .sort((a, b) => a.held - b.held)
    if (next !== undefined && tryTake(next)) next.waiting.values().next().value?.()
  }
  return {
    takesAll,
    expectGroup: slotsOfGroup,
    async within(doing, work, name = defaultGroup) {
      const group = slotsOfGroup(name)
      await take(doing, group)
      try {
        return await work()
      } finally {
        leave(name, group)
      }
    },
  }
}

/**
 * No limit if the pool does not report its size. `pg` also accepts a numeric string, as from an environment variable.
 */
function slotsOf(pool: PostgresPool): number {
  const size = sizeOf(pool)
  return size > 0 ? Math.max(1, size - leftFree) : Infinity
}

function sizeOf(pool: PostgresPool): number {
  const { options } = pool as { readonly options?: { readonly max?: unknown } }
  return Number(options?.max)
}
