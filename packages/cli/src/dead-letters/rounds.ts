import { systemClock, type Clock } from '@litebus/core'
import { sleep } from '@litebus/core/adapter'
import type { GroupReport, Redrive, RedrivePlan } from '@litebus/redrive'
import { plain, type Terminal } from '../terminal.ts'
import { tellRefused } from './plans.ts'
import { isStore } from './tool.ts'

interface RoundOptions {
  readonly redrive: Pick<Redrive, 'plan'>
  readonly terminal: Terminal
  readonly upTo: number | undefined
  /** Limits the average over all rounds, since each round sends its first batch at once. */
  readonly ratePerSecond?: number
  /** Why a later round must not start, if so. */
  readonly stopReason?: (next: RedrivePlan) => string | undefined
  readonly clock?: Clock
}

/**
 * Carries out a plan. While a place is cut off and `carryOut` returns true, plans the same request again, up to a total of
 * `upTo` dead letters. Returns the last plan that applies.
 */
export async function inRounds(
  first: RedrivePlan,
  options: RoundOptions,
  carryOut: (plan: RedrivePlan) => Promise<boolean>,
): Promise<RedrivePlan> {
  const { redrive, terminal, upTo = 0, ratePerSecond = Infinity, stopReason, clock = systemClock } = options
  let plan = first
  let left = upTo - plan.count
  while (plan.count > 0) {
    const nextStartMs = clock.monotonic() + (plan.count / ratePerSecond) * 1000
    if (!(await carryOut(plan)) || plan.cutOff.length === 0 || plan.omittedCount !== undefined || left < 0)
      break
    await sleep(clock, nextStartMs - clock.monotonic())
    const next = await planNext(first, left, redrive)
    const reason = next.count > left ? 'the total of --up-to is reached' : stopReason?.(next)
    if (reason !== undefined) {
      terminal.err(`No further round: ${reason}`)
      break
    }
    for (const note of next.notes) terminal.err(plain(note))
    left -= next.count
    plan = next
  }
  if (plan !== first) tellRefused(plan, terminal)
  return plan
}

/** Plans at most `left` more dead letters. If `left` is 0, the plan only shows whether any remain. */
async function planNext(
  { request, redriveId, groups: approved }: RedrivePlan,
  left: number,
  redrive: RoundOptions['redrive'],
): Promise<RedrivePlan> {
  // The approval covers only the places of the first plan, while dead letters may since have arrived in others.
  const places = [...new Set(approved.map(({ place }) => place))]
  const plan = await redrive.plan({ ...request, redriveId })
  const groups = plan.groups.filter(({ place }) => places.includes(place))
  const count = groups.reduce((sum, group) => sum + group.count, 0)
  return count <= left || left === 0
    ? { ...plan, groups, count }
    : redrive.plan({ ...request, redriveId, places, maxCount: left })
}

/**
 * Stops a round with a stored group whose earlier messages lack an outcome, as a stage would. Brokers may not report
 * outcomes at all.
 */
export function unhandledGroup(
  { groups }: RedrivePlan,
  reports: ReadonlyMap<string, GroupReport>,
): string | undefined {
  const unhandled = groups.find(({ groupId, place }) => {
    const report = reports.get(groupId)
    return isStore(place) && report !== undefined && unknownOutcomes(report) > 0
  })
  return (
    unhandled &&
    `the last messages of ${unhandled.groupId} were not handled in time: check that their service is running, or raise --watch`
  )
}

/** How many moved messages are not known to have completed, got further or failed again. */
export function unknownOutcomes({ moved, completed, advanced = 0, failedAgain }: GroupReport): number {
  return moved - completed - advanced - failedAgain
}

/** Adds the report of a round to that of the earlier ones, which moved all their dead letters. */
export function addReport(earlier: GroupReport | undefined, last: GroupReport): GroupReport {
  const sum = { ...last }
  for (const name of ['chosen', 'moved', 'absorbed', 'completed', 'failedAgain'] as const)
    sum[name] += earlier?.[name] ?? 0
  if (earlier?.advanced !== undefined) sum.advanced = earlier.advanced + (last.advanced ?? 0)
  return sum
}
