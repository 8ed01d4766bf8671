import type { Clock, GroupCounts, Logger, Transport } from '@litebus/core'
import { withTimeoutOr } from '@litebus/core/adapter'
import type { Ingress } from '@litebus/ingress'

/**
 * The longest time for which due timers wait for a backlog that does not shrink. It leaves room for Kafka, which takes 30
 * seconds after a crash to reassign its partitions.
 */
export const catchUpLimitMs = 60_000
/** How often the backlog of the inbox is counted while timers wait for it. */
const countEveryMs = 15_000
/** How often the sources are checked while timers wait. */
export const catchUpCheckMs = 500
/**
 * How long overdue timers keep waiting after the last failure of the store. Other instances may have received replies
 * that they could not store during the outage, and they take up to five seconds to try again. A timer that fired
 * sooner could overtake such a reply.
 */
const heldDeliveriesMs = 6000
/**
 * The scheduler checks for due timers at least once per poll interval. If a check comes more than this many
 * milliseconds late, the process or the database was frozen. That counts as an outage.
 */
const frozenMs = 10_000

/**
 * After an outage, holds due timers back until the messages that are waiting on the broker have reached the inbox.
 * Without this delay, a timer that serves as a timeout could be handled before a reply that was sent in time.
 */
export interface CatchUp {
  /** Reports that the store was unavailable. */
  storeFailed(): void
  /**
   * Returns true if timers are due, but must not fire yet. The scheduler calls this each time it checks for due
   * timers, with the current time of the store and the due time of the earliest timer.
   *
   * Once that timer is overdue by `maxLateMs`, the backlog on the broker no longer holds the timers back. There is one
   * exception, for a partitioned storage. While any partition is down, messages for this partition can be held up in
   * the home partition or on the broker. The timers then wait beyond `maxLateMs`; see {@link Receiving.withholds}.
   */
  holds(storeTime: number, dueAt: number, maxLateMs: number): Promise<boolean>
}

/** The components through which messages from the broker, such as replies, reach a store. */
export interface Receiving {
  readonly ingresses: ReadonlyMap<string, Ingress>
  /**
   * Set only if the store is a partition. Returns true if messages for this partition may be waiting in one of two
   * places:
   * - In the home partition, where the bus can keep the deliveries for a partition that is down.
   * - On the broker, because the bus has paused receiving while this or another partition is down.
   *
   * While it returns true, the timers of this partition wait without a time limit.
   */
  readonly withholds?: (() => Promise<boolean>) | undefined
}

/** Dependencies of a {@link CatchUp}. */
export interface CatchUpParts extends Receiving {
  readonly transport: Transport | undefined
  /**
   * Without this, timers wait until the messages that an outage has held up on the broker are in the inbox. With it,
   * timers also wait until those messages have been handled.
   */
  readonly inbox?: {
    /** Whether it has due or running messages that are older than `ageMs`. */
    hasBacklog(ageMs: number): Promise<boolean>
    countByGroup(): Promise<readonly GroupCounts[]>
  }
  readonly pollMs: number
  readonly clock: Clock
  readonly logger: Logger
}

interface Outage {
  readonly storeTime: number
  readonly at: number
  /**
   * During the outage, messages piled up on the broker. This is the monotonic time by which the last of them had
   * reached the inbox. It is undefined while some are still on their way.
   */
  storedAt?: number
}

interface SourceCheck {
  /** Deliveries that this instance has received so far. */
  readonly deliveries: number
  readonly inFlight: number
  /** Undelivered messages, if the broker counts them exactly. */
  readonly ready: number | undefined
  /** The exact or estimated number of undelivered messages. Infinite if the broker has not answered. */
  readonly backlog: number
}

const isDown = ({ state, pausedBy }: Ingress): boolean =>
  state === 'paused' ? pausedBy.includes('store') : state !== 'consuming'

/**
 * Compares two consecutive checks of a source, and returns true if its backlog has reached the inbox. That requires
 * all of the following:
 * - The source was empty at the earlier check.
 * - This instance has by now settled as many deliveries as it had received at the earlier check.
 * - If the broker gives no exact count of its messages, no delivery has arrived between the two checks.
 */
function isDrained(before: SourceCheck | undefined, { deliveries, inFlight }: SourceCheck): boolean {
  if (before === undefined || before.backlog > 0 || deliveries - inFlight < before.deliveries) return false
  return before.ready !== undefined || deliveries === before.deliveries
}

