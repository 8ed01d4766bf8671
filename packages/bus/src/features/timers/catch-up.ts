import type { Clock, Logger, Transport } from '@litebus/core'
import { withTimeoutOr } from '@litebus/core/internal'
import type { Ingress } from '@litebus/ingress'

/** The longest wait of due timers. After a crash, Kafka takes 30 seconds to reassign the partitions. */
export const catchUpLimitMs = 60_000
/** How often the sources are checked while timers wait. */
export const catchUpCheckMs = 500
/** After a database outage, other instances take up to five seconds to retry the deliveries that they hold. */
const heldDeliveriesMs = 6000
/** A longer delay between two passes means that the process or the database was frozen. */
const frozenMs = 10_000

/** After an outage, holds timers back until the messages on the broker are in the inbox, so that no timeout overtakes its reply. */
export interface CatchUp {
  /** Reports that the store was unavailable. */
  storeFailed(): void
  /**
   * Whether timers are due but have to wait. Called on every pass, with the time of the store and the earliest due time. From
   * `maxLateMs` on, they wait only for messages that the bus itself withholds.
   */
  holds(storeTime: number, dueAt: number, maxLateMs: number): Promise<boolean>
}

/** The way of replies into a store. */
export interface Receiving {
  readonly ingresses: ReadonlyMap<string, Ingress>
  /** For a partition: whether the bus itself keeps messages from it. Timers then wait without a limit. */
  readonly withholds?: (() => Promise<boolean>) | undefined
}

/** Dependencies of a {@link CatchUp}. */
export interface CatchUpParts extends Receiving {
  readonly transport: Transport | undefined
  /** With it, the wait also lasts while the inbox has work that is older than `ageMs`. */
  readonly hasBacklog?: (ageMs: number) => Promise<boolean>
  readonly pollMs: number
  readonly clock: Clock
  readonly logger: Logger
}

interface Outage {
  readonly storeTime: number
  readonly at: number
  /** By when the messages that it has delayed were in the inbox. */
  storedAt?: number
}

interface SourceCheck {
  /** Deliveries that this instance has received so far. */
  readonly deliveries: number
  readonly inFlight: number
  /** Undelivered messages, if the broker counts them exactly. */
  readonly ready: number | undefined
  /** Their exact or estimated number. Infinite if the broker has not answered. */
  readonly backlog: number
}

const isDown = ({ state, pausedBy }: Ingress): boolean =>
  state === 'paused' ? pausedBy.includes('store') : state !== 'consuming'

/** Whether a source was empty at one check, and all its deliveries were stored by the next. Without an exact count, it must also be silent. */
function isDrained(before: SourceCheck | undefined, { deliveries, inFlight }: SourceCheck): boolean {
  if (before === undefined || before.backlog > 0 || deliveries - inFlight < before.deliveries) return false
  return before.ready !== undefined || deliveries === before.deliveries
}

/** Creates the catch-up of one bus. Its start counts as the end of an outage. */
export function createCatchUp({
  ingresses,
  withholds,
  transport,
  hasBacklog,
  pollMs,
  clock,
  logger,
}: CatchUpParts): CatchUp {
  /** The last sign of an outage, by the store's clock and by the monotonic one. All other times are monotonic. */
  let outage: Outage | undefined
  let last: { readonly at: number; readonly checks: readonly SourceCheck[] } | undefined
  let observedAt = Number.NEGATIVE_INFINITY
  let failedAt = Number.NEGATIVE_INFINITY
  let heldSince: number | undefined
  /** The smallest backlog since the bus has withheld messages. The limit starts again whenever it falls. */
  let leastBacklog: number | undefined
  let hasWarned = false

  const isOverLimit = (since: number | undefined): boolean =>
    since !== undefined && clock.monotonic() - since >= catchUpLimitMs
  const isAnyDown = (): boolean => [...ingresses.values()].some(isDown)
  const isWithheld = async (): Promise<boolean> =>
    withholds !== undefined &&
    ([...ingresses.values()].some(({ pausedBy }) => pausedBy.includes('store')) || withholds())
  const end = (): false => {
    outage = last = heldSince = leastBacklog = undefined
    hasWarned = false
    return false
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
    const backlog = checks.reduce((sum, one) => sum + one.backlog, 0)
    if (backlog < (leastBacklog ?? 0)) [leastBacklog, heldSince] = [backlog, now]
    // A timer that became due after the outage waits only for a backlog that is certain.
    if (!isOverdue && before === undefined) return checks.every(({ ready = 0 }) => ready === 0)
    return checks.every((current, index) => isDrained(before?.checks[index], current))
  }
  const isOver = async (known: Outage, isOverdue: boolean): Promise<boolean> => {
    if (known.storedAt === undefined) {
      const hasWaited = isOverdue || last !== undefined
      if (ingresses.size > 0 && !(await isCaughtUp(isOverdue))) return false
      known.storedAt = hasWaited ? clock.monotonic() : known.at
    }
    return (await hasBacklog?.(clock.monotonic() - known.storedAt)) !== true
  }
  return {
    storeFailed() {
      failedAt = clock.monotonic()
      observedAt = Number.NEGATIVE_INFINITY
      // No timer could fire when the limit was reached, so the wait starts again.
      if (isOverLimit(heldSince)) heldSince = undefined
    },
    async holds(storeTime, dueAt, maxLateMs) {
      const at = clock.monotonic()
      if (dueAt <= storeTime && (await isWithheld())) {
        end()
        failedAt = at
        observedAt = Number.NEGATIVE_INFINITY
        leastBacklog = Number.POSITIVE_INFINITY
        return true
      }
      if (storeTime - dueAt >= maxLateMs) return false
      if (at - observedAt > pollMs + frozenMs || isAnyDown()) {
        outage = { storeTime, at }
        last = undefined
      }
      observedAt = at
      if (outage === undefined) return false
      if (dueAt > storeTime) {
        // Other instances have fired the timers, or none was due. The next ones get a wait of their own.
        last = heldSince = undefined
        return isOverLimit(outage.at) && end()
      }
      heldSince ??= at
      if (!isOverLimit(heldSince)) return (await isOver(outage, dueAt <= outage.storeTime)) ? end() : true
      if (!hasWarned)
        logger.warn(
          `${hasBacklog ? 'workflows no longer wait for the messages on the broker and in the inbox' : 'timers no longer wait for the messages on the broker'}: a timeout may overtake its reply`,
          { limitMs: catchUpLimitMs },
        )
      hasWarned = true
      return isAnyDown() ? false : end()
    },
  }
}
