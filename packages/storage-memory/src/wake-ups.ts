import type { SignalRecord } from '@litebus/core/adapter'
import { wakeDelayMs } from '@litebus/core/internal'
import type { AxisState } from './axis-state.ts'
import type { Row } from './row.ts'
import { wait } from './settle.ts'

/**
 * Makes the woken jobs of a group due if they can continue. A job with a lease keeps its wake-up. Returns whether a stopping one has
 * ended, and the jobs that had already finished.
 */
export function applyWakeUps(
  state: AxisState,
  request: { readonly group?: string },
  now: number,
): { readonly hasEnded: boolean; readonly finished: readonly Row[] } {
  const finished: Row[] = []
  let hasEnded = false
  for (const [row, isForced] of state.wakeUps) {
    const queue = state.queueOf(row.message)
    if (queue !== state.queueOf(request) || (row.lease ?? row.lostLease) !== undefined) continue
    state.wakeUps.delete(row)
    if (row.place === 'done') finished.push(row)
    const delayMs = isForced ? 0 : delayOf(state, row)
    if (row.place !== 'queue' || row.dueAt <= now + delayMs) continue
    queue.due.remove([row])
    wait(state, row, now, delayMs)
    hasEnded ||= row.isCancelled === true
  }
  return { hasEnded, finished }
}

/** The committed signals that no step has received, the oldest first. */
export function unreceivedSignals({ steps, signals }: Row, names?: readonly string[]): SignalRecord[] {
  const received = new Set([...(steps?.values() ?? [])].map((step) => step.received))
  return [...(signals?.values() ?? [])].flatMap(({ isPending, isDiscarded = false, ...signal }) =>
    isPending || isDiscarded || received.has(signal.position) || names?.includes(signal.name) === false
      ? []
      : signal,
  )
}

/** A child for which a row waits, and that an operator has set aside. */
export function setAsideChildOf(state: AxisState, row: Row): Row | undefined {
  if (row.place !== 'queue' || row.steps === undefined) return undefined
  const ids = new Set([...row.steps.values()].flatMap(({ children = [] }) => children))
  for (const id of ids) {
    const child = state.byId.get(id)
    if (isWatched(child, row, 'dead')) return child
    if (child?.movedTo !== undefined) ids.add(child.movedTo)
  }
  return undefined
}

function isWatched(child: Row | undefined, parent: Row, place: Row['place']): boolean {
  return child?.parent === parent && child.place === place
}

function delayOf(state: AxisState, row: Row): number {
  return wakeDelayMs(row.steps?.values() ?? [], {
    hasSignal: (names) => unreceivedSignals(row, names).length > 0,
    isWatched: (id) => isWatched(state.byId.get(id), row, 'queue'),
  })
}
