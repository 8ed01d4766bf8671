/* Decides which missed ticks of a schedule one message stands for. */
import { isDeepStrictEqual } from 'node:util'
import { emptyPayload, type ResolvedSchedule } from './schedules.ts'

/** The most ticks that one pass compares. */
const maxCompared = 1000

/**
 * Merges the missed tick `dueAt` with the following ones up to `until` that have the same payload. Payloads are compared before
 * their schema adds defaults. `isOpen` means that the comparison has to go on from `nextAt`, which then stands for `dueAt` too.
 */
export function mergeMissedTicks(
  { message, after }: Pick<ResolvedSchedule, 'message' | 'after'>,
  dueAt: number,
  until: number,
): { readonly nextAt: number; readonly isOpen: boolean } {
  const all = { nextAt: after(until), isOpen: false }
  if (message === emptyPayload) return all
  const first = message(new Date(dueAt))
  const equalsFirst = (at: number): boolean => isDeepStrictEqual(message(new Date(at)), first)
  for (let at = after(dueAt), count = 1; at <= until; at = after(at), count++) {
    // A function that takes no time and still varies, as with a random id, says nothing about its tick.
    if (!equalsFirst(at))
      return message.length === 0 && !equalsFirst(dueAt) ? all : { nextAt: at, isOpen: false }
    if (count === maxCompared) return { nextAt: at, isOpen: true }
  }
  return all
}
