import { definedOptions } from '@litebus/core/internal'
import type { Approval, GroupReport, RedrivePlan, RedriveReport, RedriveRequest } from '@litebus/redrive'
import { paceDefaults } from '@litebus/redrive/internal'
import { countedFor, sumOf } from '@litebus/operations/internal'
import { masked } from '../said.ts'
import { plain, json as toJson, type Terminal } from '../terminal.ts'
import { tellUnmatched } from '../unmatched-ids.ts'
import { UsageError } from '../usage-error.ts'
import { approve, refusalOfUser } from './approve.ts'
import { resolveFilter, unmatchedIdsOf } from './near-match.ts'
import { coversAll, tellLetterPlan } from './plans.ts'
import { addReport, inRounds, unhandledGroup, unknownOutcomes } from './rounds.ts'
import { reportTable } from './tables.ts'
import { openTool, type LetterCommand, type OpenTool } from './tool.ts'
import { tellDatabase } from '../catalog.ts'

/** Allows no change to any place. */
const noApproval: Approval = { approver: '', reason: '', scope: [], expiresAt: new Date(0) }

/** Redrives in stages. Returns whether all selected dead letters were moved. */
export async function redrive(command: LetterCommand, howToRepeat = 'repeat this command'): Promise<boolean> {
  const { options } = command
  await using tool = await openTool(command, options.dryRun !== true)
  const { resume, movedBefore } = await resumption(tool)
  const { target, alone, maxRedrives } = options
  const upTo = options.upTo === undefined ? undefined : options.upTo - movedBefore
  const maxCount = movedBefore > 0 && upTo !== undefined && upTo > 0 ? upTo : undefined
  const plan = await tool.redrive.plan({
    ...(await resolveFilter(tool)),
    ...definedOptions<RedriveRequest>({ target, alone, redriveId: resume, maxRedrives, maxCount }),
  })
  // The process may have been killed in its last batch, whose audit is then incomplete.
  if (resume !== undefined && plan.count === 0 && options.dryRun !== true)
    await tool.redrive.execute(plan, { approval: noApproval })
  return await ifApproved(plan, tool, movedBefore, (approval) =>
    move(plan, tool, { approval, upTo, howToRepeat }),
  )
}

/** Prints a plan and, unless the command ends there, has it approved and calls `change`. Returns whether nothing is left. */
async function ifApproved(
  plan: RedrivePlan,
  tool: OpenTool,
  movedBefore: number,
  change: (approval: Approval) => Promise<boolean>,
): Promise<boolean> {
  const { settings, terminal, json, options } = tool
  if (plan.count === 0) await tool.awaitStandby()
  if (!json) await tellDatabase(settings, terminal)
  // A resumed redrive has moved some of its ids already.
  const hasAllIds =
    plan.request.redriveId !== undefined || tellUnmatched(await unmatchedIdsOf(plan, tool), terminal)
  tellLetterPlan(plan, tool)
  if (plan.count === 0) return (options.dryRun === true || coversAll(plan, terminal)) && hasAllIds
  if (options.dryRun !== true) return (await change(await approve(plan, tool, movedBefore))) && hasAllIds
  const refusal = await refusalOfUser(plan, tool)
  if (refusal !== undefined) terminal.err(plain(`It would be refused: ${refusal}.`))
  return hasAllIds
}

async function move(
  plan: RedrivePlan,
  tool: OpenTool,
  { approval, upTo, howToRepeat }: { approval: Approval; upTo: number | undefined; howToRepeat: string },
): Promise<boolean> {
  const { terminal, json, options } = tool
  const { watch, stages } = options
  const { rate: ratePerSecond = paceDefaults.ratePerSecond, maxFailures = paceDefaults.maxFailures } = options
  // Printed first, so that the operator has the id if the process is killed.
  terminal.err(`Redrive ${plan.redriveId}: if it ends early, ${howToRepeat} with --resume ${plan.redriveId}`)
  const watchMs = watch === undefined ? paceDefaults.watchMs : watch * 1000
  if (watchMs > 0)
    terminal.err(
      `Each stage waits up to ${String(watchMs / 1000)} s for its messages to complete or fail again (--watch)`,
    )
  const relativesBefore =
    options.resume === undefined ? 0 : ((await tool.progressOf(plan.redriveId))?.relatives ?? 0)
  let movedInAll = 0
  const groups = new Map<string, GroupReport>()
  const stopReason = (next: RedrivePlan): string | undefined =>
    stages === false || watchMs === 0 ? undefined : unhandledGroup(next, groups)
  const failuresLeft = (): number =>
    maxFailures - [...groups.values()].reduce((most, { failedAgain }) => Math.max(most, failedAgain), 0)
  const carryOut = async (round: RedrivePlan): Promise<boolean> => {
    const movedByGroup = new Map<string, number>()
    const done = await tool.redrive.execute(round, {
      approval,
      watchMs,
      ratePerSecond,
      maxFailures: failuresLeft(),
      ...(stages === false ? { stages: [] } : {}),
      onProgress: ({ groupId, moved, chosen }) => {
        movedInAll += moved - (movedByGroup.get(groupId) ?? 0)
        movedByGroup.set(groupId, moved)
        if (terminal.isInteractive) terminal.err(`${groupId}  ${String(moved)} of ${String(chosen)}`)
      },
    })
    for (const group of done.groups) groups.set(group.groupId, addReport(groups.get(group.groupId), group))
    return failuresLeft() >= 0 && done.groups.every(({ chosen, moved }) => chosen === moved)
  }
  const rounds = { redrive: tool.redrive, terminal, upTo, ratePerSecond, stopReason }
  const last = await inRounds(plan, rounds, carryOut).catch((error: unknown) => {
    tellInterrupted(error, terminal, movedInAll, 'moved')
  })
  if (last === undefined) return false
  const report = { redriveId: plan.redriveId, groups: [...groups.values()] }
  terminal.out(json ? toJson(report) : reportTable(report.groups, terminal))
  const hasRelatives = await tellRelatives(plan, tool, relativesBefore)
  return tellResult(report, last, terminal, howToRepeat) && hasRelatives
}