/** Creates the {@link CatchUp} of one bus. The start of the bus is treated like the end of an outage. */
export function createCatchUp({
  ingresses,
  withholds,
  transport,
  inbox,
  pollMs,
  clock,
  logger,
}: CatchUpParts): CatchUp {
  /**
   * When an outage was last noticed, by the store's clock (`storeTime`) and by the monotonic clock (`at`). The times
   * in the variables below are all monotonic.
   */
  let outage: Outage | undefined
  let last: { readonly at: number; readonly checks: readonly SourceCheck[] } | undefined
  let observedAt = Number.NEGATIVE_INFINITY
  let failedAt = Number.NEGATIVE_INFINITY
  let heldSince: number | undefined
  /**
   * The smallest backlog that the broker and each group of the inbox have had during this wait. Timers wait for at most
   * `catchUpLimitMs`, counted from `heldSince`. Each new low resets `heldSince`, so they keep waiting while a backlog shrinks.
   */
  const lows = new Map<string, number>()
  let countedAt: number | undefined
  let hasWarned = false

  const isOverLimit = (since: number | undefined): boolean =>
    since !== undefined && clock.monotonic() - since >= catchUpLimitMs
  const isAnyDown = (): boolean => [...ingresses.values()].some(isDown)
  const isWithheld = async (): Promise<boolean> =>
    withholds !== undefined &&
    ([...ingresses.values()].some(({ pausedBy }) => pausedBy.includes('store')) || withholds())
  const end = (): false => {
    outage = last = heldSince = countedAt = undefined
    lows.clear()
    hasWarned = false
    return false
  }
  const noteBacklog = (place: string, size: number): void => {
    if (size >= lows.getOrInsert(place, size)) return
    lows.set(place, size)
    heldSince = clock.monotonic()
  }
  const check = async (
    [source, ingress]: readonly [string, Ingress],
    isOverdue: boolean,
  ): Promise<SourceCheck> => {
    const ask = async (): Promise<Pick<SourceCheck, 'ready' | 'backlog'>> => {
      const ready = (await transport?.depthOf?.(source))?.ready
      const depth = ready ?? (isOverdue ? await transport?.estimateDepth?.(source) : 0)
      return { ready, backlog: depth ?? 0 }
    }
    const answer = await withTimeoutOr(
      ask(),
      { clock, limitMs: 2000 },
      { ready: undefined, backlog: Number.POSITIVE_INFINITY },
    )
    return { ...answer, ...ingress.counts() }
  }
  const isCaughtUp = async (isOverdue: boolean): Promise<boolean> => {
    const now = clock.monotonic()
    if (isAnyDown() || (isOverdue && now - failedAt < heldDeliveriesMs)) return false
    const before = last
    if (before !== undefined && now - before.at < catchUpCheckMs / 2) return false
    const checks = await Promise.all([...ingresses].map((entry) => check(entry, isOverdue)))
    last = { at: clock.monotonic(), checks }
    noteBacklog(
      'broker',
      checks.reduce((sum, one) => sum + one.backlog, 0),
    )
    // If a timer was already due when the outage was noticed (`isOverdue`), two checks must show that the backlog is
    // gone; see `isDrained`. A timer that became due later was not delayed by the outage, so the first check can be
    // enough. That check passes if each source's count of waiting messages (`ready`) is 0 or undefined. The count is
    // undefined if the source cannot count exactly.
    if (!isOverdue && before === undefined) return checks.every(({ ready = 0 }) => ready === 0)
    return checks.every((current, index) => isDrained(before?.checks[index], current))
  }
  const isOver = async (known: Outage, isOverdue: boolean): Promise<boolean> => {
    if (known.storedAt === undefined) {
      const hasWaited = isOverdue || last !== undefined
      if (ingresses.size > 0 && !(await isCaughtUp(isOverdue))) return false
      known.storedAt = hasWaited ? clock.monotonic() : known.at
    }
    if ((await inbox?.hasBacklog(clock.monotonic() - known.storedAt)) !== true) return true
    // Most waits end within seconds, and need no count.
    if (clock.monotonic() - (countedAt ??= clock.monotonic()) >= countEveryMs) {
      countedAt = clock.monotonic()
      for (const { group, awaiting, leased } of (await inbox?.countByGroup()) ?? [])
        noteBacklog(`group ${group}`, awaiting + leased)
    }
    return false
  }
  return {
    storeFailed() {
      failedAt = clock.monotonic()
      observedAt = Number.NEGATIVE_INFINITY
      // After an outage, timers wait up to `catchUpLimitMs` for replies that are still on the broker. If that time is
      // used up and the store fails again, the wait starts afresh, so that timers do not overtake the replies that
      // the new outage holds up.
      if (isOverLimit(heldSince)) heldSince = undefined
    },
    async holds(storeTime, dueAt, maxLateMs) {
      const at = clock.monotonic()
      if (dueAt <= storeTime && (await isWithheld())) {
        end()
        failedAt = at
        observedAt = Number.NEGATIVE_INFINITY
        return true
      }
      if (storeTime - dueAt >= maxLateMs) return false
      if (at - observedAt > pollMs + frozenMs || isAnyDown()) {
        outage = { storeTime, at }
        last = undefined
        lows.clear()
      }
      observedAt = at
      if (outage === undefined) return false
      if (dueAt > storeTime) {
        // No timer is due now. Either none has become due since the outage, or other instances have fired the due
        // ones. Clears `heldSince`, so that the next timers that become due can be held for the whole of
        // `catchUpLimitMs`.
        last = heldSince = undefined
        return isOverLimit(outage.at) && end()
      }
      heldSince ??= at
      if (!isOverLimit(heldSince)) return (await isOver(outage, dueAt <= outage.storeTime)) ? end() : true
      if (!hasWarned)
        logger.warn(
          `${inbox ? 'workflows no longer wait for the messages on the broker and in the inbox' : 'timers no longer wait for the messages on the broker'}: a timeout may overtake its reply`,
          { limitMs: catchUpLimitMs },
        )
      hasWarned = true
      return isAnyDown() ? false : end()
    },
  }
}
