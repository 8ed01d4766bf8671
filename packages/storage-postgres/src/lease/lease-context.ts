/* What polls and claims share: the arguments of their SQL functions, and the reading of the leased rows. */
import type { Priority, TenantLimit, TenantLimits } from '@litebus/core'
import { leaseRequestDefaults, type ContractSelector, type LeaseRequest } from '@litebus/core/adapter'
import { burstOf, limitOfTenant } from '@litebus/core/internal'
import type { Database } from '../database/database.ts'
import { knowsLifetime, knowsWorkflows } from '../schema/current/line.ts'
import { release } from '../settle/held-leases.ts'
import type { AxisNames } from '../sql/names.ts'
import type { Row } from '../sql/statement.ts'
import { priorityCodes, storedGroup } from '../sql/stored-message.ts'
import type { StaleTransactions } from '../transaction/abandoned-transactions.ts'
import { decodeLeased, type DecodedLease, type RefetchBodies } from './decode-leased.ts'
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

/** The argument `p_limits`: the limits by tenant, with the common ones under the empty name. */
function tenantLimitsArgument(limits: TenantLimits): string {
  const named = Object.keys(limits.overrides ?? {}).map((tenant) => [
    tenant,
    limitValues(limitOfTenant(limits, tenant)),
  ])
  return JSON.stringify(Object.fromEntries([['', limitValues(limits)], ...named]))
}

export function limitValues({ concurrency, rateLimit }: TenantLimit = {}): readonly (number | null)[] {
  const bucket =
    rateLimit === undefined ? [null, null] : [(rateLimit.max * 1000) / rateLimit.perMs, burstOf(rateLimit)]
  return [concurrency ?? null, ...bucket]
}

/** The arguments that select rows: group, tenants, contracts, handled and excepted contracts, and dead-letter policy. */
export function filterArguments(request: LeaseRequest): readonly unknown[] {
  return [
    storedGroup(request.group),
    request.tenants ?? null,
    request.contracts ?? null,
    selectorSet(
      request.handles,
      knowsWorkflows,
      ...(request.keepsWorkflowLifetime === true ? [knowsLifetime] : []),
    ),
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

/** Decodes the result of `lease`. If that fails, the leased rows are released; no processor would hold them otherwise. */
export async function readLeased(
  context: LeaseContext,
  rows: readonly Row[],
  { owner, suspect }: { readonly owner: string; readonly suspect: boolean },
): Promise<DecodedLease> {
  try {
    const bodies = context.axis.axis === 'outbox' ? 'madeAtOnce' : 'madeOnDemand'
    const leased = await decodeLeased(rows, { owner, suspect }, bodies, refetchBodies(context))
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
export function generationOf(rows: readonly Row[]): number {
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
