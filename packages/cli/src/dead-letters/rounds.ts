import {
  requestDefaults,
  type GroupReport,
  type Redrive,
  type RedrivePlan,
  type RedriveRequest,
} from '@litebus/redrive'
import type { Terminal } from '../terminal.ts'
import { tellRefused } from './plans.ts'
import { isStore } from './tool.ts'

/**
 * Carries out a plan. While a place is cut off and `carryOut` returns true, plans the same request again, up to a total of
 * `upTo` dead letters. Returns the last plan that applies.
 */
export async function inRounds(
  first: RedrivePlan,
  {
    redrive,
    terminal,
    upTo = 0,
  }: { readonly redrive: Redrive; readonly terminal: Terminal; readonly upTo: number | undefined },
  carryOut: (plan: RedrivePlan) => Promise<boolean>,
): Promise<RedrivePlan> {
  const { request, redriveId } = first
  const planner = async (asked: RedriveRequest): Promise<RedrivePlan> =>
    inPlacesOf(first, await redrive.plan(asked))
  let plan = first
  let left = upTo - plan.count
  while (plan.count > 0 && (await carryOut(plan)) && plan.cutOff.length > 0 && left >= 0) {
    const next = await planUpTo(left, { ...request, redriveId }, planner)
    if (next.count > left) break
    left -= next.count
    plan = next
  }
  if (plan !== first) tellRefused(plan, terminal)
  return plan
}

/** Lowers the limit if a plan has more than `most` dead letters. Returns the larger plan if no lower limit fits. */
export async function planUpTo(
  most: number,
  request: RedriveRequest,
  planner: (request: RedriveRequest) => Promise<RedrivePlan>,
): Promise<RedrivePlan> {
  const { limit = requestDefaults.limit } = request
  const plan = await planner(request)
  if (plan.count <= most || most <= 0) return plan
  const places = new Set(plan.groups.map(({ place }) => place)).size
  // A limit applies per place, and includes the refused dead letters that come first.
  for (const lower of new Set([most + plan.refusedCount, most, Math.floor(most / places)])) {
    if (lower === 0 || lower >= limit) continue
    const smaller = await planner({ ...request, limit: lower })
    if (smaller.count > 0 && smaller.count <= most) return smaller
  }
  return plan
}

/** The approval covers only the places of the first plan, while dead letters may since have arrived in others. */
function inPlacesOf(first: RedrivePlan, plan: RedrivePlan): RedrivePlan {
  const groups = plan.groups.filter(({ place }) => first.groups.some((group) => group.place === place))
  return { ...plan, groups, count: groups.reduce((sum, { count }) => sum + count, 0) }
}

/** Whether a round has requeued stored messages, and none of them has an outcome. Brokers may not report any. */
export function lacksWorker({ groups }: RedrivePlan, reports: readonly GroupReport[]): boolean {
  const stored = new Set(groups.filter(({ place }) => isStore(place)).map(({ groupId }) => groupId))
  const requeued = reports.filter(({ groupId }) => stored.has(groupId))
  return requeued.length > 0 && requeued.every(({ completed, failedAgain }) => completed + failedAgain === 0)
}

/** Adds the report of a round to that of the earlier ones, which moved all their dead letters. */
export function addReport(earlier: GroupReport | undefined, last: GroupReport): GroupReport {
  const sum = { ...last }
  for (const name of ['chosen', 'moved', 'absorbed', 'completed', 'failedAgain'] as const)
    sum[name] += earlier?.[name] ?? 0
  return sum
}
