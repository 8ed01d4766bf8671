/* The options that select messages, timers, instances and entries. Each has one name and meaning in all commands. */
import { InvalidArgumentError, Option, type Command } from 'commander'
import type { Axis } from '@litebus/core/adapter'
import { definedOptions } from '@litebus/core/internal'
import type { MessageSelection, State, Why } from '@litebus/operations'
import {
  dashed,
  entriesOf,
  messageOutcomes,
  parametersOf,
  stateNames,
  textFields,
  waitReasons,
} from '@litebus/operations/internal'
import type { Flags } from '../command-line.ts'
import { several, trimmedIds } from '../option-parsers.ts'
import type { Terminal } from '../terminal.ts'
import { periodOf } from '../times.ts'
import { UsageError } from '../usage-error.ts'

/** Their values. */
export interface SelectionOptions extends Pick<
  MessageSelection,
  'payload' | 'outcome' | Exclude<keyof typeof textFields, 'orderingKey'>
> {
  readonly outbox?: boolean
  readonly why?: Why | 'stepRetry' | undefined
  readonly state?: State
  readonly message?: readonly string[]
  readonly handlerGroup?: string
  readonly key?: string
  readonly from?: string
  readonly before?: string
  readonly handledFrom?: string
  readonly handledBefore?: string
}

const states = 'waiting, running, retrying, succeeded, dead-letter or cancelled'
const whys = [...waitReasons, 'stepRetry'] as const
const outcomes = messageOutcomes.map(dashed).join(', ')
const reasons = whys.map(dashed).join(', ')

/** Accepts the names that tables print, and those in JSON. */
function parseState(text: string): string {
  const state = Object.entries(stateNames).find((names) => names.includes(text.replace('-', ' ')))?.[0]
  if (state === undefined) throw new InvalidArgumentError(`expected ${states}.`)
  return state
}

/** Accepts one of some names, as options or as JSON spell them. */
function oneOf<Name extends string>(names: readonly Name[]): (text: string) => Name {
  return (text) => {
    const name = names.find((one) => dashed(one) === dashed(text))
    if (name === undefined) throw new InvalidArgumentError(`expected one of ${names.map(dashed).join(', ')}.`)
    return name
  }
}

function parsePayload(text: string): MessageSelection['payload'] {
  const at = text.indexOf('=')
  if (at < 0) throw new InvalidArgumentError('expected FIELD=VALUE, such as order.id=4711.')
  return { field: text.slice(0, at), equals: text.slice(at + 1) }
}

type Name =
  | Exclude<keyof SelectionOptions, 'handlerGroup' | 'from' | 'before' | 'handledFrom' | 'handledBefore'>
  | 'time'
  | 'handled'

const definitions: Readonly<Record<Name, () => Option | Option[]>> = {
  outbox: () => new Option('--outbox', 'use the outbox instead of the inbox'),
  state: () => new Option('--state <state>', states).argParser(parseState),
  outcome: () =>
    new Option('--outcome <outcome>', `only what has ended in this way: ${outcomes}`).argParser(
      oneOf(messageOutcomes),
    ),
  message: () => several('--message <id>', 'only these message ids'),
  key: () => new Option('--key <key>', 'only this ordering key, or key of a timer or saga'),
  tenant: () => new Option('--tenant <id>', "only this tenant; '' for none"),
  contract: () => new Option('--contract <name>', 'only this contract'),
  group: () => [
    new Option('--handler-group <name>', 'only this handler group; "default" for handlers without one'),
    new Option('--group <name>', 'the same').conflicts('handlerGroup'),
  ],
  time: () => [
    new Option('--from <time>', 'only since this time, or age such as 1h'),
    new Option('--before <time>', 'only before this time, or age such as 7d'),
  ],
  handled: () => [
    new Option('--handled-from <time>', 'only what has succeeded since this time or age'),
    new Option('--handled-before <time>', 'only what has succeeded before this time or age'),
  ],
  payload: () =>
    new Option('--payload <field=value>', 'only if this field of the payload has this value').argParser(
      parsePayload,
    ),
  correlationId: () => new Option('--correlation-id <id>', 'only this correlation id'),
  causationId: () => new Option('--causation-id <id>', 'only what this message has caused'),
  sourceId: () => new Option('--source-id <id>', "only the copies of the message with this sender's id"),
  idempotencyKey: () => new Option('--idempotency-key <key>', 'only this idempotency key'),
  cause: () =>
    new Option('--cause <id>', 'only the dead letters of this cause, by its id in "dead-letters groups"'),
  error: () => new Option('--error <text>', 'only if the last failure has this code, or contains this text'),
  why: () => new Option('--why <reason>', `only this reason for waiting: ${reasons}`).argParser(oneOf(whys)),
  step: () => new Option('--step <name>', 'only workflows with this current step'),
  encryptionKey: () => new Option('--encryption-key <id>', 'only what needs this encryption key'),
}

/** Adds the named options, or else all. */
export function selecting(command: Command, ...names: readonly Name[]): Command {
  const chosen = names.length === 0 ? Object.values(definitions) : names.map((name) => definitions[name])
  for (const option of chosen.flatMap((define) => define())) command.addOption(option)
  return command
}

/** Adds all options of `messages` that apply to the inbox. */
export function selectingInInbox(command: Command): Command {
  return selecting(command, ...(Object.keys(definitions) as Name[]).filter((name) => name !== 'outbox'))
}

/** The selected store. */
export function axisOf({ outbox }: SelectionOptions): Axis {
  return outbox === true ? 'outbox' : 'inbox'
}

/** The selected handler group. */
export function groupOf({ group, handlerGroup = group }: SelectionOptions): string | undefined {
  return handlerGroup
}

/** The key of a timer or saga, given as the argument or as `--key`. */
export function keyOf(
  argument: string | undefined,
  { key = argument }: { readonly key?: string | undefined },
): string | undefined {
  if (key === (argument ?? key)) return key
  throw new UsageError('expected one key, found another in --key: leave one out')
}

/** The criteria that were given, with `args` as further ids. Prints how their times were read. */
export function criteriaOf(
  options: SelectionOptions,
  terminal: Terminal,
  args: readonly string[] = [],
): MessageSelection {
  const { state, message = [], key: orderingKey, why, outcome, payload } = options
  const ids = trimmedIds([...args, ...message])
  const handled = periodOf(
    { from: options.handledFrom, before: options.handledBefore },
    terminal,
    '--handled-',
  )
  return definedOptions<MessageSelection>({
    ...Object.fromEntries(entriesOf(textFields).map(([name]) => [name, { ...options, orderingKey }[name]])),
    ...{ state, outcome, payload, group: groupOf(options) },
    ...(why === 'stepRetry' ? { activity: 'retry' } : { why }),
    ...periodOf(options, terminal),
    ...{ handledFrom: handled.from, handledBefore: handled.before },
    ids: ids.length === 0 ? undefined : ids,
  })
}

/** The options that make a selection, for a suggested command. */
export function flagsOf(selection: {
  readonly [Name in keyof MessageSelection]: MessageSelection[Name] | undefined
}): Flags {
  const { axis, state, ids, outcome, why } = selection
  const { group, ...parameters } = parametersOf(selection, (time) => time.toISOString())
  return {
    outbox: axis === 'outbox',
    state: typeof state === 'string' && stateNames[state].replace(' ', '-'),
    ...{ message: ids, ...parameters, 'handler-group': group },
    outcome: outcome && dashed(outcome),
    why: selection.activity === 'retry' ? 'step-retry' : why && dashed(why),
  }
}
