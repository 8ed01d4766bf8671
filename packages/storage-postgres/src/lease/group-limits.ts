/* Applies `globalConcurrency` and `rateLimit` to the polls of a group. */
import { assertLeaseRequest, type LeaseBatch, type LeaseRequest } from '@litebus/core/adapter'
import { allowedCount, limitedBatch } from '@litebus/core/internal'
import type { AxisNames } from '../sql/names.ts'
import { storedGroup } from '../sql/stored-message.ts'
import { limitValues } from './lease-context.ts'
import type { Leasing } from './scan-state.ts'
import { sweepWhenDue } from './sweep.ts'

/** Reduces a request to what the group's limits allow. Each lease statement checks them again under a lock. */
export async function leaseLimited(
  { context, states }: Leasing,
  request: LeaseRequest,
  lease: (request: LeaseRequest) => Promise<LeaseBatch>,
): Promise<LeaseBatch> {
  assertLeaseRequest(request)
  request.signal?.throwIfAborted()
  const { database, axis } = context
  // Both free slots, so they must run while none is free: the sweep detects dead owners.
  await context.lostResponses.release(context, request.owner)
  await sweepWhenDue(context, states.of(request), request)
  const [row] = await database.run(
    'read the limits of a group',
    `select a.o_slots::text, a.o_tokens::text,
      case when least(a.o_slots, a.o_tokens) < 1 then ${axis.fn('may_be_due')}($1)::text end
    from ${axis.fn('allowance')}($1, $2, $3, $4) a`,
    limitArguments(request),
  )
  const [slots, tokens, mayBeDue] = row ?? []
  const allowance = { slots: Number(slots ?? Infinity), tokens: Number(tokens ?? Infinity) }
  const limit = allowedCount(request, allowance)
  if (limit === 0) return limitedBatch(request, allowance, mayBeDue === 'true')
  try {
    return await lease({ ...request, limit })
  } catch (error) {
    if (error instanceof NotAdmitted) return { envelopes: [], parked: 0, more: true }
    throw error
  }
}

/** Another owner used the allowance of a limited group first, or is leasing from it now. Internal only. */
export class NotAdmitted extends Error {}

/** The arguments that the functions of group limits start with. */
function limitArguments({ group, globalConcurrency, rateLimit }: LeaseRequest): readonly unknown[] {
  return [storedGroup(group), ...limitValues({ concurrency: globalConcurrency, rateLimit })]
}

/** A `from` item with the rows of a lease function. */
interface LeaseSource {
  readonly text: string
  readonly values: readonly unknown[]
}

/** Calls the function only if the group's limits admit `request.limit` rows, and charges those leased. Otherwise it has no rows. */
export function withinLimits(axis: AxisNames, request: LeaseRequest, source: LeaseSource): LeaseSource {
  const added = limitArguments(request)
  const places = added.map((_, index) => `$${String(source.values.length + index + 1)}`).join(', ')
  const values = [...source.values, ...added, request.limit]
  // Each subquery in a `where` is a one-time filter, which runs before the rows are produced.
  const text = `(with r as materialized (
      select * from ${source.text} where (select ${axis.fn('admit')}(${places}, $${String(values.length)})))
    select r.* from r where (select ${axis.fn('charge')}(${places},
      array(select r.o_seq::bigint from r where r.o_seq is not null))::text) is not null)`
  return { text, values }
}
