import type { Clock } from '@litebus/core'
import { type Timer, withTimeoutOr, processWide } from '@litebus/core/adapter'

/** One processor's part of a shared `concurrency`. It leases only while it has a slot, so its rows never wait for another processor. */
export interface SlotShare {
  /** The dispatches that it may start now. */
  free(): number
  /** Records the start of a dispatch. */
  take(): void
  /** Records the end of a dispatch. A waiting processor with fewer slots gets the slot. */
  give(): void
  /** Has to be called after the free slots were filled: passes on those that are left, or waits for more. */
  settle(): void
  /** Whether it may lease now, which reserves a slot if it has none. If not, `onSlot` is called in its turn. */
  mayLease(hasRoom: () => boolean): boolean
  /** Passes on a reserved slot that it has not used. */
  unreserve(): void
  /** Leaves its slots to the others. */
  close(): void
}

interface ShareOptions {
  readonly clock: Clock
  readonly concurrency: () => number
  /** Whether it holds rows that wait only for a slot. */
  readonly hasStartable: () => boolean
  /** Whether a lease call is in flight. */
  readonly isLeasing: () => boolean
  /** Resolves if its store answers. */
  readonly probe: () => Promise<void>
  /** Called when a slot has been reserved for it. */
  readonly onSlot: () => void
}

interface Member {
  running: number
  readonly free: () => number
  readonly grant: () => void
}

interface Pool {
  /** Running dispatches and reservations. */
  used: number
  /** In the order of their arrival. */
  readonly waiting: Set<Member>
}

const pools = processWide('sharedSlots', () => new WeakMap<object, Pool>())

/** A store that does not answer a lease call keeps a slot no longer. */
const reservationMs = 1000
/** If no dispatch of a processor has ended for this long while others wait, its store is probed, for as long again. */
const silenceMs = 4000

/** From three slots on, a processor leaves one to the others, since its dispatches may hang with its store. */
function mostOfOne(concurrency: number): number {
  return concurrency > 2 ? concurrency - 1 : concurrency
}

/** Joins the processors that pass the same key. */
export function createSlotShare(
  key: object,
  { clock, concurrency, hasStartable, isLeasing, probe, onSlot }: ShareOptions,
): SlotShare {
  const pool = pools.get(key) ?? { used: 0, waiting: new Set<Member>() }
  pools.set(key, pool)
  const { waiting } = pool
  let reservation: Timer | undefined
  let isClosed = false
  /** While its store does not answer, its dispatches are not counted, and it starts none. */
  let isAbsent = false
  let hasProgressed = false
  let watch: Timer | undefined

  const free = (): number => {
    const unused = Math.max(0, concurrency() - pool.used) + Number(reservation !== undefined)
    return isClosed || isAbsent ? 0 : Math.max(0, Math.min(unused, mostOfOne(concurrency()) - own.running))
  }
  const reserve = (): void => {
    waiting.delete(own)
    if (reservation !== undefined) return
    pool.used += 1
    reservation = clock.schedule(reservationMs, unreserve)
  }
  const dropReservation = (): void => {
    if (reservation === undefined) return
    reservation.cancel()
    reservation = undefined
    pool.used -= 1
  }
  const neediest = (): Member | undefined => {
    let found: Member | undefined
    for (const member of waiting)
      if (member.running < (found?.running ?? Infinity) && member.free() > 0) found = member
    return found
  }
  const passOn = (): void => {
    for (let next = neediest(); next !== undefined; next = neediest()) next.grant()
  }
  const unreserve = (): void => {
    dropReservation()
    passOn()
  }
  const setAbsent = (next: boolean): void => {
    if (next === isAbsent) return
    isAbsent = next
    pool.used += next ? -own.running : own.running
    unreserve()
  }
  const checkStore = async (): Promise<void> => {
    const isDoubtful =
      isAbsent || (!hasProgressed && own.running > 0 && [...waiting].some((other) => other !== own))
    hasProgressed = false
    const answers =
      !isDoubtful ||
      (await withTimeoutOr(
        probe().then(() => true),
        { clock, limitMs: silenceMs },
        false,
      ))
    if (isClosed) return
    setAbsent(!answers && own.running > 0)
    watch = undefined
    if (own.running > 0) keepWatch()
  }
  const keepWatch = (): void => {
    watch ??= clock.schedule(silenceMs, () => void checkStore())
  }
  const own: Member = {
    running: 0,
    free,
    grant() {
      reserve()
      onSlot()
    },
  }
  return {
    free,
    unreserve,
    take() {
      dropReservation()
      own.running += 1
      pool.used += 1
      keepWatch()
    },
    give() {
      if (isClosed) return
      own.running -= 1
      hasProgressed = true
      if (isAbsent) return
      pool.used -= 1
      if (own.running === 0 && isLeasing() && !hasStartable()) reserve()
      const next = neediest()
      if (next !== undefined && next.running < own.running) next.grant()
    },
    settle() {
      if (hasStartable() && free() === 0) waiting.add(own)
      passOn()
    },
    mayLease(hasRoom) {
      const isBusy = own.running > 0 || hasStartable()
      // By leasing ahead, it would keep its last slot for good.
      const hasSlot = isBusy
        ? own.running > 1 || ![...waiting].some((other) => other !== own && other.running === 0)
        : free() > 0
      if (hasSlot && hasRoom()) {
        if (!isBusy) reserve()
        return true
      }
      if (free() === 0) waiting.add(own)
      else if (!hasStartable()) unreserve()
      return false
    },
    close() {
      isClosed = true
      waiting.delete(own)
      watch?.cancel()
      setAbsent(true)
    },
  }
}
