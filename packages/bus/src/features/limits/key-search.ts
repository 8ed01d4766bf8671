/*
 * Chooses the keys whose tickets a pass reads. There can be far more than fit into one read, and most may have to wait for hours.
 *
 * Each pass reads the next keys in turn, and remembers until when each has to wait. It also names the keys whose time has come, so
 * a key that can run does not wait for a round through all the others. The round is quick only while it meets unknown keys, as after
 * a start. Afterwards it advances once a second, and finds what nobody has announced, such as a hold that an operator has ended.
 */
import type { Priority } from '@litebus/core'
import type { TicketLine, TicketQuery } from '@litebus/core/adapter'
import { WaitingKeys } from '@litebus/core/internal'
import type { Turns } from './turns.ts'

/** The pause between the passes of a quick round. */
const searchMs = 100
const maxRemembered = 200_000

/** How much of the line a pass reads: usually, after it has found only keys at their limits, and in a test bus. */
const breadths = {
  usual: { maxKeys: 32, maxPerKey: 8 },
  searching: { maxKeys: 256, maxPerKey: 1 },
  whole: { maxKeys: 10_000, maxPerKey: 8 },
} as const

type KeyQuery = Pick<TicketQuery, 'after' | 'maxKeys' | 'maxPerKey' | 'keys'>

export class KeySearch {
  readonly #readsAll: boolean
  readonly #waiting = new WaitingKeys()
  #after: Readonly<Record<Priority, string>> = { high: '', normal: '', low: '' }
  #isSearching = false
  /** Whether the last pass may have left tickets unread. */
  hasUnread = false

  constructor(readsAll: boolean) {
    this.#readsAll = readsAll
  }

  queryFor(localKeys: readonly string[], now: number): KeyQuery {
    const isSearching = this.#isSearching && localKeys.length === 0 && this.#waiting.firstDueAt() > now
    return {
      after: this.#after,
      ...breadths[this.#readsAll ? 'whole' : isSearching ? 'searching' : 'usual'],
      keys: [...new Set([...localKeys, ...this.#waiting.next(breadths.usual.maxKeys, now)])],
    }
  }

  /** Makes the next pass read this key, or without one, begins a quick round. */
  reconsider(key: string | undefined): void {
    if (key === undefined) this.#waiting.clear()
    else this.#waiting.set(key, 0)
  }

  /** Records the result of a pass, and returns the time until a further one could find a key that can run. */
  record({ keys, maxPerKey }: KeyQuery, line: TicketLine, turns: Turns, now: number): number {
    const { starts, stays, wakes, keyWaitsMs, hasRoom } = turns
    const isCut = Object.keys(line.cutAt).length > 0
    const read = Map.groupBy(
      line.tickets.filter(({ reservedForMs }) => reservedForMs === undefined),
      ({ key }) => key,
    )
    const hasNews = this.#waiting.size < maxRemembered && read.keys().some((key) => !this.#waiting.has(key))
    const hasMore = (key: string): boolean => (read.get(key)?.length ?? 0) >= maxPerKey
    if (!isCut) this.#waiting.clear()
    for (const key of new Set([...keys, ...read.keys()])) {
      const waitMs = keyWaitsMs.get(key) ?? (hasMore(key) ? 0 : undefined)
      this.#waiting.delete(key)
      if (waitMs !== undefined && this.#waiting.size < maxRemembered) this.#waiting.set(key, now + waitMs)
    }
    const hasServed = starts.length + stays.length + wakes.length > 0
    this.#after = turns.after
    this.#isSearching = hasRoom && !hasServed && keyWaitsMs.size > 0
    this.hasUnread = isCut || read.keys().some(hasMore)
    // Without a refusal, the pass does not know when the group will have room.
    if (!hasRoom) return this.hasUnread && hasServed && keyWaitsMs.size === 0 ? 0 : Infinity
    // A key that could run without being named may be one of many.
    if (isCut && [...starts.map(({ waiter }) => waiter), ...wakes].some(({ key }) => !keys.includes(key)))
      return 0
    return Math.min(
      Math.max(0, Math.ceil(this.#waiting.firstDueAt() - now)),
      isCut && hasNews ? searchMs : Infinity,
    )
  }
}
