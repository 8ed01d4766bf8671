import type { Action, ActionApproval, ActionPlan, ActionResult } from '@litebus/operations'
import type { Command } from 'commander'
import { sessionOf } from '../catalog.ts'
import { confirmCount } from '../confirmation.ts'
import { tellDatabase } from '../dead-letters/plans.ts'
import { atLeast, several } from '../option-parsers.ts'
import { json as toJson, plain } from '../terminal.ts'
import { UsageError } from '../usage-error.ts'
import type { Invocation } from './invocation.ts'
import { actorOf } from './workers.ts'
import { tellUnmatched } from '../unmatched-ids.ts'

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

const effects: Readonly<Record<Action['action'] | 'stepRerun', readonly [noun: string, participle: string]>> =
  {
    runNow: ['message', 'made due'],
    rerun: ['message', 'queued again'],
    signal: ['signal', 'sent'],
    send: ['job', 'stored'],
    stepRerun: ['workflow', 'rerun from that step'],
    cancel: ['message', 'cancelled'],
    skip: ['dead letter', 'skipped'],
    purge: ['message', 'deleted'],
    correct: ['payload', 'replaced'],
    moveTimer: ['timer', 'moved'],
    cancelTimer: ['timer', 'deleted'],
    endSaga: ['instance', 'ended'],
    runSchedule: ['run', 'requested'],
    unsubscribe: ['message', 'set aside, and the subscription removed'],
  }

/** Counts, confirms, performs and reports an action. `isComplete` is false if `--up-to` has left messages out, or an id has selected nothing. */
export function perform(
  invocation: Invocation<ActionOptions>,
  action: Action,
): ReturnType<typeof performWith> {
  const { operations } = invocation
  return performWith(invocation, action.action, operations.preview(action), (approval) =>
    operations.act(action, approval),
  )
}

/** The same for any preview and its change. */
export async function performWith(
  invocation: Invocation<ActionOptions>,
  name: keyof typeof effects,
  preview: Promise<ActionPlan>,
  act: (approval: ActionApproval) => Promise<ActionResult>,
): Promise<{ readonly count: number; readonly isComplete: boolean; readonly hasAllIds: boolean }> {
  const { settings, terminal, json, options } = invocation
  const [noun, participle] = effects[name]
  const counted = (count: number): string => `${String(count)} ${noun}${count === 1 ? '' : 's'}`
  const also = ({ relatives, cleaningUp }: ActionResult): string =>
    (cleaningUp === undefined ? '' : ` Workflows among them that now clean up: ${String(cleaningUp)}.`) +
    (relatives === undefined ? '' : ` Child jobs that change too: ${String(relatives)}.`)
  const print = (result: ActionResult, text: string): void => {
    terminal.out(json ? toJson(result) : text)
  }
  const { countedAt, ...plan } = await preview
  const { confirm, upTo: limit = plan.count } = options
  const count = Math.min(limit, plan.count)
  const intent = `${counted(count)} would be ${participle}.${also(plan)}`
  if (!json) tellDatabase({ address: (await sessionOf(settings))?.address }, settings, terminal)
  const isEmpty = count === 0 && name !== 'unsubscribe'
  // The error of a refused change repeats its refusal.
  const isTold = (note: string): boolean =>
    options.dryRun !== true && plan.refusal !== undefined && note.includes(plan.refusal)
  for (const note of plan.notes) if (!isTold(note)) terminal.err(plain(note))
  const hasAllIds = tellUnmatched(plan.unmatchedIds, terminal)
  if (plan.refusal !== undefined && options.dryRun !== true)
    throw new UsageError(`${plan.refusal}. Nothing was changed`)
  if (count < plan.count) terminal.err(`--up-to leaves out ${counted(plan.count - count)}`)
  if (options.dryRun === true || isEmpty) {
    // An earlier run of this command may have done the work, without reaching a synchronous standby.
    if (options.dryRun !== true) await invocation.storage.operations.awaitStandby?.()
    print(
      { ...plan, count },
      plan.refusal === undefined ? intent : `${counted(count)} selected. Nothing would be changed.`,
    )
    return { count, isComplete: hasAllIds, hasAllIds }
  }
  terminal.err(intent)
  const { actor, reason } = approvalOf(invocation)
  await confirmCount(terminal, {
    count: limit,
    confirm,
    purpose: options.upTo === undefined ? 'confirm' : 'confirm up to that many',
  })
  const result = await act({ actor, reason, limit, storedBy: countedAt })
  print(result, `${counted(result.count)} ${participle}.${also(result)}`)
  if (result.count < count)
    terminal.err(`${counted(count - result.count)} no longer matched. ${adviceOnMissed(name, options)}`)
  return { count: result.count, isComplete: hasAllIds && count === plan.count, hasAllIds }
}

/** What to do about the selected messages that have moved on between the plan and the change. */
function adviceOnMissed(name: keyof typeof effects, { again = false }: ActionOptions): string {
  // These two could reach a message for a second time.
  return again || name === 'signal'
    ? 'Repeat the command only for those that it has missed; litebus audit --ids lists the others.'
    : 'Repeat the command for those that have moved on meanwhile.'
}

/** Who approves a change, and why. */
export function approvalOf(invocation: Pick<Invocation<ActionOptions>, 'options' | 'terminal'>): {
  actor: string
  reason: string
} {
  const { reason } = invocation.options
  if (reason === undefined)
    throw new UsageError('expected --reason, found none: it is written to the audit log')
  return { actor: actorOf(invocation), reason }
}
