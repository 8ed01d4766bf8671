import type { Clock } from '@litebus/core'
import type { Lease, StepStore, Timer } from '@litebus/core/adapter'
import { coalesce, inFreshContext, isUnfinished } from '@litebus/core/internal'
import type { ChildJobs } from './children.ts'

const maxChildren = 10_000
const pauseMs = { min: 25, max: 2000, perChild: 0.2 }

/** The jobs that this instance has postponed for their children. */
export interface Parents {
  /** Wakes the message of a lease when one of the children ends within `forMs`. */
  watch(lease: Lease, children: readonly string[], forMs: number): void
  /** Ends the watch of a message that runs again. */
  forget(id: string): void
  /** Looks now, and returns whether it has woken any. Never rejects. */
  poll(): Promise<boolean>
  stop(): void
}

interface Watch {
  readonly lease: Lease
  readonly children: readonly string[]
  readonly until: number
}

/**
 * This only shortens waits: a parent that it misses runs when its postponement ends. Children write nothing to their parent,
 * so they cannot contend for its row. Without `inBackground`, only `poll` looks.
 */
export function createParents(
  store: Pick<StepStore, 'wake'> | undefined,
  jobs: ChildJobs,
  clock: Clock,
  inBackground: boolean,
): Parents {
  const watches = new Map<string, Watch>()
  let watched = 0
  let timer: Timer | undefined
  let joinedAt = 0
  let plannedAt = Number.POSITIVE_INFINITY
  let isActive = inBackground
  const forget = (id: string): void => {
    watched -= watches.get(id)?.children.length ?? 0
    watches.delete(id)
  }
  const wake = coalesce(async (): Promise<boolean> => {
    for (const [id, { until }] of watches) if (until <= clock.monotonic()) forget(id)
    const all = [...watches.values()]
    const records = await jobs.read(all.flatMap(({ children }) => children))
    const hasEnded = (id: string): boolean => {
      const record = records.get(id)
      return record === undefined || !isUnfinished(record)
    }
    const isCurrent = (watch: Watch): boolean => watches.get(watch.lease.id) === watch
    const due = all.filter((watch) => isCurrent(watch) && watch.children.some(hasEnded))
    if (due.length === 0) return false
    const left = new Set(await store?.wake(due.map(({ lease }) => lease)))
    for (const { lease } of due.filter(isCurrent)) if (!left.has(lease.id)) forget(lease.id)
    return left.size < due.length
  })
  // The processors report an outage.
  const poll = async (): Promise<boolean> => watches.size > 0 && wake().catch(() => false)
  const plan = (): void => {
    const now = clock.monotonic()
    const delayMs = Math.max(
      pauseMs.min,
      Math.min(pauseMs.max, (now - joinedAt) / 4),
      watched * pauseMs.perChild,
    )
    if (!isActive || watches.size === 0 || plannedAt <= now + delayMs) return
    plannedAt = now + delayMs
    timer?.cancel()
    timer = clock.schedule(delayMs, () => {
      void inFreshContext(poll).then(() => {
        plannedAt = Number.POSITIVE_INFINITY
        plan()
      })
    })
    timer.unref?.()
  }
  return {
    forget,
    poll,
    watch(lease, children, forMs) {
      forget(lease.id)
      if (children.length === 0 || watched + children.length > maxChildren) return
      joinedAt = clock.monotonic()
      watched += children.length
      watches.set(lease.id, { lease, children, until: joinedAt + forMs })
      plan()
    },
    stop() {
      isActive = false
      timer?.cancel()
    },
  }
}
