import type { StoredMessage } from '@litebus/core'
import { shortLived, type LeasedEnvelope, type ParkedMessage } from '@litebus/core/adapter'
import type { Row } from '../sql/statement.ts'
import { createMetadataReader, decodeMessage, type BodiesAre } from '../sql/stored-message.ts'
import type { UnreadableRow } from './parked-messages.ts'
import { readSnapshot, type Snapshot } from './positions.ts'

/**
 * What a lease call found for one tenant, before it took any row.
 *
 * - `start` is the time, in microseconds, since which the tenant's oldest due row has been due. It is null if
 *   the tenant has no due row.
 * - `state` is `ready` if a row of the tenant can be leased. It is `limited` if only the tenant's concurrency
 *   limit or rate limit prevents that. It is `busy` if no row is available, because each due row is either
 *   leased already or waiting behind an earlier row of its ordering key.
 * - `waitMs` is the time until the tenant's rate limit has its next token, if a row is waiting for a token.
 */
export type TenantVisit = readonly [
  tenant: string,
  start: number | null,
  state: 'ready' | 'busy' | 'limited',
  waitMs: number | null,
]

/**
 * The summary of a lease call, which the SQL function returns as its last row. Times are in microseconds.
 */
interface LeaseHeader {
  readonly generation: number
  /** The highest sequence number that had been given to a message when the call began. */
  readonly sequence: number
  readonly parked: number
  /** The dead letters that the call has made of signals. `parked` does not count them. */
  readonly lostSignals?: readonly Pick<ParkedMessage, 'id' | 'contractName'>[] | null
  /**
   * Whether the call has ended any leases that had expired, or whose owner was dead. A claim never does that.
   */
  readonly hasEndedLeases?: boolean
  readonly now: number
  /**
   * The time since which the oldest available row has been due. A row is available if it matches the request's
   * filter (tenants and contracts) and has no live lease. If no row is available, this is the current time.
   */
  readonly front: number
  /** Like `front`, among the rows without a tenant. Null if the call did not search for such rows. */
  readonly unscopedFront: number | null
  readonly nextDue: number | null
  /**
   * The id of the transaction that wrote the group's oldest wake-up (a note that a waiting workflow may be
   * able to continue). Scans read wake-ups in the order of these ids.
   */
  readonly firstWakeUp: number | null
  readonly xid: number | null
  readonly more: boolean
  /**
   * Whether the call has met rows that have to wait for an earlier row of their ordering key. Rows that were skipped
   * only because a concurrent call is leasing them do not count.
   */
  readonly hasWaiting: boolean
  readonly isFull: boolean
  readonly bytesLeft: number
  /**
   * True if the call has found a row with a priority other than `normal`, and has therefore leased nothing.
   * The caller then has to make a separate call for each priority.
   */
  readonly hasPriorities: boolean
  readonly visits: readonly TenantVisit[] | null
  /** With `fairTenants`, the tenant that had the last turn. */
  readonly tenant: string | null
  /** The sequence numbers of the suspects that the call has skipped, because each has to be leased alone. */
  readonly suspects: readonly string[] | null
}

/** The decoded result of a lease call: its rows and the trailing header. */
export interface DecodedLease {
  readonly envelopes: LeasedEnvelope[]
  readonly header: LeaseHeader
  /** Leased rows that cannot be decoded, because another program or a newer version has written them. */
  readonly unreadable: readonly UnreadableRow[]
  /** Identifies the server by its start time. */
  readonly server: string
  readonly snapshot: Snapshot
}

/**
 * Reads the bodies of these rows again in hexadecimal form, because the driver could not decode them without
 * loss.
 */
export type RefetchBodies = (sequences: readonly string[]) => Promise<ReadonlyMap<string, Buffer>>

/** Splits off the header and builds the envelopes. */
export async function decodeLeased(
  rows: readonly Row[],
  { owner, suspect }: { readonly owner: string; readonly suspect: boolean },
  bodies: BodiesAre,
  refetch: RefetchBodies,
): Promise<DecodedLease> {
  const header = JSON.parse(rows.at(-1)?.[10] ?? '{}') as LeaseHeader
  const generation = String(header.generation)
  const damaged = rows.filter((row) => isDamaged(row[12])).map((row) => String(row[0]))
  const refetched = damaged.length === 0 ? undefined : await refetch(damaged)
  const readMetadata = createMetadataReader()
  const envelopes: LeasedEnvelope[] = []
  const unreadable: UnreadableRow[] = []
  for (let index = 0; index < rows.length - 1; index += 1) {
    const row = rows[index]
    if (row === undefined) continue
    const [sequence, runs, failures] = row
    const [attempt, abortedRuns = '0', stepWriter] = runs?.includes(' ') === true ? runs.split(' ') : [runs]
    const lease = shortLived({ id: String(row[3]), sequence: String(sequence), owner, generation })
    let message: StoredMessage
    try {
      message = decodeMessage(row, 3, { body: refetched?.get(String(sequence)), bodies, readMetadata })
    } catch {
      unreadable.push({ lease, contractName: String(row[6]) })
      continue
    }
    const envelope = shortLived({ lease, message, attempt: Number(attempt), suspect })
    if (stepWriter !== undefined) Object.assign(envelope, { hasSteps: true })
    if (abortedRuns !== '0') Object.assign(envelope, { abortedRuns: Number(abortedRuns) })
    envelopes.push(failures == null ? envelope : { ...envelope, ...readFailures(failures) })
  }
  const [server = '', snapshot] = rows.at(-1)?.[13]?.split(' ') ?? []
  return { envelopes, header, unreadable, server, snapshot: readSnapshot(snapshot) }
}

function readFailures(text: string): Pick<LeasedEnvelope, 'firstFailureAt' | 'lostLeases'> {
  const [firstAt, losses] = text.split(' ')
  return {
    firstFailureAt: new Date(Number(firstAt)),
    ...(losses !== undefined && { lostLeases: Number(losses) }),
  }
}

/**
 * Whether bytes of a message body may have been lost in decoding. Bodies are fetched in binary form, which
 * avoids hex encoding, but `pg` then decodes them as UTF-8. That is lossless for valid UTF-8 such as JSON,
 * whereas invalid bytes become U+FFFD. Other drivers return the raw bytes, so their values are never damaged.
 */
function isDamaged(value: string | null | undefined): boolean {
  return typeof value === 'string' && value.includes('\uFFFD')
}
