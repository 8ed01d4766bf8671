import { definedOptions } from '@litebus/core/internal'
import type {
  FindRequest,
  MessageDetails,
  MessagePayload,
  MessageSummary,
  PageRequest,
  KeyCriteria,
} from '@litebus/operations'
import { dashed, destinationOf, failuresOf, nameOfEntry } from '@litebus/operations/internal'
import { commandLine } from '../command-line.ts'
import { partitionColumn } from '../partitions/column.ts'
import { json as toJson, plain, table, type Column, type Terminal, ageOf } from '../terminal.ts'
import { UsageError } from '../usage-error.ts'
import { lossOf, purgeOf } from './audit.ts'
import { fullPage, printPage, timeOf, type Invocation, type Service } from './invocation.ts'
import { idempotencyColumn, lastErrorOf, placeOf, stateOf, summaryColumns } from './message-columns.ts'
import { commandsFor, offersRedrive } from './remedies.ts'
import { criteriaOf, type SelectionOptions } from './selection.ts'
import { signalCommands, stepLines, type StepValues } from './steps.ts'

interface Shown extends MessageDetails, Pick<MessagePayload, 'progress' | 'result'> {
  readonly values?: StepValues
  readonly commands: readonly string[]
  readonly headers: Readonly<Record<string, string>> | undefined
}

const messageColumns: readonly Column<MessageSummary>[] = [
  { title: 'id', value: ({ id }) => id },
  { title: 'stored', value: ({ createdAt }) => timeOf(createdAt) },
  idempotencyColumn((row) => row),
  partitionColumn((row) => row),
  ...summaryColumns,
]

/** What `find` and `trace` say if they have left out tenants. */
export const narrowedHint =
  'The idempotency keys of other tenants were not searched, because the text matches another field. To search them too, add --all-tenants'

/** Prints the messages that match a text. */
export async function find(invocation: Invocation<FindRequest>): Promise<void> {
  const { operations, argument = '', options, scope } = invocation
  const page = await operations.find(argument, options)
  const onFirst = (name: string): string => commandLine(name, page.items[0]?.id, scope)
  printPage(invocation, page, {
    columns: messageColumns,
    ifEmpty: `No message has exactly this id, sender's id, ordering key, idempotency key or correlation id. Payloads are not searched, and after retention only the id and the idempotency key are. For pending timers: litebus timers`,
    hint: `Why a message waits: ${onFirst('show')}\nIts causes and effects in all services: ${onFirst('trace')}`,
  })
  if (page.isNarrowed === true) invocation.terminal.err(narrowedHint)
}

/** Prints the blocked keys. */
export async function blockedKeys(invocation: Invocation<SelectionOptions & PageRequest>): Promise<void> {
  const { operations, options, terminal } = invocation
  const criteria = criteriaOf(options, terminal) as KeyCriteria
  const page = await fullPage(options, (range) => operations.blockedKeys({ ...criteria, ...range }))
  const [first] = page.items
  const advice = first === undefined || invocation.json ? '' : await adviceOnKey(invocation, first.blockedBy)
  printPage(invocation, page, {
    columns: [
      { title: 'key', value: ({ blockedBy }) => blockedBy.orderingKey ?? '' },
      { title: 'tenant', value: ({ blockedBy }) => blockedBy.tenantId ?? '-' },
      partitionColumn(({ blockedBy }) => blockedBy),
      { title: 'place', value: ({ blockedBy }) => placeOf(blockedBy) },
      { title: 'waiting', value: ({ waiting }) => waiting, isAlarm: true },
      { title: 'since', value: ({ blockedBy }) => timeOf(blockedBy.endedAt) },
      { title: 'blocked by', value: ({ blockedBy }) => blockedBy.id },
      { title: 'error', value: ({ blockedBy }) => lastErrorOf(blockedBy) },
    ],
    ifEmpty: Object.keys(criteria).length === 0 ? 'No ordering key is blocked.' : 'No blocked key matches.',
    hint: `${advice}\nKeys that wait for any reason: litebus held-keys`,
  })
}

/** A redrive by key keeps the order of its dead letters. It is suggested only if the first of them needs no decision. */
async function adviceOnKey(
  { operations, scope }: Service,
  { axis, id, orderingKey: key, tenantId: tenant }: MessageSummary,
): Promise<string> {
  // A role that may list keys need not be allowed to read the steps of a workflow.
  const letter = await operations.message(axis, id).catch(() => undefined)
  return letter !== undefined && offersRedrive(letter)
    ? `After fixing the cause: ${commandLine('dead-letters redrive', undefined, { key, tenant, reason: 'TEXT', ...scope })}`
    : `For the cause and the remedy: ${commandLine('show', id, scope)}`
}

