/* What the option `missed` means. Schedules and recurring timers follow the same rules. */

/** A tick that is later than this counts as missed. A stored time that is further ahead stems from a wrong clock. */
export const graceMs = 60_000

/** The values of the option. */
export const missedValues = ['all', 'once', 'skip'] as const
/** One of {@link missedValues}. */
export type Missed = (typeof missedValues)[number]

/** The question to an author who has not written the option. */
export function missedFault(name: string): string {
  return `expected missed for schedule ${name}, found none; set missed: 'all' if each tick that cannot start on time has to run later, as for billing, or 'once' if one run makes up for all of them, as for a digest`
}

/** What becomes of a tick that is due. */
export interface TickPlan {
  /** Whether it is later than the grace allows. */
  readonly isMissed: boolean
  /** It gets no message. */
  readonly isOmitted: boolean
  /** It gets a message despite `overlap: 'skip'`, since the one before it may only just have been caught up. */
  readonly isOwed: boolean
  /** `overlap: 'skip'` omits it only behind a tick that has started. */
  readonly waitsForUnstarted: boolean
  /** An earlier tick that has not started stands for it. */
  readonly merges: boolean
  /** The next tick is the first after this time. */
  readonly coveredUntil: number
}

/** Decides about the tick of the time `tickAt`. `lateMs` is for a tick that an operator may have moved. */
export function planTick(
  missed: Missed | undefined,
  tickAt: number,
  now: number,
  lateMs: number = now - tickAt,
): TickPlan {
  const isMissed = lateMs > graceMs
  const isOmitted = isMissed && missed === 'skip'
  // A series of release 2.0 has no `missed`. It writes one message for a downtime, and one for each tick within the grace.
  const coveredUntil = missed === 'all' ? tickAt : isOmitted || missed === undefined ? now - graceMs : now
  return {
    isMissed,
    isOmitted,
    isOwed: isMissed && missed === 'all',
    waitsForUnstarted: missed === 'all',
    merges: missed === 'once' || missed === 'skip',
    coveredUntil: Math.max(tickAt, coveredUntil),
  }
}
