/*
 * Applies holds, `globalConcurrency` and `rateLimit` to the polls of a group. `globalConcurrency` gives the group a
 * number of slots, and each leased row occupies one slot. `rateLimit` gives the group a bucket of tokens, and
 * leasing a row uses up one token.
 */
import type { LeaseBatch, LeaseRequest } from '@litebus/core/adapter'
import { assertLeaseRequest, allowedCount, limitedBatch } from '@litebus/core/internal'
import type { AxisNames } from '../sql/names.ts'
import { storedGroup } from '../sql/stored-message.ts'
import { limitValues } from './lease-context.ts'
import type { Leasing } from './scan-state.ts'
import { sweepWhenDue } from './sweep.ts'

/**
 * Calls `lease` with the request's row limit reduced to what the group's limits allow. Each lease statement
 * checks those limits again under a lock.
 */
export async function leaseLimited(
  { context, states }: Leasing,
  request: LeaseRequest,
  lease: (request: LeaseRequest) => Promise<LeaseBatch>,
): Promise<LeaseBatch> {
  assertLeaseRequest(request)
  request.signal?.throwIfAborted()
  const { database, axis } = context
  // Two steps can free slots of the group: releasing the rows of lease calls whose response was lost, and the
  // sweep, which ends the leases of dead processes. So both run before the limit is checked, even while no
  // slot is free.
  await context.lostResponses.release(context, request.owner)
  await sweepWhenDue(context, states.of(request), request)
  const [row] = await database.run(
    'read the limits of a group',
    `select a.o_slots::text, a.o_tokens::text, a.o_held_ms::text,
      case when least(a.o_slots, a.o_tokens) < 1 then ${axis.fn('may_be_due')}($1)::text end
    from ${axis.fn('allowance')}($1, $2, $3, $4, $5) a`,
    limitArguments(request),
  )
  const [slots, tokens, heldForMs, mayBeDue] = row ?? []
  const allowance = {
    slots: Number(slots ?? Infinity),
    tokens: Number(tokens ?? Infinity),
    heldForMs: Number(heldForMs ?? 0),
  }
  const limit = allowedCount(request, allowance)
  if (limit === 0) return limitedBatch(request, allowance, mayBeDue === 'true')
  try {
    return await lease({ ...request, limit })
  } catch (error) {
    if (error instanceof NotAdmitted) return { envelopes: [], parked: 0, more: true }
    throw error
  }
}

/**
 * Thrown if the limits of a group do not admit a lease, because another processor has used up the free slots
 * or tokens first, or is leasing from the group right now. It never leaves this package.
 */
export class NotAdmitted extends Error {}

/** The arguments that all SQL functions for group limits have. `admit` and `charge` have one more before the last. */
function limitArguments({ group, globalConcurrency, rateLimit }: LeaseRequest): readonly unknown[] {
  return [storedGroup(group), ...limitValues({ concurrency: globalConcurrency, rateLimit })]
}

/** The call of a lease function as an item of a `from` clause, with its parameter values. */
interface LeaseSource {
  readonly text: string
  readonly values: readonly unknown[]
}

/**
 * Wraps the call of a lease function, so that the function runs only if the group's limits admit `request.limit`
 * rows. The wrapper also charges the leased rows to those limits. If the limits do not admit the call, the result is
 * empty: it even lacks the summary row (the header) that a lease function always returns.
 */
export function withinLimits(axis: AxisNames, request: LeaseRequest, source: LeaseSource): LeaseSource {
  const added = limitArguments(request)
  const all = added.map((_, index) => `$${String(source.values.length + index + 1)}`)
  const argumentsWith = (own: string): string => all.toSpliced(-1, 0, own).join(', ')
  const values = [...source.values, ...added, request.limit]
  const leased = 'array(select r.o_seq::bigint from r where r.o_seq is not null)'
  // PostgreSQL evaluates each of these `where` subqueries once, before it produces the rows that they filter.
  // So the SQL function `admit` runs before the lease, and the SQL function `charge` runs after the lease.
  const text = `(with r as materialized (
      select * from ${source.text} where (select ${axis.fn('admit')}(${argumentsWith(`$${String(values.length)}`)})))
    select r.* from r where (select ${axis.fn('charge')}(${argumentsWith(leased)})::text) is not null)`
  return { text, values }
}
