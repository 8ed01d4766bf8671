import type { HandlerIdentity } from '../../api/handlers/handler-context.ts'

type OnRollback = (undo: () => void) => void

const rollbacks = new WeakMap<object, OnRollback>()

/** Lets the writes in a transaction learn that they were rolled back. Those in other transactions keep their numbers. */
export function announceRollbacks(transaction: object, onRollback: OnRollback): void {
  rollbacks.set(transaction, onRollback)
}

/** For each attempt and name, the numbers whose writes were rolled back, the lowest last. */
const freed = new WeakMap<object, Map<string, number[]>>()

/**
 * Numbers the equal writes of a handler's attempt, from 0. The number of a write that is rolled back is used again, so that
 * an attempt which repeats a transaction derives the same ids as one that does not.
 */
export function nextOccurrence({ sent }: HandlerIdentity, name: string, transaction: unknown): number {
  const count = sent.get(name) ?? 0
  const occurrence = freed.get(sent)?.get(name)?.pop() ?? count
  if (occurrence === count) sent.set(name, count + 1)
  rollbacks.get(transaction as object)?.(() => {
    const byName = freed.get(sent) ?? new Map<string, number[]>()
    const numbers = byName.get(name) ?? []
    numbers.splice(numbers.findLastIndex((other) => other > occurrence) + 1, 0, occurrence)
    freed.set(sent, byName.set(name, numbers))
  })
  return occurrence
}
