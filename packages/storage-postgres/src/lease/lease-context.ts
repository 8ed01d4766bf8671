import type { Priority } from '@litebus/core'
import { leaseRequestDefaults, type ContractSelector, type LeaseRequest } from '@litebus/core/adapter'
import { hasGroupLimit } from '@litebus/core/internal'
import type { Database, Row } from '../database/database.ts'
import { serverStart } from '../schema/current/check-server.ts'
import { knowsWorkflows } from '../schema/current/line.ts'
import { release } from '../settle/release.ts'
import { literal, type AxisNames } from '../sql/names.ts'
import { storedGroup, priorityCodes } from '../sql/stored-message.ts'
import type { StaleTransactions } from '../transaction/abandoned-transactions.ts'
import { decodeLeased, type DecodedLease, type RefetchBodies } from './decode-leased.ts'
import { NotAdmitted, tenantLimitsArgument, withinLimits } from './limit-statement.ts'
import type { LostResponses } from './lost-responses.ts'
import type { ParkedMessages } from './parked-messages.ts'
import type { TenantRotation } from './tenant-rotation.ts'

/** Dependencies of the leasing operations. */
export interface LeaseContext {
  readonly database: Database
  readonly axis: AxisNames
  /** Monotonic milliseconds. */
  readonly monotonic: () => number
  /** Tracks lease calls whose response was lost. */
  readonly lostResponses: LostResponses
  /** Identifies the messages that lease calls park. */
  readonly parked: ParkedMessages
  readonly staleTransactions: StaleTransactions
  /** Forces a check of the schema and sequences before the next call. */
  readonly distrust: () => void
  /** Whether another process leads a group, with the filter of this one's ordinary leases. */
  readonly standsBy: (group: string | undefined) => boolean
  /** Counts keys whose wake-up was lost. */
  readonly onRepaired: (keys: number) => void
}

/** A request for one line of its group. */
export interface LineRequest extends LeaseRequest {
  /** Absent while the group is believed to have only `normal` rows. */
  readonly priority?: Priority
  /** Whether a tenant's other rows may use the slots and tokens for which its suspects wait. */
  readonly passesSuspects?: boolean
  /** The tenants of the lines that fill the same batch first. */
  readonly ahead?: readonly TenantRotation[]
}

/** The arguments for `lineParameters`. */
export function lineArguments({
  priority = 'normal',
  tenantLimits,
}: LineRequest): readonly [number, string | null] {
  return [priorityCodes[priority], tenantLimits === undefined ? null : tenantLimitsArgument(tenantLimits)]
}

/** The arguments that select rows: group, tenants, contracts, handled and excepted contracts, and dead-letter policy. */
export function filterArguments(request: LeaseRequest): readonly unknown[] {
  return [
    storedGroup(request.group),
    request.tenants ?? null,
    request.contracts ?? null,
    selectorSet(request.handles, knowsWorkflows),
    selectorSet(
      request.paused?.map((name): ContractSelector => ({ name })).concat(request.except ?? []) ??
        request.except,
    ),
    request.onKeyDeadLetter ?? leaseRequestDefaults.onKeyDeadLetter,
  ]
}

/** A JSON object with the keys `version:name` and `*:name`. They are sorted, so that equal sets share a scan position. */
function selectorSet(selectors: readonly ContractSelector[] | undefined, ...flags: string[]): string | null {
  if (selectors === undefined) return null
  const keys = selectors.flatMap(({ name, versions = ['*'] }) =>
    versions.map((version) => `${String(version)}:${name}`),
  )
  return JSON.stringify(Object.fromEntries([...keys.sort(), ...flags].map((key) => [key, true])))
}

/** How the function `lease` is called. */
export interface LeaseCall {
  /** Its arguments. */
  readonly values: readonly unknown[]
  /** The request, with the row limit of this call. */
  readonly request: LeaseRequest
  /** Whether it leases suspects. */
  readonly suspect: boolean
}

/** Runs `lease`. */
export async function callLease(
  context: LeaseContext,
  { values, request, suspect }: LeaseCall,
): Promise<DecodedLease> {
  const { database, axis, lostResponses } = context
  const places = values.map((_, index) => `$${String(index + 1)}`).join(', ')
  const { owner } = request
  const call = { text: `${axis.fn('lease')}(${places}, true)`, values }
  const isLimited = hasGroupLimit(request)
  const source = isLimited ? withinLimits(axis, request, call) : call
  // A table that has moved away and back is a new one, with rows that were placed by another clock.
  const server = axis.isMovable
    ? `${serverStart} || ':' || ${literal(axis.queue)}::regclass::oid`
    : serverStart
  // The timeout check is on the last row, which has no sequence, so that it runs after all the function's lock waits.
  const text = `select l.*, case when l.o_seq is null then ${server} end from ${source.text} l where l.o_seq is not null or ${database.isAwaited}`
  const rows = await lostResponses.watch(
    owner,
    () => database.run('lease messages', text, source.values),
    generationOf,
  )
  if (isLimited && rows.length === 0) throw new NotAdmitted()
  return readLeased(context, rows, { owner, suspect })
}

/** Decodes the result of `lease`. If that fails, the leased rows are released; no processor would hold them otherwise. */
export async function readLeased(
  context: LeaseContext,
  rows: readonly Row[],
  { owner, suspect }: { readonly owner: string; readonly suspect: boolean },
): Promise<DecodedLease> {
  try {
    const bodies = context.axis.axis === 'outbox' ? 'madeAtOnce' : 'madeOnDemand'
    const leased = await decodeLeased(rows, { owner, suspect, bodies, refetch: refetchBodies(context) })
    // The driver's result lives until a full garbage collection; clear it so that its strings can be freed.
    ;(rows as Row[]).length = 0
    const { unreadable, header } = leased
    if (header.hasEndedLeases === true) context.staleTransactions.end('all')
    if (unreadable.length > 0) await context.parked.park(context, unreadable)
    if (header.parked > 0) await context.parked.find(context, owner, header.now)
    return leased
  } catch (error) {
    await releaseRows(context, rows, owner)
    throw error
  }
}

/** The last row is the header, which has the generation of all of them. */
function generationOf(rows: readonly Row[]): number {
  const { generation = 0 } = JSON.parse(rows.at(-1)?.[10] ?? '{}') as { readonly generation?: number }
  return generation
}

/** Releases the rows in a result of `lease`. */
export async function releaseRows(context: LeaseContext, rows: readonly Row[], owner: string): Promise<void> {
  const generation = generationOf(rows)
  const leases = rows.slice(0, -1).map(([sequence, , , id]) => ({
    id: String(id),
    sequence: String(sequence),
    generation: String(generation),
    owner,
  }))
  // If the release fails too, the leases expire.
  if (leases.length > 0) await release(context, leases).catch(() => undefined)
}

/** Fetches bodies in hexadecimal form: those that are not UTF-8. */
function refetchBodies({ database, axis }: LeaseContext): RefetchBodies {
  return async (sequences) => {
    const rows = await database.read(
      'read bodies',
      `select m.seq::text, encode(m.body, 'hex') from ${axis.message} m where m.seq = any ($1::bigint[])`,
      [[...sequences]],
    )
    return new Map(rows.map(([sequence, hex]) => [String(sequence), Buffer.from(hex ?? '', 'hex')]))
  }
}
