import { sendersKeyOf } from '@litebus/core/internal'
import type { ExplainedMessage, MessageOutcome, MessageSummary, WaitReason } from '@litebus/operations'
import { whyOf, stateNames } from '@litebus/operations/internal'
import { stepWaitOf } from '@litebus/processing/internal'
import { partitionColumn } from '../partitions/column.ts'
import type { Column } from '../terminal.ts'
import { timeOf } from './invocation.ts'

/** The outcomes that the state alone would hide. */
const outcomeNames: Partial<Record<MessageOutcome, string>> = {
  cancelled: 'cancelled',
  succeededAfterCancel: 'succeeded after cancel',
  failedAfterCancel: 'failed after cancel',
}

/** The state of a message in tables. */
export function stateOf(message: MessageSummary): string {
  return (message.outcome && outcomeNames[message.outcome]) ?? whyOf(message) ?? stateNames[message.state]
}

/** The column for the idempotency key that a sender has given. It is left out if no row has one. */
export function idempotencyColumn<Row>(
  messageOf: (row: Row) => Parameters<typeof sendersKeyOf>[0],
): Column<Row> {
  return { title: 'idempotency key', value: (row) => sendersKeyOf(messageOf(row)) ?? '', isOptional: true }
}

/** The store of a message, with its handler group. The copy of a rerun would otherwise look like a duplicate. */
export function placeOf({
  axis,
  group,
  rerunId,
}: Pick<MessageSummary, 'axis' | 'group' | 'rerunId'>): string {
  const place = axis === 'inbox' && group !== 'default' ? `inbox/${group}` : axis
  return rerunId === undefined ? place : `${place} (rerun)`
}

/** The text of the last failure, or else its code. */
export function lastErrorOf({ failures }: Pick<MessageSummary, 'failures'>): string {
  return failures.at(-1)?.text ?? failures.at(-1)?.code ?? ''
}

/** The most specific name of a reason. */
export function kindOf({ code, detail }: WaitReason): WaitReason['code'] | NonNullable<WaitReason['detail']> {
  return detail ?? code
}

/** The reason of a message in a few words, with its current step. */
export function statusOf(item: ExplainedMessage): string {
  const { step } = item.message
  return step === undefined ? waitOf(item) : `step ${step.name}: ${waitOf(item)}`
}

const holds: Readonly<Record<string, string>> = {
  revision: 'held for a later revision',
  changedWorkflow: 'held, since its workflow has changed',
  unchosenWait: 'held until its workflow has onWait',
  unlistedClass: 'held until its workflow lists a class in errors',
  newerVersion: 'held for a newer contract version',
  noSteps: 'held, since its handler has no steps',
  openSender: 'held by an open transaction',
  noTransaction: 'held for a connection',
  unknownTenant: 'held for the partition of its tenant',
  backlog: 'timeout held for a backlog',
} satisfies Record<NonNullable<WaitReason['hold']>, string>

function waitOf({ message, reason }: ExplainedMessage): string {
  if (reason === undefined || whyOf(message) === 'cancelled' || message.outcome === 'failedAfterCancel')
    return stateOf(message)
  if (reason.hold !== undefined) return holds[reason.hold] ?? 'held back'
  const { host = 'a worker', since } = reason.runsOn ?? {}
  const inStep = stepWaitOf(message)
  const until = inStep === undefined ? message.dueAt : message.step?.until
  return {
    deadLettered: 'dead letter',
    setAside: 'set aside',
    blocked: 'behind a dead letter',
    behind: 'behind another message',
    paused: 'paused',
    noWorker: 'no instance',
    noHandler: 'no handler',
    noBroker: 'no broker',
    saga: 'postponed by its saga',
    noKey: 'no encryption key',
    retry: `retry at ${timeOf(message.dueAt)}`,
    delayed: `${inStep ?? 'delayed'}${until ? ` until ${timeOf(until)}` : ''}`,
    running: `running on ${host}${since === undefined ? '' : ` since ${timeOf(since)}`}`,
    queued: 'queued',
    limited: 'limited',
    tenantLimited: 'tenant limit',
    unclaimed: reason.code === 'delayed' ? 'held back' : 'unclaimed',
  }[kindOf(reason)]
}

/** The columns that follow the id and key of a message with its reason. */
export const explainedColumns: readonly Column<ExplainedMessage>[] = [
  idempotencyColumn(({ message }) => message),
  { title: 'tenant', value: ({ message }) => message.tenantId ?? '-' },
  partitionColumn(({ message }) => message),
  { title: 'place', value: ({ message }) => placeOf(message) },
  { title: 'contract', value: ({ message }) => message.contractName },
  { title: 'status', value: statusOf },
  {
    title: 'last error',
    value: ({ message, stepFailure }) => stepFailure?.text ?? stepFailure?.code ?? lastErrorOf(message),
  },
]

/** The columns that follow the id of a message without its reason. */
export const summaryColumns: readonly Column<MessageSummary>[] = [
  { title: 'place', value: placeOf },
  { title: 'contract', value: ({ contractName }) => contractName },
  { title: 'state', value: stateOf },
  { title: 'last error', value: lastErrorOf },
]
