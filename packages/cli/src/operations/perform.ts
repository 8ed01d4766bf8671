import type { Action, ActionPlan } from '@litebus/operations'
import type { Command } from 'commander'
import { countedFor, describeEffects, unchanged, describePlan } from '@litebus/operations/internal'
import { tellDatabase } from '../catalog.ts'
import { confirmCount, approvalOf } from '../confirmation.ts'
import { atLeast, several } from '../option-parsers.ts'
import { json as toJson, plain } from '../terminal.ts'
import { UsageError } from '../usage-error.ts'
import type { Invocation } from './invocation.ts'
import { tellUnmatched } from '../unmatched-ids.ts'
import { describeRefusal, inSentences, said } from '../words.ts'

/** The options of every action. */
export interface ActionOptions {
  readonly dryRun?: boolean
  readonly approver?: string
  readonly reason?: string
  readonly confirm?: number
  readonly upTo?: number
  readonly again?: boolean | undefined
}

/** Adds the options of a change that needs a reason and a confirmed count. */
export function confirmed(command: Command): Command {
  return command
    .option('--dry-run', 'show what would happen and change nothing')
    .option('--approver <name>', 'who approves it, $USER by default')
    .option('--reason <text>', 'the reason, for the audit log')
    .addOption(atLeast(0, '--confirm <count>', 'confirm the count without a prompt, for scripts'))
}

/** Adds the option of a change that the application's role may not make. */
export function guarded(command: Command): Command {
  return command.addOption(
    several('--application <user>', 'user of the application; may not do this (LITEBUS_APPLICATION_USERS)'),
  )
}

/** What an action has come to. `isComplete` is false if `--up-to` has left messages out, or an id has selected nothing. */
interface Outcome {
  readonly plan: ActionPlan
  readonly count: number
  readonly isComplete: boolean
  readonly hasAllIds: boolean
}

/** Plans, confirms, performs and reports an action. `refine` can check the plan, and narrow the action by it. */
export async function perform(
  invocation: Invocation<ActionOptions>,
  action: Action,
  refine: (plan: ActionPlan) => Action = () => action,
): Promise<Outcome> {
  const { operations, terminal, json, options } = invocation
  const name = 'fromStep' in action ? 'rerunFromStep' : action.action
  const plan = await operations.preview(action)
  const refined = refine(plan)
  const { bounds, refusal } = plan
  const { upTo: limit = plan.count, dryRun = false } = options
  const count = Math.min(limit, plan.count)
  await tellPlan(invocation, plan)
  const hasAllIds = tellUnmatched(plan.unmatchedIds, terminal)
  if (refusal !== undefined && !dryRun) throw new UsageError(unchanged(said(refusal)))
  const intent = describePlan(name, { ...plan, count })
  if (count < plan.count) terminal.err(`--up-to leaves out ${countedFor(name, plan.count - count)}`)
  if (dryRun || (count === 0 && name !== 'unsubscribe')) {
    // An earlier run of this command may have done the work, without reaching a synchronous standby.
    if (!dryRun) await invocation.storage.operations.awaitStandby?.()
    terminal.out(json ? toJson(inSentences({ ...plan, count })) : intent)
    return { plan, count, isComplete: hasAllIds, hasAllIds }
  }
  terminal.err(intent)
  const approval = approvalOf(invocation)
  await confirmCount(invocation, limit, options.upTo === undefined ? 'confirm' : 'confirm up to that many')
  const result = await operations.act(refined, {
    ...bounds,
    ...approval,
    limit,
    // The relatives of a part of the plan are unknown.
    relatives: count < plan.count ? undefined : bounds.relatives,
  })
  const missed = Math.max(0, count - result.count)
  // With `--up-to`, the limit may be above the plan, so this command compares the selected messages itself.
  const unfinished = result.unfinished?.filter(({ code }) => code !== 'movedOn' || missed > 0) ?? []
  terminal.out(
    json
      ? toJson(inSentences({ ...result, missed, unfinished }))
      : describeEffects(name, result.effects, { isPlan: false }).join(' '),
  )
  if (missed > 0)
    terminal.err(`${countedFor(name, missed)} no longer matched. ${adviceOnMissed(action.action, options)}`)
  for (const note of unfinished) if (note.code !== 'movedOn') terminal.err(plain(said(note)))
  return { plan, count: result.count, isComplete: hasAllIds && count === plan.count, hasAllIds }
}

/** Prints the database of a plan, and its notes. A refusal is printed only for a dry run, since it is otherwise the error. */
export async function tellPlan(
  { settings, terminal, json, options }: Invocation<ActionOptions>,
  { notes, omitted, refusal }: ActionPlan,
): Promise<void> {
  if (!json) await tellDatabase(settings, terminal)
  for (const note of [...notes, ...omitted]) terminal.err(plain(said(note)))
  if (refusal !== undefined && options.dryRun === true) terminal.err(plain(describeRefusal(refusal)))
}

/** What to do about the selected messages that have moved on between the plan and the change. */
function adviceOnMissed(name: Action['action'], { again = false }: ActionOptions): string {
  // These two could reach a message for a second time.
  return again || name === 'signal'
    ? 'Repeat the command only for those that it has missed; litebus audit --ids lists the others.'
    : 'Repeat the command for those that have moved on meanwhile.'
}
