import type { StoredMessage } from '@litebus/core'
import { shortLived, type LeasedEnvelope } from '@litebus/core/adapter'
import type { Row } from '../sql/statement.ts'
import { createMetadataReader, decodeMessage, type BodiesAre } from '../sql/stored-message.ts'
import type { UnreadableRow } from './parked-messages.ts'
import { readSnapshot, type Snapshot } from './positions.ts'

/**
 * What a lease found for a tenant before it took any row. `start` is the place of its first due row, if any. It is `busy` if
 * these are all leased or behind a run. `waitMs` is the time until its next token, if a row waits for that.
 */
export type TenantVisit = readonly [
  tenant: string,
  start: number | null,
  state: 'ready' | 'busy' | 'limited',
  waitMs: number | null,
]

/** The last row of a lease call. Times and places are in microseconds. */
interface LeaseHeader {
  readonly generation: number
  /** The last message sequence that was taken before the call. */
  readonly sequence: number
  readonly parked: number
  /** Whether it has ended lost leases. A claim never does. */
  readonly hasEndedLeases?: boolean
  readonly now: number
  /** The place of the first row that waited for this filter. */
  readonly front: number
  /** The same among rows without a tenant, if the call searched for them. */
  readonly unscopedFront: number | null
  readonly nextDue: number | null
  /** The place of the group's first wake-up. */
  readonly firstWakeUp: number | null
  readonly xid: number | null
  readonly more: boolean
  /** Whether it met a key with several rows, or only rows behind a run. A row that a concurrent call takes does not count. */
  readonly hasWaiting: boolean
  readonly isFull: boolean
  readonly bytesLeft: number
  /** Whether it leased nothing, because the caller must read the lines of all priorities. */
  readonly hasPriorities: boolean
  readonly visits: readonly TenantVisit[] | null
  /** With fair shares, the tenant that had the last turn. */
  readonly tenant: string | null
  /** Sequences of the suspects that the call passed. */
  readonly suspects: readonly string[] | null
}

/** The decoded result of a lease call: its rows and the trailing header. */
export interface DecodedLease {
  readonly envelopes: LeasedEnvelope[]
  readonly header: LeaseHeader
  /** Leased rows that cannot be decoded: written by another program, or in the format of a newer version. */
  readonly unreadable: readonly UnreadableRow[]
  /** Identifies the server by its start time. */
  readonly server: string
  readonly snapshot: Snapshot
}

/** Refetches, in another format, bodies that the driver could not decode losslessly. */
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
    const [sequence, runs, firstFailure] = row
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
    envelopes.push(
      firstFailure == null ? envelope : { ...envelope, firstFailureAt: new Date(Number(firstFailure)) },
    )
  }
  const [server = '', snapshot] = rows.at(-1)?.[13]?.split(' ') ?? []
  return { envelopes, header, unreadable, server, snapshot: readSnapshot(snapshot) }
}

/**
 * The driver decodes every binary value as UTF-8. That is lossless for valid UTF-8 such as JSON, and avoids hex
 * encoding; invalid bytes become U+FFFD. A driver that returns bytes loses nothing.
 */
function isDamaged(value: string | null | undefined): boolean {
  return typeof value === 'string' && value.includes('\uFFFD')
}
