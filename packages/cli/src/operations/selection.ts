import type { Axis } from '@litebus/core/adapter'
import type { MessageSelection, MessageSummary } from '@litebus/operations'
import { InvalidArgumentError, type Command } from 'commander'
import { stateNames } from './message-columns.ts'

/** The options that select messages. */
export interface SelectionOptions {
  readonly outbox?: boolean
  readonly state?: MessageSummary['state']
  readonly group?: string
  readonly contract?: string
  readonly tenant?: string
  readonly key?: string
}

const states = 'waiting, running, retrying, succeeded or dead-letter'

/** Accepts the names that tables print, and those in JSON. */
function parseState(text: string): string {
  const state = Object.entries(stateNames).find((names) => names.includes(text.replace('-', ' ')))?.[0]
  if (state === undefined) throw new InvalidArgumentError(`expected ${states}.`)
  return state
}

/** Adds `--outbox`. */
export function inStore(command: Command): Command {
  return command.option('--outbox', 'use the outbox instead of the inbox')
}

/** Adds the options that select messages. */
export function selecting(command: Command): Command {
  return inStore(command)
    .option('--state <state>', states, parseState)
    .option('--group <name>', 'only this handler group; "default" for handlers without one')
    .option('--contract <name>', 'only this contract')
    .option('--tenant <id>', "only this tenant; '' for messages without one")
    .option('--key <key>', 'only this ordering key')
}

/** The selected store. */
export function axisOf({ outbox }: SelectionOptions): Axis {
  return outbox === true ? 'outbox' : 'inbox'
}

/** The selected messages. */
export function selectionOf(options: SelectionOptions): MessageSelection {
  const { state, group, contract, tenant, key: orderingKey } = options
  return { axis: axisOf(options), state, group, contract, tenant, orderingKey }
}
