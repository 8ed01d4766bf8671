/*
 * Lets a lease call skip its look. When this process has committed a message, it names the new row to the processors of
 * the group. Such a hint replaces only the look: a unit still locks the row, and `selection.ts` decides as usual.
 *
 * A call uses hints only if nothing else has woken the group since the previous call, that call has left no row behind, and
 * the processor keeps a free slot after it has started all the rows. A hint thus overtakes only what a look would find by
 * chance: the rows of other processes that the next peek is going to report, and lost leases. For the latter, a call looks
 * at least once a second.
 */
import type { LeaseRequest } from '@litebus/core/adapter'
import { claimantOf, defaultGroup, matchesFilter } from '@litebus/core/internal'
import type { NamedRow } from '../signal/work-signal.ts'

/** A look after which a lease call has left no row behind. Its times are those of `performance.now`. */
export interface LastLook {
  readonly at: number
  /** When the next delayed row is due. */
  readonly dueAt: number
}

const lookEveryMs = 1000

export class Hints {
  readonly #looks = new Map<string, LastLook & { readonly terms: string }>()

  /** To be called at the start of a lease call. Returns the last look if these rows make another one unnecessary. */
  take(request: LeaseRequest, rows: readonly NamedRow[]): LastLook | undefined {
    const { group = defaultGroup, limit, freeSlots = 0 } = request
    const last = this.#looks.get(group)
    this.forget(group)
    const isEnough =
      rows.length > 0 &&
      rows.length < Math.min(limit, freeSlots) &&
      rows.every((row) => matchesFilter(request, row)) &&
      last?.terms === termsOf(request) &&
      performance.now() < Math.min(last.at + lookEveryMs, last.dueAt)
    return isEnough ? last : undefined
  }

  /** To be called when a lease call has left no row behind. */
  caughtUp(request: LeaseRequest, look: LastLook): void {
    this.#looks.set(request.group ?? defaultGroup, { ...look, terms: termsOf(request) })
  }

  /** Makes the next lease call look. */
  forget(group: string): void {
    this.#looks.delete(group)
  }
}

function termsOf(request: LeaseRequest): string {
  return claimantOf('', request) + String(request.paused)
}
