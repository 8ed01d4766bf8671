import type { HandlerIdentity } from '../../api/handlers/handler-context.ts'
import { processWide } from '../process/process-wide.ts'

type OnRollback = (undo: () => void) => void

const rollbacks = processWide('rollbacks', () => new WeakMap<object, OnRollback>())

/** Lets the writes in a transaction learn that they were rolled back. Those in other transactions keep their numbers. */
export function announceRollbacks(transaction: object, onRollback: OnRollback): void {
  rollbacks.set(transaction, onRollback)
}

/** For each attempt and name, the numbers whose writes were rolled back, the lowest last. */
const freed = processWide('freedOccurrences', () => new WeakMap<object, Map<string, number[]>>())

/** Records that the store already had a write of this id. An earlier attempt has committed it, so no rollback frees its number. */
export function recordRepeat({ sent }: HandlerIdentity, id: string): void {
  sent.set(`repeat ${id}`, 1)
}

/**
 * Numbers the equal writes of a handler's attempt from 0, and returns the id of the next one. The number of a write that a
 * rollback has removed is used again, so that an attempt which repeats a transaction derives the same ids as one that does not.
 */
export function nextNumberedId(
  { sent }: HandlerIdentity,
  name: string,
  transaction: unknown,
  idOf: (occurrence: number) => string,
): string {
  const count = sent.get(name) ?? 0
  let occurrence: number
  do occurrence = freed.get(sent)?.get(name)?.pop() ?? count
  while (occurrence < count && sent.has(`repeat ${idOf(occurrence)}`))
  if (occurrence === count) sent.set(name, count + 1)
  rollbacks.get(transaction as object)?.(() => {
    const byName = freed.get(sent) ?? new Map<string, number[]>()
    const numbers = byName.get(name) ?? []
    numbers.splice(numbers.findLastIndex((other) => other > occurrence) + 1, 0, occurrence)
    freed.set(sent, byName.set(name, numbers))
  })
  return idOf(occurrence)
}
