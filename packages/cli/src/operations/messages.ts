import type { MessageDetails, MessageSummary } from '@litebus/operations'
import { json as toJson, plain, table, type Column, type Terminal } from '../terminal.ts'
import { UsageError } from '../usage-error.ts'
import { printPage, timeOf, type Invocation } from './invocation.ts'

const stateNames: Readonly<Record<MessageSummary['state'], string>> = {
  awaiting: 'waiting',
  leased: 'running',
  retryScheduled: 'retrying',
  succeeded: 'succeeded',
  parked: 'dead letter',
}

const placeOf = ({ axis, group }: MessageSummary): string =>
  axis === 'inbox' && group !== 'default' ? `inbox/${group}` : axis
const lastErrorOf = ({ failures }: MessageSummary): string =>
  failures.at(-1)?.text ?? failures.at(-1)?.code ?? ''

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
    hint: 'Why a message waits: litebus show ID',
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
    hint: 'After fixing the cause: litebus dead-letters redrive --key KEY --reason TEXT',
  })
}

/** Prints a message. A sender's id selects its row in each handler group; the row with that id comes first. */
export async function show({ operations, terminal, json, argument = '' }: Invocation): Promise<void> {
  const { items, next } = await operations.find(argument, { by: ['id', 'sourceId'] })
  const found: MessageDetails[] = []
  const rankOf = ({ id }: MessageSummary): number => (id === argument.trim().toLowerCase() ? 0 : 1)
  for (const { axis, id } of items.toSorted((one, other) => rankOf(one) - rankOf(other))) {
    const details = await operations.message(axis, id)
    if (details !== undefined) found.push(details)
  }
  if (found.length === 0)
    throw new UsageError(
      `expected a message with the id ${argument}, found none: to search by key, use litebus find`,
    )
  terminal.out(
    json
      ? toJson({ items: found, hasMore: next !== undefined })
      : found.map((details) => describe(details, terminal)).join('\n\n'),
  )
  if (next !== undefined) terminal.err('More messages have this id: list them with litebus find')
}

function describe(
  { message, reason, causedBy, caused, redrives }: MessageDetails,
  terminal: Terminal,
): string {
  const fields = {
    id: message.id,
    place: placeOf(message),
    contract: `${message.contractName} version ${String(message.contractVersion)}`,
    state: stateNames[message.state],
    why: reason?.text,
    'waits for': reason?.waitsFor?.id,
    'ordering key': message.orderingKey,
    tenant: message.tenantId,
    "sender's id": message.sourceId,
    'correlation id': message.correlationId,
    'idempotency key': message.idempotencyKey,
    'caused by': causedBy === undefined ? message.causationId : `${causedBy.id} (${causedBy.contractName})`,
    payload: message.bytes === undefined ? 'deleted by retention' : `${String(message.bytes)} bytes`,
  }
  const events = [
    { at: message.createdAt, text: 'stored' },
    ...message.failures.map(({ at, attempt, code, text }) => ({
      at,
      text: `attempt ${String(attempt)} failed with ${code}${text === undefined ? '' : `: ${text}`}`,
    })),
    ...redrives
      .filter(({ step }) => step === 'intended')
      .map(({ at, approver, reason: why }) => ({ at, text: `redrive by ${approver}: ${why}` })),
  ].sort((a, b) => a.at.getTime() - b.at.getTime())
  if (message.endedAt !== undefined) events.push({ at: message.endedAt, text: stateNames[message.state] })
  const heading =
    caused.next === undefined
      ? 'It caused:'
      : `The last ${String(caused.items.length)} messages that it caused:`
  return [
    ...Object.entries(fields).flatMap(([name, value]) =>
      value === undefined ? [] : `${name.padEnd(17)}${plain(value)}`,
    ),
    '',
    ...events.map(({ at, text }) => `${timeOf(at)}  ${plain(text)}`),
    ...(caused.items.length === 0 ? [] : ['', heading, table(caused.items, messageColumns, terminal)]),
  ].join('\n')
}
