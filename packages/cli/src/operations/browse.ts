import { pausedContractsOf } from '@litebus/core/internal'
import type {
  GroupOverview,
  KeyCriteria,
  MessageSelection,
  Operations,
  PageRequest,
  WorkCount,
} from '@litebus/operations'
import { hasOnlySteps, noteOnGaps, stateNames, sumOf } from '@litebus/operations/internal'
import { countCell } from '../count-cell.ts'
import { commandLine } from '../command-line.ts'
import { ageOf, plain } from '../terminal.ts'
import { fullPage, printPage, timeOf, type Invocation } from './invocation.ts'
import { limitColumns } from './limits.ts'
import { explainedColumns } from './message-columns.ts'
import { selectionOf, tellNearby } from './near-match.ts'
import { adviceOn } from './remedies.ts'
import { unknownHandlerName } from './steps.ts'
import { axisOf, criteriaOf, flagsOf, type SelectionOptions } from './selection.ts'
import { said } from '../words.ts'

type Field = Parameters<Operations['counts']>[0]

function noMatchFor({ state, outcome, step }: MessageSelection): string {
  if (state === 'succeeded' && step !== undefined)
    return 'No message matches. A workflow that has succeeded has no current step.'
  return `No message matches.${(state ?? outcome) === undefined ? ' Dead letters and succeeded messages need --state, and the outbox needs --outbox.' : ''}`
}

/** Prints the selected messages with their reasons, or counts them. */
export async function messages(
  invocation: Invocation<
    SelectionOptions & PageRequest & { readonly countBy?: Field; readonly ids?: boolean }
  >,
): Promise<void> {
  const { operations, options } = invocation
  const selection = await selectionOf(invocation)
  if (options.countBy !== undefined) return counts(invocation, options.countBy, selection)
  const page = await fullPage(options, (range) => operations.messages({ ...selection, ...range }))
  printPage(invocation, page, {
    columns: [
      { title: 'id', value: ({ message }) => message.id },
      { title: 'stored', value: ({ message }) => timeOf(message.createdAt) },
      { title: 'key', value: ({ message }) => message.orderingKey ?? '-' },
      ...explainedColumns,
      { title: 'stepId', value: ({ stepId = '' }) => stepId, isOptional: true },
    ],
    ifEmpty: page.next === undefined ? noMatchFor(selection) : 'No match so far.',
    ...(options.ids === true
      ? { idOf: ({ message }) => message.id }
      : { hint: await adviceOn(invocation, page.items) }),
  })
  if (page.items.some(({ assumesHandlerName }) => assumesHandlerName))
    invocation.terminal.err(unknownHandlerName)
  const { coverage, next } = page
  if (coverage !== undefined) {
    const extent = next === undefined ? 'to the end' : `as far as ${timeOf(coverage.reached)}`
    for (const line of [
      `Searched ${String(coverage.examined)} messages, ${extent}.`,
      ...noteOnGaps(coverage).map(said),
    ])
      invocation.terminal.err(line)
  }
  const tellOther = (text: string, other: Parameters<typeof flagsOf>[0]): void => {
    const flags = {
      ...flagsOf({ ...selection, state: undefined, why: undefined, ...other }),
      ...invocation.scope,
    }
    if (selection.axis === 'inbox' && !invocation.json)
      invocation.terminal.err(`${text}: ${commandLine('messages', undefined, flags)}`)
  }
  if (selection.state === 'retryScheduled' && (selection.why ?? selection.activity) === undefined)
    tellOther('Workflows that retry a step count as waiting', { activity: 'retry' })
  if ([selection.state, selection.why].includes('cancelled') && selection.outcome === undefined)
    tellOther(
      'This lists only what an operator has cancelled, and a redrive can still run. For all cancelled jobs',
      { outcome: 'cancelled' },
    )
  if (page.items.length === 0 && next === undefined && !invocation.json)
    await tellNearby(invocation, selection)
}

async function counts(
  invocation: Invocation<SelectionOptions>,
  by: Field,
  selection: MessageSelection,
): Promise<void> {
  const items = await invocation.operations.counts(by, selection)
  const atNoStep = by === 'step' && !invocation.json ? await countAtNoStep(invocation, selection, items) : []
  const labels = new Map(by === 'state' ? Object.entries(stateNames) : [['', "''"]])
  const rows = [...items, ...atNoStep]
  printPage(invocation, rows, {
    columns: [
      { title: by, value: ({ name }) => labels.get(name) ?? name },
      { title: 'messages', value: ({ count }) => count },
    ],
    ifEmpty: noMatchFor(selection),
    hint: `${items.length < 100 ? '' : 'These are the 100 largest counts. '}To list one, replace --count-by with --${by}.`,
  })
  if (selection.payload !== undefined)
    invocation.terminal.err(
      'Deleted and unreadable payloads are not counted. The list says how many there are.',
    )
  if (rows.length === 0 && !invocation.json) await tellNearby(invocation, selection)
}

