/* The rows of the tables `queue`, `side` and `message` as objects. `schema/tables.ts` describes the columns. */
import type { StoredMessage } from '@litebus/core'
import type {
  CurrentStep,
  FailureRecord,
  Lease,
  RefundedRun,
  RerunTerms,
  WorkflowTerms,
  Completion,
} from '@litebus/core/adapter'
import { cancelledByOperator, type SagaJob, type WorkflowRecord, onCancelOf } from '@litebus/core/internal'
import { Line, State } from '../schema/tables.ts'
import {
  dateOf,
  integer,
  integerOrNull,
  nameOrNull,
  parsed,
  text,
  textOrNull,
  uuid,
  type Row,
} from '../sql/rows.ts'
import { tenantIn } from '../sql/tenant-column.ts'

/** The document of a side row. It has the number of refunded runs of each kind, and what jobs need. */
interface JobDocument extends Partial<Record<RefundedRun, number | undefined>> {
  progress?: string | undefined
  /** The runs that its key has had in the current turn. While the row sleeps, its `place` is that of the key. */
  turnRuns?: number | undefined
  /** The id of the row with which the job began, if it has moved since. */
  home?: string | undefined
  /** Set if the job has moved on, and has taken its steps with it. */
  hasMoved?: boolean | undefined
  hasSteps?: boolean | undefined
  hasOutput?: boolean | undefined
  hasTickets?: boolean | undefined
  /** Whether its last step was saved with a `writer`. */
  hasWriter?: boolean | undefined
  /** Its first member is `name`, by which `selection-sql.ts` finds it. */
  current?: (Omit<CurrentStep, 'until'> & { readonly until?: number | undefined }) | undefined
  workflow?: WorkflowRecord | undefined
  /** The `seq` of the job that its end wakes. */
  parent?: number | undefined
  /** Set once a wake-up has been applied, so that it may have signals. */
  wasWoken?: boolean | undefined
  /** See `OpenedJob`. */
  parentOnCancel?: WorkflowTerms['onCancel']
  /** See `WorkflowLifetime`. */
  isStopping?: boolean | undefined
  /** Whether it has left the lane of its ordering key for good. */
  isKeyReleased?: boolean | undefined
  /** The instance that waits for its report. */
  saga?: SagaJob | undefined
  rerunTerms?: RerunTerms | undefined
}

/** A queue row with its side row. Rules change its members, and a `Unit` writes the differences. */
export interface QueueRow {
  readonly seq: number
  readonly id: string
  readonly group: string
  readonly contractName: string
  readonly contractVersion: number
  /** Empty for a message without a tenant. */
  readonly tenantId: string
  /** The column `tenant`; see `tenant-column.ts`. */
  readonly turn: string
  readonly size: number
  /** The line of its priority. */
  readonly priority: number
  lane: string | null
  state: number
  line: number
  place: number
  /** While the row is leased, its former place, to which a release returns it. */
  dueAt: number
  owner: string | null
  /** The session of the process that holds its lease; see `owner-session.ts`. */
  session: number | null
  generation: number
  attempts: number
  /** The number of leases in a row that have expired. */
  losses: number
  /** The failure records as JSON, with their times in milliseconds. */
  failures: string | null
  failureCode: string | null
  firstFailureAt: number | null
  endedAt: number | null
  /** An {@link Ending} as JSON. */
  ending: string | null
  /** See `Timing`. */
  waitMs: number | null
  runMs: number | null
  renewedUntil: number | null
  job: JobDocument
  /** Set, only in memory, on an unfinished row or dead letter that is being deleted. */
  isPurged?: boolean
  /** Set, only in memory, if an operator sets it aside and has chosen that its descendants do not clean up. */
  skipsCleanup?: boolean
}

/** How a row that is `done` has ended. */
export interface Ending extends Pick<Completion, 'result' | 'resultVersion' | 'movedTo'> {
  readonly isCancelled?: boolean | undefined
  /** Set if the transaction of its handler has written the report to its saga. */
  readonly isReported?: boolean | undefined
  /** Set if `movedTo` is the copy of a rerun. */
  readonly wasRerun?: boolean | undefined
  /** Once its payload is deleted: the message whose handler has sent it. */
  readonly senderId?: string | undefined
}

