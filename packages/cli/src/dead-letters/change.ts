import {
  paceDefaults,
  type Approval,
  type GroupReport,
  type RedrivePlan,
  type RedriveReport,
} from '@litebus/redrive'
import type { Settings } from '../settings.ts'
import { plain, json as toJson, type Terminal } from '../terminal.ts'
import { UsageError } from '../usage-error.ts'
import { approve } from './approve.ts'
import { filterOf, type ActOptions } from './options.ts'
import { coversAll, isOnlyPlan, tellDatabase } from './plans.ts'
import { addReport, inRounds } from './rounds.ts'
import { reportTable } from './tables.ts'
import { openTool } from './tool.ts'

/** Allows no change to any place. */
const noApproval: Approval = { approver: '', reason: '', scope: [], expiresAt: new Date(0) }

/** Redrives in stages. Returns whether all selected dead letters were moved. */
export async function redrive(
  settings: Settings,
  terminal: Terminal,
  { json, ...options }: ActOptions & { readonly json: boolean },
): Promise<boolean> {
  await using tool = await openTool(settings, terminal, { changes: options.dryRun !== true })
  const { target, resume, rate, maxFailures, maxRedrives, watch, stages } = options
  if (resume !== undefined && !(await tool.hasBegun(resume))) {
    throw new UsageError(
      `expected --resume with the id of a redrive that has begun, found ${plain(resume)}: leave it out for a new one`,
    )
  }
  const plan = await tool.redrive.plan({
    ...filterOf(options, terminal),
    ...(target === undefined ? {} : { target }),
    ...(resume === undefined ? {} : { redriveId: resume }),
    ...(maxRedrives === undefined ? {} : { maxRedrives }),
  })
  // The process may have been killed in its last batch, whose audit is then incomplete.
  if (resume !== undefined && plan.count === 0 && options.dryRun !== true)
    await tool.redrive.execute(plan, { approval: noApproval })
  if (!json) tellDatabase(tool, settings, terminal)
  if (isOnlyPlan(plan, terminal, { ...options, json, none: 'Nothing would move.' }))
    return options.dryRun === true || coversAll(plan, terminal)
  const approval = await approve(plan, terminal, { settings, options, tool, what: 'redrive' })
  // Printed first, so that the operator has the id if the process is killed.
  terminal.err(
    `Redrive ${plan.redriveId}: if it ends early, repeat this command with --resume ${plan.redriveId}`,
  )
  const watchMs = watch === undefined ? paceDefaults.watchMs : watch * 1000
  if (watchMs > 0)
    terminal.err(
      `Each stage waits up to ${String(watchMs / 1000)} s for its messages to complete or fail again (--watch)`,
    )
  let hasMoved = false
  const groups = new Map<string, GroupReport>()
  const carryOut = async (round: RedrivePlan): Promise<boolean> => {
    const done = await tool.redrive.execute(round, {
      approval,
      watchMs,
      ...(rate === undefined ? {} : { ratePerSecond: rate }),
      ...(maxFailures === undefined ? {} : { maxFailures }),
      ...(stages === false ? { stages: [] } : {}),
      onProgress: ({ groupId, moved, chosen }) => {
        hasMoved ||= moved > 0
        if (terminal.isInteractive) terminal.err(`${groupId}  ${String(moved)} of ${String(chosen)}`)
      },
    })
    for (const group of done.groups) groups.set(group.groupId, addReport(groups.get(group.groupId), group))
    return done.groups.every(({ chosen, moved, failedAgain }) => chosen === moved && failedAgain === 0)
  }
  const last = await inRounds(plan, { redrive: tool.redrive, terminal, upTo: options.upTo }, carryOut).catch(
    (error: unknown) => {
      if (!hasMoved) throw error
      terminal.err(plain(error instanceof Error ? error.message : String(error)))
      return undefined
    },
  )
  if (last === undefined) return false
  const report = { redriveId: plan.redriveId, groups: [...groups.values()] }
  terminal.out(json ? toJson(report) : reportTable(report.groups, terminal))
  return tellResult(report, last, terminal)
}

/** Prints what is left to do after a redrive. Returns whether nothing is. */
function tellResult(report: RedriveReport, plan: RedrivePlan, terminal: Terminal): boolean {
  for (const { groupId, stoppedBecause } of report.groups) {
    if (stoppedBecause !== undefined) terminal.err(`${groupId} stopped: ${plain(stoppedBecause)}`)
  }
  const unknown = report.groups.reduce((sum, one) => sum + one.moved - one.completed - one.failedAgain, 0)
  if (unknown > 0)
    terminal.err(
      `The outcome of ${String(unknown)} moved messages is unknown: check that their service handles them`,
    )
  if (report.groups.some(({ failedAgain }) => failedAgain > 0)) {
    // A resumed redrive skips the messages that were dead-lettered again during it.
    terminal.err(
      'Once the cause is fixed, start a new redrive; --error selects one error text, and --max-failures tolerates failures',
    )
    return false
  }
  const isDone = report.groups.every(({ chosen, moved }) => chosen === moved)
  if (!isDone) terminal.err(`To continue later, repeat this command with --resume ${report.redriveId}`)
  return coversAll(plan, terminal) && isDone
}

/** Deletes dead letters. Returns whether all selected ones were deleted. */
export async function purge(
  settings: Settings,
  terminal: Terminal,
  { json, ...options }: ActOptions & { readonly json: boolean },
): Promise<boolean> {
  await using tool = await openTool(settings, terminal, { changes: options.dryRun !== true })
  const plan = await tool.redrive.plan({ ...filterOf(options, terminal), forPurge: true })
  if (!json) tellDatabase(tool, settings, terminal)
  if (isOnlyPlan(plan, terminal, { ...options, json, none: 'Nothing would be deleted.' }))
    return options.dryRun === true || coversAll(plan, terminal)
  const approval = await approve(plan, terminal, { settings, options, tool, what: 'purge' })
  let [planned, purged] = [0, 0]
  const last = await inRounds(
    plan,
    { redrive: tool.redrive, terminal, upTo: options.upTo },
    async (round) => {
      const onProgress = (count: number): void => {
        if (terminal.isInteractive) terminal.err(`${String(purged + count)} of ${String(planned)}`)
      }
      planned += round.count
      const count = await tool.redrive.purge(round, { approval, onProgress })
      purged += count
      return purged === planned
    },
  )
  terminal.out(json ? toJson({ purged }) : `${String(purged)} dead letters deleted.`)
  return coversAll(last, terminal) && purged === planned
}