/** Prints a message. A sender's id selects its row in each handler group; the row with that id comes first. */
export async function show(
  invocation: Invocation<{
    readonly headers?: boolean
    readonly result?: boolean
    readonly values?: boolean
  }>,
): Promise<void> {
  const { operations, terminal, json, options, argument = '' } = invocation
  const wanted = argument.trim().toLowerCase()
  const { items, next } = await operations.find(argument, { by: ['id', 'sourceId'] })
  const found: Shown[] = []
  const rankOf = ({ id }: MessageSummary): number => (id === wanted ? 0 : 1)
  for (const { axis, id } of items.toSorted((one, other) => rankOf(one) - rankOf(other))) {
    const details = await operations.message(axis, id)
    if (details === undefined) continue
    const { headers, progress, result } =
      ((options.headers ?? options.result) ? await operations.payload(axis, id) : undefined) ?? {}
    const commands = [
      ...(await commandsFor(invocation, details)),
      ...signalCommands(details, invocation.scope),
    ]
    if (options.result !== true && details.job?.isCancelled === false && details.job.movedTo === undefined)
      commands.push(commandLine('show', id, { result: true, ...invocation.scope }))
    found.push({
      ...details,
      ...(details.warning !== undefined && { warning: invocation.inScope(details.warning) }),
      ...(options.result === true &&
        definedOptions<Pick<Shown, 'progress' | 'result'>>({ progress, result })),
      ...(options.values === true &&
        axis === 'inbox' && {
          values: await operations.stepValues(id),
        }),
      commands,
      headers: options.headers === true ? headers : undefined,
    })
  }
  if (found.length === 0) {
    const purge = await purgeOf(invocation, wanted)
    const advice =
      purge === undefined
        ? 'to search by key, use litebus find'
        : `${purge.actor} purged it at ${timeOf(purge.at)}: ${purge.reason}`
    throw new UsageError(`No message has the id ${argument}: ${advice}`)
  }
  terminal.out(
    json
      ? toJson({ items: found, hasMore: next !== undefined })
      : found.map((details) => describe(details, terminal)).join('\n\n'),
  )
  if (next !== undefined) terminal.err('More messages have this id: list them with litebus find')
}

function describe(shown: Shown, terminal: Terminal): string {
  const { message, job, rerun, reason, causedBy, caused, commands } = shown
  // A store times only the last run, and a job with steps can have many.
  const timing = shown.steps === undefined ? shown.timing : undefined
  const { actions = [], headers = {}, cancelledBy } = shown
  const state = job?.isCancelled === true ? 'cancelled' : stateOf(message)
  const fields = {
    id: message.id,
    place: placeOf(message),
    contract: `${message.contractName} version ${String(message.contractVersion)}`,
    state: shown.isCleaningUp === true ? `cancelled, and cleaning up (${state})` : state,
    'goes to': destinationOf(message),
    waited: timing && ageOf(timing.waitMs),
    'run time': timing && ageOf(timing.runMs),
    attempts: timing && String(timing.attempts),
    step: message.step?.name,
    why: reason?.text,
    'waits for': reason?.waitsFor?.id,
    'ordering key': message.orderingKey,
    tenant: message.tenantId,
    partition: message.partition,
    priority: message.priority,
    "sender's id": message.sourceId,
    'correlation id': message.correlationId,
    'idempotency key': message.idempotencyKey,
    'cancelled by':
      cancelledBy && `${cancelledBy.id} (${cancelledBy.event?.contractName ?? 'a deleted event'})`,
    'caused by': causedBy === undefined ? message.causationId : `${causedBy.id} (${causedBy.contractName})`,
    payload: message.bytes === undefined ? lossOf({ actions }) : `${String(message.bytes)} bytes`,
    progress: shown.progress,
    result: shown.result,
    'may send': rerun && (rerun.sends.join(', ') || 'nothing'),
    withheld:
      rerun &&
      (rerun.withheld.map(({ name, count }) => `${String(count)} of ${name}`).join(', ') || 'nothing'),
    remedy: reason?.remedy,
    warning: shown.warning,
  }
  const events = [
    { at: message.createdAt, text: 'stored' },
    ...actions.map(({ at, actor, reason: why, ...entry }) => ({
      at,
      text: `${dashed(nameOfEntry(entry))} by ${actor}: ${why}`,
    })),
    ...failuresOf(shown).map(({ at, attempt, code, text }) => ({
      at,
      text: `attempt ${String(attempt)} failed with ${code}${text === undefined ? '' : `: ${text}`}`,
    })),
    ...shown.redrives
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
    ...stepLines(shown, terminal),
    ...(caused.items.length === 0 ? [] : ['', heading, table(caused.items, messageColumns, terminal)]),
    ...(commands.length === 0 ? [] : ['', ['Commands that apply:', ...commands].join('\n  ')]),
  ].join('\n')
}
