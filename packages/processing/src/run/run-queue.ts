import type { HeldWork } from '../held-work.ts'

/** Consecutive rows of one ordering key, or one row without a key. */
export type KeyRun = readonly [HeldWork, ...HeldWork[]]

/**
 * The leased rows that wait for a slot. Rows of one ordering key are handed out in order, one row or `KeyRun` at a
 * time.
 */
export interface RunQueue {
  /** The number of rows that can start as soon as a slot is free. */
  readonly startable: number
  /** The number of rows that wait for an earlier row of their key. */
  readonly behind: number
  /**
   * Queues a row. If its ordering key already has a queued or running row, the new row waits behind that row. If
   * not, it goes to the end of the queue, except that two kinds of rows start before all others:
   *
   * - A suspect. No other work is leased while a suspect is held, so it should finish soon.
   * - A row on its last retry. The lease has already counted that attempt, so a crash while the row waits would
   *   make it a dead letter before the retry has run.
   */
  push(work: HeldWork): void
  /** Lets the matching rows among those that wait only for a slot start before the others, and returns them. */
  promote(matches: (work: HeldWork) => boolean): HeldWork[]
  /** Takes the next row that may run; `undefined` when none may. */
  next(): HeldWork | undefined
  /**
   * Forms a batch of at most `limit` rows: `first`, which the caller has already taken with `next`, and further
   * queued rows for which `fits` is true. If a row does not fit, the later rows of its key are not taken either.
   * Returns the batch, including `first`, as one `KeyRun` per ordering key.
   */
  takeBatch(first: HeldWork, limit: number, fits: (work: HeldWork) => boolean): KeyRun[]
  /**
   * Undoes `takeBatch` for one ordering key, after the batch did not complete. All rows of `run` but the first are
   * queued again, ahead of the key's other queued rows. The first row stays with the caller, which has to requeue
   * or finish it.
   */
  putBehind(run: KeyRun): void
  /** Puts rows back at the front of the queue. Each must have been taken as the first row of its key. */
  putFirst(works: readonly HeldWork[]): void
  /** The next queued row of this row's key. */
  successorOf(work: HeldWork): HeldWork | undefined
  /** Lets the next row of this row's ordering key start as soon as a slot is free. */
  advanceKey(work: HeldWork): void
  /** Whether the row's key has no queued or running rows left, so that more of them can be leased. */
  hasFreed(work: HeldWork): boolean
  /** Removes and returns, in order, the rows queued behind a row that did not succeed. */
  cutKey(work: HeldWork): HeldWork[]
  /** The rows that wait only for a slot. */
  listStartable(): HeldWork[]
  /**
   * Removes and returns the matching rows among those that wait only for a slot. The later rows of their ordering keys
   * are removed too. In the result, they come right after the matching row of their key.
   */
  takeStartable(matches: (work: HeldWork) => boolean): HeldWork[]
  /** The rows that wait for an earlier row of their key. */
  listBehind(): HeldWork[]
  /**
   * Removes and returns the rows that wait for an earlier row of their key. The waiting rows of a key are taken only if
   * all of them match.
   */
  takeBehind(matches: (work: HeldWork) => boolean): HeldWork[]
  /** Removes and returns all queued rows. */
  drain(): HeldWork[]
}

