import { sqlRequests } from '@litebus/core/adapter'
import type { ExplainedMessage, MessageDetails } from '@litebus/operations'
import { contractOfScope, stepWaitOf } from '@litebus/core/internal'
import { commandLine, type Flags } from '../command-line.ts'
import { plain } from '../terminal.ts'
import type { Service } from './invocation.ts'
import { kindOf } from './message-columns.ts'

/** The commands that apply to a message, as alternatives. */
export async function commandsFor(
  { storage, scope }: Service,
  { message, reason, rerunFrom, steps = [] }: ExplainedMessage & Pick<MessageDetails, 'rerunFrom' | 'steps'>,
): Promise<readonly string[]> {
  if (reason === undefined) return []
  const { id, axis, group, contractName, orderingKey, step } = reason.waitsFor ?? message
  const outbox = axis === 'outbox'
  const command = (name: string, argument?: string, flags?: Flags): string =>
    commandLine(name, argument, { ...flags, ...scope })
  const change = (name: string, argument?: string, flags?: Flags): string =>
    command(name, argument, { outbox, ...flags, reason: 'TEXT' })
  const isFinal = step?.activity === 'failedFinally'
  const fromStep = isFinal ? step.name : rerunFrom
  // A `receive` keeps a signal that does not fit, so each further attempt fails again.
  const hasUnfitSignal =
    id === message.id &&
    message.failures.at(-1)?.code === 'PAYLOAD_INVALID' &&
    steps.some(({ name, kind, state }) => name === step?.name && kind === 'sleep' && state === 'finished')
  const newSignal = hasUnfitSignal
    ? [command('rerun', id, { 'from-step': step?.name, 'new-signals': true, reason: 'TEXT' })]
    : []
  const repairs = [
    ...newSignal,
    ...(fromStep === undefined ? [] : [command('rerun', id, { 'from-step': fromStep, reason: 'TEXT' })]),
    ...(isFinal ? [] : [command('dead-letters redrive', undefined, { message: id, reason: 'TEXT' })]),
  ]
  switch (kindOf(reason)) {
    case 'deadLettered':
    case 'blocked':
      return [
        ...repairs,
        change(orderingKey === undefined ? 'purge' : 'skip', id),
        command('payload', id, { outbox }),
      ]
    case 'setAside':
      return [...repairs, change('purge', id)]
    case 'behind':
      return [command('show', id)]
    case 'paused':
      return ((await storage.control?.pauses()) ?? [])
        .filter(
          (pause) =>
            (pause.group ?? group) === group || contractOfScope(pause.group) === message.contractName,
        )
        .map((pause) => command('resume', pause.group))
    case 'noWorker':
      return [command('workers'), change('cancel', undefined, { group })]
    case 'noHandler':
      if (group === sqlRequests.group) return [change('cancel', id)]
      if (reason.handlesOtherVersion === true)
        return [command('versions', contractName), change('cancel', id)]
      return [change('unsubscribe', contractName, { group }), change('cancel', id)]
    case 'retry':
    case 'delayed':
      return [
        ...newSignal,
        ...(stepWaitOf(message) === undefined || step?.activity === 'retry' ? [change('run-now', id)] : []),
        change('cancel', id),
      ]
    case 'running':
      return [change('cancel', id)]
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
        change('cancel', undefined, key),
        command('erase', undefined, { ...key, 'cancel-unfinished': true, reason: 'TEXT' }),
      ]
    }
    case 'noBroker':
    case 'unclaimed':
      return [command('workers')]
    case 'queued':
      return []
  }
}

/** Explains each kind of reason in a list by one message, a stalled one if possible, with its remedy and commands. */
export async function adviceOn(service: Service, items: readonly ExplainedMessage[]): Promise<string> {
  const lines: string[] = []
  const listed = new Set(items.map(({ message }) => message.id))
  const heads = items.filter(({ reason }) => !listed.has(reason?.waitsFor?.id ?? ''))
  for (const alike of Map.groupBy(heads, ({ reason }) => reason && kindOf(reason)).values()) {
    let item = alike.find(({ reason }) => reason?.remedy !== undefined) ?? alike[0]
    // Only its steps tell whether a redrive would help.
    if (item?.message.step?.activity === 'failed')
      item = await service.operations.message('inbox', item.message.id)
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