/** The row for the selected messages that the counts by step leave out, such as workflows that have not started. */
async function countAtNoStep(
  { operations }: Invocation<unknown>,
  selection: MessageSelection,
  bySteps: readonly WorkCount[],
): Promise<WorkCount[]> {
  const totalOf = (all: readonly WorkCount[]): number => sumOf(all.map(({ count }) => count))
  const count = totalOf(await operations.counts('state', selection)) - totalOf(bySteps)
  return count > 0 ? [{ name: bySteps.length < 100 ? '(no step)' : '(another step, or none)', count }] : []
}

/** Prints the ordering keys in which messages wait for another. */
export async function heldKeys(invocation: Invocation<SelectionOptions & PageRequest>): Promise<void> {
  const { operations, options, terminal } = invocation
  const criteria = criteriaOf(options, terminal) as KeyCriteria
  const page = await fullPage(options, (range) => operations.heldKeys({ ...criteria, ...range }))
  printPage(invocation, page, {
    columns: [
      { title: 'key', value: ({ message }) => message.orderingKey ?? '' },
      { title: 'waiting', value: ({ waiting }) => waiting },
      { title: 'held by', value: ({ message }) => message.id },
      ...explainedColumns,
    ],
    ifEmpty:
      page.next !== undefined
        ? 'No held key so far.'
        : Object.keys(criteria).length === 0 && options.after === undefined
          ? 'No ordering key is held.'
          : 'No held key matches.',
    hint: await adviceOn(invocation, page.items),
  })
}

/** Prints the load and limits of each group. */
export async function groups(invocation: Invocation<SelectionOptions>): Promise<void> {
  const { operations, options, scope, storage, terminal } = invocation
  const items = await operations.groups(axisOf(options))
  const instances = await storage.operations.instances()
  // No store counts the running steps of a group.
  const runningOf = (row: GroupOverview) =>
    hasOnlySteps(instances, row.group) && row.leased === 0 ? '-' : countCell(row.leased, row)
  const [largest] = items
    .flatMap(({ group, tenants }) => tenants.map(({ name, count }) => ({ group, name, count })))
    .sort((one, other) => other.count - one.count)
  const flags = { outbox: options.outbox, group: largest?.group, tenant: largest?.name, ...scope }
  printPage(invocation, items, {
    columns: [
      { title: 'group', value: ({ group }) => group },
      { title: 'instances', value: ({ instances }) => instances },
      { title: 'waiting', value: (row) => countCell(row.awaiting + (row.waitingSteps ?? 0), row) },
      { title: 'running', value: runningOf },
      { title: 'retrying', value: (row) => countCell(row.retryScheduled, row) },
      { title: 'oldest', value: ({ oldestAgeMs }) => (oldestAgeMs === 0 ? '-' : ageOf(oldestAgeMs)) },
      { title: 'per minute', value: ({ perMinute }) => Math.round(perMinute * 10) / 10 },
      ...limitColumns,
      {
        title: 'waits for',
        value: ({ pause, heldUntil, waitsFor = '-' }) =>
          pause ? 'resume' : heldUntil ? `hold until ${timeOf(heldUntil)}` : waitsFor,
      },
      {
        title: 'largest tenants',
        value: (row) =>
          row.tenants
            .map(({ name, count }) => `${name || "''"} ${String(countCell(count, row))}`)
            .join(', ') || '-',
      },
      { title: 'mean wait', value: ({ timing }) => (timing ? ageOf(timing.waitMs) : '') },
      {
        title: 'run time',
        value: ({ timing }) => (timing ? `${ageOf(timing.runMs)}, max ${ageOf(timing.maxRunMs)}` : ''),
      },
      { title: 'attempts', value: ({ timing }) => timing?.attempts.toFixed(1) ?? '' },
      {
        title: 'no handler for',
        value: ({ subscriptions }) =>
          subscriptions.flatMap(({ contract, isHandled }) => (isHandled ? [] : contract)).join(', '),
      },
    ],
    ifEmpty: `The ${axisOf(options)} has no groups.`,
    hint: largest === undefined ? '' : `The largest backlog: ${commandLine('messages', undefined, flags)}`,
  })
  for (const contract of pausedContractsOf(await storage.control.pauses()))
    terminal.err(
      plain(
        `The contract ${contract} is paused: ${commandLine('resume', undefined, { contract, ...scope })}`,
      ),
    )
}
