/* The rows of the tables `queue`, `side` and `message` as objects. `schema/tables.ts` describes the columns. */
import type { StoredMessage } from '@litebus/core'
import type { FailureRecord, Lease, RefundedRun } from '@litebus/core/adapter'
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

/** The document of a side row. It has the number of refunded runs of each kind. */
export type JobDocument = { [Kind in RefundedRun]?: number | undefined }

/** A queue row with its side row. Rules change its members, and a `Unit` writes the differences. */
export interface QueueRow {
  readonly seq: number
  readonly id: string
  readonly group: string
  readonly contractName: string
  readonly contractVersion: number
  /** Empty for a message without a tenant. */
  readonly tenantId: string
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
  renewedUntil: number | null
  job: JobDocument
}

/** What a lease has left with its completion. */
export type Ending = Pick<Lease, 'result' | 'resultVersion' | 'movedTo'>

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
} as const

export function queueRowOf(row: Row): QueueRow {
  return {
    seq: integer(row.seq),
    id: uuid(row.id),
    group: text(row.grp),
    contractName: text(row.contract),
    contractVersion: integer(row.version),
    tenantId: text(row.tenant),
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

export function endingOf({ result, resultVersion, movedTo }: Ending): string | null {
  return (result ?? movedTo) === undefined ? null : JSON.stringify({ result, resultVersion, movedTo })
}

/** Whether a lease is the row's current one. This is the fence of every settlement. */
export function isHeldBy(row: QueueRow | undefined, { id, owner, generation }: Lease): row is QueueRow {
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

export function seqOf({ sequence }: Lease): number {
  return Number(sequence)
}
