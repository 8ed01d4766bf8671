import { assertLeaseRequest, type LeaseBatch, type LeaseRequest } from '@litebus/core/adapter'
import { allowedCount, limitedBatch } from '@litebus/core/internal'
import type { Leasing } from './lease.ts'
import { limitArguments, NotAdmitted } from './limit-statement.ts'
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