/** Compares the parents and child jobs that were redriven with those of the plan. Returns whether none is missing. */
async function tellRelatives(
  { redriveId, revivedRelatives: planned = 0 }: RedrivePlan,
  tool: OpenTool,
  before: number,
): Promise<boolean> {
  const moved = planned === 0 ? 0 : ((await tool.progressOf(redriveId))?.relatives ?? 0) - before
  if (moved >= planned) return true
  tool.terminal.err(
    `Only ${String(moved)} of the ${String(planned)} planned parents and child jobs were redriven. The others have moved on, or belong to a dead letter that has stayed: litebus dead-letters groups lists what is left`,
  )
  return false
}

/** Checks the id of `--resume`. Returns the redrive to continue, if any, and how many dead letters it has moved. */
async function resumption({
  options,
  progressOf,
  terminal,
}: OpenTool): Promise<{ resume?: string; movedBefore: number }> {
  const { resume: id } = options
  if (id === undefined) return { movedBefore: 0 }
  const progress = await progressOf(id)
  if (progress === undefined) {
    throw new UsageError(
      `expected --resume with the id of a redrive that has begun, found ${plain(id)}: leave it out for a new one`,
    )
  }
  if (!progress.isPurge) return { resume: id, movedBefore: progress.moved }
  terminal.err(`Warning: ${plain(id)} is the id of a purge: this is a new redrive with its own id`)
  return { movedBefore: 0 }
}

/** Prints an error that followed a change. Rethrows any other, whose exit code may say that nothing was changed. */
function tellInterrupted(error: unknown, terminal: Terminal, count: number, verb: 'moved' | 'deleted'): void {
  if (count === 0) throw error
  terminal.err(masked(plain(error instanceof Error ? error.message : String(error))))
  terminal.err(`Before this error, at least ${String(count)} dead letters were ${verb}`)
}

/** Prints what is left to do after a redrive. Returns whether nothing is. */
function tellResult(
  report: RedriveReport,
  plan: RedrivePlan,
  terminal: Terminal,
  howToRepeat: string,
): boolean {
  for (const { groupId, stoppedBecause } of report.groups) {
    if (stoppedBecause !== undefined) terminal.err(`${groupId} stopped: ${plain(stoppedBecause)}`)
  }
  const advanced = report.groups.reduce((sum, one) => sum + (one.advanced ?? 0), 0)
  if (advanced > 0)
    terminal.err(`Workflows that have made progress, but have not ended yet: ${String(advanced)}`)
  const unknown = sumOf(report.groups.map(unknownOutcomes))
  if (unknown > 0)
    terminal.err(
      `The outcome of ${String(unknown)} moved messages is unknown: check that their service handles them`,
    )
  const isCovered = coversAll(plan, terminal)
  if (report.groups.some(({ failedAgain }) => failedAgain > 0)) {
    // A resumed redrive skips the messages that were dead-lettered again during it.
    terminal.err(
      'For the remaining dead letters, start a new redrive; --error selects one error text, and --max-failures tolerates failures',
    )
    return false
  }
  const isDone = report.groups.every(({ chosen, moved }) => chosen === moved)
  if (!isDone) terminal.err(`To continue later, ${howToRepeat} with --resume ${report.redriveId}`)
  return isCovered && isDone
}

/** Deletes dead letters. Returns whether all selected ones were deleted. */
export async function purge(command: LetterCommand): Promise<boolean> {
  const { terminal, json, options } = command
  await using tool = await openTool(command, options.dryRun !== true)
  const plan = await tool.redrive.plan({ ...(await resolveFilter(tool)), forPurge: true })
  return await ifApproved(plan, tool, 0, async (approval) => {
    let [planned, purged] = [0, 0]
    const last = await inRounds(plan, { ...tool, upTo: options.upTo }, async (round) => {
      const earlier = purged
      const onProgress = (count: number): void => {
        purged = earlier + count
        if (terminal.isInteractive) terminal.err(`${String(purged)} of ${String(planned)}`)
      }
      planned += round.count
      return (await tool.redrive.purge(round, { approval, onProgress })) === round.count
    }).catch((error: unknown) => {
      tellInterrupted(error, terminal, purged, 'deleted')
    })
    if (last === undefined) return false
    terminal.out(json ? toJson({ purged }) : `${countedFor('redrive', purged)} deleted.`)
    return coversAll(last, terminal) && purged === planned
  })
}