export function createRunQueue(): RunQueue {
  const ready = createFifo<HeldWork>()
  const urgent = createFifo<HeldWork>()
  const lanes = new Map<string, HeldWork[]>()
  let waitingInLanes = 0

  const cut = (lane: string): HeldWork[] => {
    const behind = lanes.get(lane) ?? []
    lanes.delete(lane)
    waitingInLanes -= behind.length
    return behind
  }
  const behindOf = ({ lane }: HeldWork): HeldWork[] =>
    (lane === undefined ? undefined : lanes.get(lane)) ?? []
  const next = (): HeldWork | undefined => urgent.shift() ?? ready.shift()
  const cutKey = ({ lane }: HeldWork): HeldWork[] => (lane === undefined ? [] : cut(lane))
  const takeStartable: RunQueue['takeStartable'] = (matches) =>
    [...urgent.take(matches), ...ready.take(matches)].flatMap((work) => [work, ...cutKey(work)])
  const takeBehind: RunQueue['takeBehind'] = (matches) => {
    // The list of each ordering key is emptied, but stays in `lanes`. The first row of that key is still
    // running or waiting for a slot, and the entry makes new rows of the key wait for it.
    const taken = [...lanes.values()].flatMap((behind) => (behind.every(matches) ? behind.splice(0) : []))
    waitingInLanes -= taken.length
    return taken
  }
  return {
    get startable() {
      return ready.size + urgent.size
    },
    get behind() {
      return waitingInLanes
    },
    push(work) {
      const { lane } = work
      const behind = lane === undefined ? undefined : lanes.get(lane)
      if (behind !== undefined) {
        behind.push(work)
        waitingInLanes += 1
        return
      }
      if (lane !== undefined) lanes.set(lane, [])
      if (work.envelope.suspect || (work.envelope.attempt > 1 && work.isLastAttempt)) urgent.push(work)
      else ready.push(work)
    },
    promote(matches) {
      const promoted = new Set(ready.list().filter(matches))
      if (promoted.size > 0) for (const work of ready.take((one) => promoted.has(one))) urgent.push(work)
      return [...promoted]
    },
    next,
    takeBatch(first, limit, fits) {
      const runs: KeyRun[] = []
      const skipped: HeldWork[] = []
      let room = limit
      for (
        let work: HeldWork | undefined = first;
        work !== undefined;
        work = room > 0 ? ready.shift() : undefined
      ) {
        if (work !== first && !fits(work)) {
          skipped.push(work)
          continue
        }
        const behind = behindOf(work)
        const end = behind.findIndex((later, index) => index === room - 1 || !fits(later))
        const following = behind.splice(0, end === -1 ? behind.length : end)
        waitingInLanes -= following.length
        room -= 1 + following.length
        runs.push([work, ...following])
      }
      ready.prepend(skipped)
      return runs
    },
    putBehind([first, ...following]) {
      behindOf(first).unshift(...following)
      waitingInLanes += following.length
    },
    putFirst(works) {
      ready.prepend(works)
    },
    successorOf: (work) => behindOf(work)[0],
    advanceKey({ lane }) {
      if (lane === undefined) return
      const following = lanes.get(lane)?.shift()
      if (following === undefined) {
        lanes.delete(lane)
        return
      }
      waitingInLanes -= 1
      ready.push(following)
    },
    hasFreed: ({ lane }) => lane !== undefined && !lanes.has(lane),
    cutKey,
    listStartable: () => [...urgent.list(), ...ready.list()],
    takeStartable,
    listBehind: () => [...lanes.values()].flat(),
    takeBehind,
    drain: () => [...takeStartable(() => true), ...takeBehind(() => true)],
  }
}

interface Fifo<T> {
  readonly size: number
  push(item: T): void
  prepend(first: readonly T[]): void
  shift(): T | undefined
  list(): T[]
  take(matches: (item: T) => boolean): T[]
}

/**
 * A queue that removes items by advancing an index into its array. `Array.prototype.shift` would be slow on a long
 * array, because it moves all remaining items.
 */
function createFifo<T>(): Fifo<T> {
  let items: (T | undefined)[] = []
  let head = 0
  const list = (): T[] => items.slice(head) as T[]
  return {
    list,
    take(matches) {
      const all = list()
      items = all.filter((item) => !matches(item))
      head = 0
      return all.filter(matches)
    },
    get size() {
      return items.length - head
    },
    push: (item) => {
      items.push(item)
    },
    prepend(first) {
      if (first.length === 0) return
      items = [...first, ...items.slice(head)]
      head = 0
    },
    shift() {
      if (head === items.length) return undefined
      const item = items[head]
      items[head] = undefined
      head += 1
      if (head === items.length) {
        items = []
        head = 0
      }
      return item
    },
  }
}