/** The column of each member that can change in the table `queue`. */
export const changingColumns = {
  lane: 'lane',
  state: 'state',
  line: 'line',
  place: 'place',
  dueAt: 'due_at',
  owner: 'owner',
  session: 'session',
  generation: 'generation',
  attempts: 'attempts',
  losses: 'losses',
  failures: 'failures',
  failureCode: 'failure_code',
  firstFailureAt: 'first_failure_at',
  endedAt: 'ended_at',
  ending: 'ending',
  waitMs: 'wait_ms',
  runMs: 'run_ms',
} as const

export function queueRowOf(row: Row): QueueRow {
  return {
    seq: integer(row.seq),
    id: uuid(row.id),
    group: text(row.grp),
    contractName: text(row.contract),
    contractVersion: integer(row.version),
    tenantId: tenantIn(text(row.tenant)),
    turn: text(row.tenant),
    size: integer(row.size),
    priority: integer(row.priority),
    lane: nameOrNull(row.lane),
    state: integer(row.state),
    line: integer(row.line),
    place: integer(row.place),
    dueAt: integer(row.due_at),
    owner: textOrNull(row.owner),
    session: integerOrNull(row.session),
    generation: integer(row.generation),
    attempts: integer(row.attempts),
    losses: integer(row.losses),
    failures: textOrNull(row.failures),
    failureCode: textOrNull(row.failure_code),
    firstFailureAt: integerOrNull(row.first_failure_at),
    endedAt: integerOrNull(row.ended_at),
    ending: textOrNull(row.ending),
    waitMs: integerOrNull(row.wait_ms),
    runMs: integerOrNull(row.run_ms),
    renewedUntil: integerOrNull(row.renewed_until),
    job: parsed(row.job) ?? {},
  }
}

/** The column `metadata`. After retention has deleted the payload, only the members of a receipt and the key are left. */
export type Metadata = Omit<StoredMessage, 'body' | 'createdAt' | 'text'>

/** Reads the columns `metadata`, `body` and `created_at`. */
export function messageOf({ metadata, body, created_at: createdAt }: Row): StoredMessage {
  // The copy keeps the message from holding on to the driver's whole buffer.
  return {
    ...(parsed(metadata) as Metadata),
    body: new Uint8Array(body ?? []),
    createdAt: dateOf(integer(createdAt)),
  }
}

/** A failure record as it is stored. */
export type StoredFailure = Omit<FailureRecord, 'at'> & { readonly at: number }

export function storedFailuresOf({ failures }: QueueRow): readonly StoredFailure[] {
  return (parsed(failures) ?? []) as StoredFailure[]
}

export function failuresOf(row: QueueRow): readonly FailureRecord[] {
  return storedFailuresOf(row).map((failure) => ({ ...failure, at: new Date(failure.at) }))
}

/** The column `ending` for a success. */
export function endingOf(given: Ending): string | null {
  const { result, resultVersion, movedTo, isCancelled, isReported, wasRerun, senderId } = given
  const ending = JSON.stringify({
    result,
    resultVersion,
    movedTo,
    isCancelled,
    isReported,
    wasRerun,
    senderId,
  })
  return ending === '{}' ? null : ending
}

export function endingIn({ ending }: Pick<QueueRow, 'ending'>): Ending {
  return parsed(ending) ?? {}
}

export function isQueued({ state }: Pick<QueueRow, 'state'>): boolean {
  return state === State.waiting || state === State.leased
}

/** Whether a lease is the row's current one. This is the fence of every settlement. */
export function isHeldBy<T extends QueueRow>(row: T | undefined, { id, owner, generation }: Lease): row is T {
  return row?.owner === owner && String(row.generation) === generation && row.id === id
}

/** When the lease of a leased row expires. */
export function expiryOf({ renewedUntil, place }: QueueRow): number {
  return renewedUntil ?? place
}

export function isAsleep({ line }: Pick<QueueRow, 'line'>): boolean {
  return line === Line.asleep || line === Line.blocked
}

export function isDeadLetter({ state }: QueueRow): boolean {
  return state === State.dead || state === State.aside
}

/** Whether a row is a dead letter because an operator has cancelled it. */
export function isCancelledByOperator(row: QueueRow): boolean {
  return isDeadLetter(row) && row.failureCode === cancelledByOperator.code
}

/** Whether the cancellation of a row is stored for its workflow, instead of ending the row. */
export function cleansUp(row: QueueRow): boolean {
  return isQueued(row) && (onCancelOf(row.job) ?? 'stop') !== 'stop'
}

export function seqOf({ sequence }: Lease): number {
  return Number(sequence)
}
