import type { PageRequest, ServiceOperations } from '@litebus/operations'
import { commandLine } from '../command-line.ts'
import { ageOf } from '../terminal.ts'
import { printPage, timeOf, type Invocation } from './invocation.ts'
import { limitColumns } from './limits.ts'
import { explainedColumns, stateNames } from './message-columns.ts'
import { adviceOn } from './remedies.ts'
import { axisOf, selectionOf, type SelectionOptions } from './selection.ts'

type Field = Parameters<ServiceOperations['counts']>[0]

const noMatch =
  'No message matches. Dead letters and succeeded messages need --state, and the outbox needs --outbox.'

/** Prints the selected messages with their reasons, or counts them. */
export async function messages(
  invocation: Invocation<SelectionOptions & PageRequest & { readonly countBy?: Field }>,
): Promise<void> {
  const { operations, options } = invocation
  const { countBy, limit, after } = options
  if (countBy !== undefined) return counts(invocation, countBy)
  const page = await operations.messages({ ...selectionOf(options), limit, after })
  printPage(invocation, page, {
    columns: [
      { title: 'id', value: ({ message }) => message.id },
      { title: 'stored', value: ({ message }) => timeOf(message.createdAt) },
      { title: 'key', value: ({ message }) => message.orderingKey ?? '-' },
      ...explainedColumns,
    ],
    ifEmpty: noMatch,
    hint: await adviceOn(invocation, page.items),
  })
}

async function counts(invocation: Invocation<SelectionOptions>, by: Field): Promise<void> {
  const items = await invocation.operations.counts(by, selectionOf(invocation.options))
  const labels = new Map(by === 'state' ? Object.entries(stateNames) : [['', "''"]])
  printPage(
    invocation,
    { items },
    {
      columns: [
        { title: by, value: ({ name }) => labels.get(name) ?? name },
        { title: 'messages', value: ({ count }) => count },
      ],
      ifEmpty: noMatch,
      hint: `${items.length < 100 ? '' : 'These are the 100 largest counts. '}To list one, replace --count-by with --${by}.`,
    },
  )
}

/** Prints the ordering keys in which messages wait for another. */
export async function heldKeys(invocation: Invocation): Promise<void> {
  const page = await invocation.operations.heldKeys(invocation.options)
  printPage(invocation, page, {
    columns: [
      { title: 'key', value: ({ message }) => message.orderingKey ?? '' },
      { title: 'waiting', value: ({ waiting }) => waiting },
      { title: 'held by', value: ({ message }) => message.id },
      ...explainedColumns,
    ],
    ifEmpty:
      (page.next ?? invocation.options.after) === undefined
        ? 'No ordering key is held.'
        : 'No key on this page is held.',
    hint: await adviceOn(invocation, page.items),
  })
}

/** Prints the load and limits of each group. */
export async function groups(invocation: Invocation<SelectionOptions>): Promise<void> {
  const { operations, options, scope } = invocation
  const items = await operations.groups(axisOf(options))
  const [largest] = items
    .flatMap(({ group, tenants }) => tenants.map(({ name, count }) => ({ group, name, count })))
    .sort((one, other) => other.count - one.count)
  const flags = { outbox: options.outbox, group: largest?.group, tenant: largest?.name, ...scope }
  printPage(
    invocation,
    { items },
    {
      columns: [
        { title: 'group', value: ({ group }) => group },
        { title: 'instances', value: ({ instances }) => instances },
        { title: 'waiting', value: ({ awaiting }) => awaiting },
        { title: 'running', value: ({ leased }) => leased },
        { title: 'retrying', value: ({ retryScheduled }) => retryScheduled },
        { title: 'oldest', value: ({ oldestAgeMs }) => (oldestAgeMs === 0 ? '-' : ageOf(oldestAgeMs)) },
        { title: 'per minute', value: ({ perMinute }) => Math.round(perMinute * 10) / 10 },
        ...limitColumns,
        {
          title: 'waits for',
          value: ({ pause, waitsFor = '-' }) => (pause === undefined ? waitsFor : 'resume'),
        },
        {
          title: 'largest tenants',
          value: ({ tenants }) =>
            tenants.map(({ name, count }) => `${name || "''"} ${String(count)}`).join(', ') || '-',
        },
        {
          title: 'no handler for',
          value: ({ subscriptions }) =>
            subscriptions.flatMap(({ contract, isHandled }) => (isHandled ? [] : contract)).join(', '),
        },
      ],
      ifEmpty: `The ${axisOf(options)} has no groups.`,
      hint: largest === undefined ? '' : `The largest backlog: ${commandLine('messages', undefined, flags)}`,
    },
  )
}
