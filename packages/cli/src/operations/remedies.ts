/*
 * Chooses the commands that the CLI suggests for a message, among the actions that apply to it. An operator may paste any of them without reading, so each does one of these:
 *
 * - It only reads.
 * - It continues work that is still wanted, under the same ids: the redrive of a failure, or the end of a backoff.
 * - It has `--dry-run`, and so prints the plan of a change that needs a decision.
 * - It has a placeholder such as `STEP`, and changes nothing until the operator has replaced that.
 */
import { sqlRequests } from '@litebus/core/internal'
import type { ExplainedMessage, MessageDetails } from '@litebus/operations'
import { repairOf } from '@litebus/processing/internal'
import { commandLine, planLine, type Flags } from '../command-line.ts'
import { plain } from '../terminal.ts'
import type { Service } from './invocation.ts'
import { kindOf } from './message-columns.ts'
import { stepPlaceholder } from './step-reruns.ts'

type Subject = ExplainedMessage & Pick<MessageDetails, 'rerunFrom' | 'timedOutWait' | 'steps'>

/** The commands that apply to a message, as alternatives. */
export async function commandsFor(service: Service, item: Subject): Promise<readonly string[]> {
  const { message, reason } = item
  if (reason === undefined) return []
  const { scope } = service
  const { id, axis, group, contractName, step } = reason.waitsFor ?? message
  const outbox = axis === 'outbox'
  const command = (name: string, argument?: string, flags?: Flags): string =>
    commandLine(name, argument, { ...flags, ...scope })
  const plan = (name: string, argument?: string, flags?: Flags): string =>
    planLine(name, argument, { outbox, ...flags }, scope)
  if (reason.hold === 'backlog') return [command('groups'), command('workers')]
  if (reason.hold === 'openSender') return [command('workers')]
  if (reason.hold === 'noSteps') return [command('workers'), plan('cancel', id)]
  // Only a deployment helps. A rerun would run a renamed step under a new id, which is what the hold prevents.
  if (reason.hold === 'changedWorkflow') return [command('workers')]
  switch (kindOf(reason)) {
    case 'deadLettered':
    case 'blocked': {
      // Only its details tell whether a blocking dead letter was cancelled or compensated.
      const letter = reason.waitsFor === undefined ? item : await service.operations.message(axis, id)
      return [
        ...(letter === undefined ? [] : repairsOf(letter, scope)),
        plan(letter?.allowedActions.includes('skip') === true ? 'skip' : 'purge', id),
        command('payload', id, { outbox }),
      ]
    }
    case 'setAside':
      return [...repairsOf(item, scope), plan('purge', id)]
    case 'behind':
      return [command('show', id)]
    case 'paused':
      // A resume has no plan. `doctor` says what it would start, and how to end each pause.
      return [command('doctor')]
    case 'noWorker':
      return [command('workers'), plan('cancel', undefined, { group, all: true })]
    case 'noHandler':
      if (group === sqlRequests.group) return [plan('cancel', id)]
      if (reason.handlesOtherVersion === true) return [command('versions', contractName), plan('cancel', id)]
      return [plan('unsubscribe', contractName, { group }), plan('cancel', id)]
    case 'retry':
    case 'delayed': {
      const isBackoff =
        reason.code === 'retry' || step?.activity === 'retry' || step?.activity === 'postponed'
      const runNow = isBackoff ? command('run-now', id, { outbox, reason: 'TEXT' }) : plan('run-now', id)
      return [
        ...newSignalFor(item, scope),
        ...(item.allowedActions.includes('runNow') ? [runNow] : []),
        plan('cancel', id),
      ]
    }
    case 'running':
      return [plan('cancel', id)]
    case 'limited':
    case 'tenantLimited':
      return [
        command('groups', undefined, { outbox }),
        command('messages', undefined, { outbox, state: 'running', group }),
      ]
    case 'saga':
      return [command('messages', undefined, { group }), command('workers')]
    case 'noKey': {
      const key = { 'encryption-key': reason.encryptionKey ?? 'KEY' }
      return [
        command('encryption-keys'),
        command('messages', undefined, { outbox, ...key }),
        plan('cancel', undefined, { ...key, all: true }),
        planLine('erase', undefined, { ...key, 'cancel-unfinished': true }, scope),
      ]
    }
    case 'noBroker':
    case 'unclaimed':
      return [command('workers')]
    case 'queued':
      return []
  }
}

/** Whether a redrive applies to a dead letter, and would not do work that somebody has withdrawn. */
export function offersRedrive({ message, allowedActions }: Subject): boolean {
  return allowedActions.includes('redrive') && repairOf(message) !== 'none'
}

/** The commands that make a dead letter run again. */
function repairsOf(letter: Subject, scope: Flags): string[] {
  const { message, reason, rerunFrom, timedOutWait } = letter
  const repair = repairOf(message, rerunFrom)
  // A command that is pasted without reading must not undo a cancellation.
  if (repair === 'none') return []
  // Its key or its saga has gone on without a dead letter that is set aside.
  const redrive =
    reason?.detail === 'setAside'
      ? planLine('dead-letters redrive', undefined, { message: message.id }, scope)
      : commandLine('dead-letters redrive', undefined, { message: message.id, reason: 'TEXT', ...scope })
  return [
    ...newSignalFor(letter, scope),
    ...(offersRedrive(letter) ? [redrive] : []),
    ...((repair === 'chooseStep' || timedOutWait !== undefined) &&
    letter.allowedActions.includes('rerunFromStep')
      ? [commandLine('rerun', message.id, { 'from-step': stepPlaceholder, reason: 'TEXT', ...scope })]
      : []),
  ]
}

/** A `receive` keeps a signal that does not fit, so each further attempt fails again. */
function newSignalFor({ message: { id, failures, step }, steps = [] }: Subject, scope: Flags): string[] {
  const hasUnfitSignal =
    failures.at(-1)?.code === 'PAYLOAD_INVALID' &&
    steps.some(({ name, kind, state }) => name === step?.name && kind === 'sleep' && state === 'finished')
  return hasUnfitSignal
    ? [planLine('rerun', id, { 'from-step': step?.name, renew: step?.name, 'send-nothing': true }, scope)]
    : []
}

/** Explains each kind of reason in a list by one message, a stalled one if possible, with its remedy and commands. */
export async function adviceOn(service: Service, items: readonly ExplainedMessage[]): Promise<string> {
  const lines: string[] = []
  const listed = new Set(items.map(({ message }) => message.id))
  const heads = items.filter(({ reason }) => !listed.has(reason?.waitsFor?.id ?? ''))
  for (const alike of Map.groupBy(
    heads,
    ({ message, reason }) =>
      reason && `${reason.hold ?? kindOf(reason)} ${message.state === 'parked' ? repairOf(message) : ''}`,
  ).values()) {
    const first = alike.find(({ reason }) => reason?.remedy !== undefined) ?? alike[0]
    // Only its steps tell whether a redrive would help, but a role that may list messages need not be allowed to read them.
    const item =
      first?.message.axis === 'inbox' && first.message.state === 'parked'
        ? await service.operations.message('inbox', first.message.id).catch(() => first)
        : first
    if (item?.reason === undefined) continue
    const { text, remedy = '' } = item.reason
    const commands = await commandsFor(service, item)
    if (commands.length > 0)
      lines.push(
        '',
        plain(`${item.message.id}: ${text} ${remedy}`).trimEnd(),
        ...commands.map((line) => `  ${line}`),
      )
  }
  return lines.join('\n')
}
