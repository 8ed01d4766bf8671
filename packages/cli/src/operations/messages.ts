import type { MessageDetails, MessageSummary } from '@litebus/operations'
import { json as toJson, plain, table, type Column, type Terminal } from '../terminal.ts'
import { UsageError } from '../usage-error.ts'
import { commandOf, purgeOf } from './audit.ts'
import { printPage, timeOf, type Invocation } from './invocation.ts'
import { lastErrorOf, placeOf, stateNames } from './message-columns.ts'
import { commandsFor } from './remedies.ts'

interface Shown extends MessageDetails {
  readonly commands: readonly string[]
  readonly headers: Readonly<Record<string, string>> | undefined
}

const messageColumns: readonly Column<MessageSummary>[] = [
  { title: 'id', value: ({ id }) => id },
  { title: 'stored', value: ({ createdAt }) => timeOf(createdAt) },
  { title: 'place', value: placeOf },
  { title: 'contract', value: ({ contractName }) => contractName },
  { title: 'state', value: ({ state }) => stateNames[state] },
  { title: 'last error', value: lastErrorOf },
]

/** Prints the messages that match a text. */
export async function find(invocation: Invocation): Promise<void> {
  const { operations, argument = '', options } = invocation
  printPage(invocation, await operations.find(argument, options), {
    columns: messageColumns,
    ifEmpty: `No message has exactly this id, sender's id, ordering key or correlation id. Payloads are not searched, and after retention only the id is. For pending timers: litebus timers`,
    hint: 'Why a message waits: litebus show ID. Its causes and effects in all services: litebus trace ID',
  })
}

/** Prints the blocked keys. */
export async function blockedKeys(invocation: Invocation): Promise<void> {
  printPage(invocation, await invocation.operations.blockedKeys(invocation.options), {
    columns: [
      { title: 'key', value: ({ blockedBy }) => blockedBy.orderingKey ?? '' },
      { title: 'tenant', value: ({ blockedBy }) => blockedBy.tenantId ?? '-' },
      { title: 'place', value: ({ blockedBy }) => placeOf(blockedBy) },
      { title: 'waiting', value: ({ waiting }) => waiting, isAlarm: true },
      { title: 'since', value: ({ blockedBy }) => timeOf(blockedBy.endedAt) },
      { title: 'blocked by', value: ({ blockedBy }) => blockedBy.id },
      { title: 'error', value: ({ blockedBy }) => lastErrorOf(blockedBy) },
    ],
    ifEmpty: 'No ordering key is blocked.',
    hint: 'After fixing the cause: litebus dead-letters redrive --key KEY --reason TEXT\nKeys that wait for any reason: litebus held-keys',
  })
}

/** Prints a message. A sender's id selects its row in each handler group; the row with that id comes first. */
export async function show(invocation: Invocation<{ readonly headers?: boolean }>): Promise<void> {
  const { operations, terminal, json, options, argument = '' } = invocation
  const wanted = argument.trim().toLowerCase()
  const { items, next } = await operations.find(argument, { by: ['id', 'sourceId'] })
  const found: Shown[] = []
  const rankOf = ({ id }: MessageSummary): number => (id === wanted ? 0 : 1)
  for (const { axis, id } of items.toSorted((one, other) => rankOf(one) - rankOf(other))) {
    const details = await operations.message(axis, id)
    if (details === undefined) continue
    const payload = options.headers === true ? await operations.payload(axis, id) : undefined
    found.push({ ...details, commands: await commandsFor(invocation, details), headers: payload?.headers })
  }
  if (found.length === 0) {
    const purge = await purgeOf(invocation, wanted)
    const advice =
      purge === undefined
        ? 'to search by key, use litebus find'
        : `${purge.actor} purged it at ${timeOf(purge.at)}: ${purge.reason}`
    throw new UsageError(`expected a message with the id ${argument}, found none: ${advice}`)
  }
  terminal.out(
    json
      ? toJson({ items: found, hasMore: next !== undefined })
      : found.map((details) => describe(details, terminal)).join('\n\n'),
  )
  if (next !== undefined) terminal.err('More messages have this id: list them with litebus find')
}

function describe(
  {
    message,
    job,
    reason,
    warning,
    causedBy,
    caused,
    redrives,
    actions = [],
    pastFailures = [],
    commands,
    headers = {},
  }: Shown,
  terminal: Terminal,
): string {
  const state = job?.isCancelled === true ? 'cancelled' : stateNames[message.state]
  const fields = {
    id: message.id,
    place: placeOf(message),
    contract: `${message.contractName} version ${String(message.contractVersion)}`,
    state,
    why: reason?.text,
    'waits for': reason?.waitsFor?.id,
    'ordering key': message.orderingKey,
    tenant: message.tenantId,
    priority: message.priority,
    "sender's id": message.sourceId,
    'correlation id': message.correlationId,
    'idempotency key': message.idempotencyKey,
    'caused by': causedBy === undefined ? message.causationId : `${causedBy.id} (${causedBy.contractName})`,
    payload: message.bytes === undefined ? 'deleted by retention' : `${String(message.bytes)} bytes`,
    remedy: reason?.remedy,
    warning,
  }
  // A redriven message keeps its failures until it succeeds, so both lists can have one.
  const failures = new Map(
    [...pastFailures, message]
      .flatMap((one) => one.failures)
      .map((failure) => [`${failure.at.toISOString()} ${String(failure.attempt)} ${failure.code}`, failure]),
  )
  const events = [
    { at: message.createdAt, text: 'stored' },
    ...actions.map(({ at, action, actor, reason: why }) => ({
      at,
      text: `${commandOf(action)} by ${actor}: ${why}`,
    })),
    ...[...failures.values()].map(({ at, attempt, code, text }) => ({
      at,
      text: `attempt ${String(attempt)} failed with ${code}${text === undefined ? '' : `: ${text}`}`,
    })),
    ...redrives
      .filter(({ step }) => step === 'intended')
      .map(({ at, approver, reason: why }) => ({ at, text: `redrive by ${approver}: ${why}` })),
    ...(message.endedAt === undefined ? [] : [{ at: message.endedAt, text: state }]),
  ].sort((a, b) => a.at.getTime() - b.at.getTime())
  const heading =
    caused.next === undefined
      ? 'It caused:'
      : `The last ${String(caused.items.length)} messages that it caused:`
  return [
    ...Object.entries(fields).flatMap(([name, value]) =>
      value === undefined ? [] : `${name.padEnd(17)}${plain(value)}`,
    ),
    ...Object.entries(headers).map(([name, value]) => plain(`${'header'.padEnd(17)}${name}: ${value}`)),
    '',
    ...events.map(({ at, text }) => `${timeOf(at)}  ${plain(text)}`),
    ...(caused.items.length === 0 ? [] : ['', heading, table(caused.items, messageColumns, terminal)]),
    ...(commands.length === 0 ? [] : ['', ['Commands that apply:', ...commands].join('\n  ')]),
  ].join('\n')
}
