/* The requests of `enqueue` share one group and run concurrently. These two rules keep that from showing in their messages. */
import type { MessageStore } from '@litebus/core'
import {
  sqlRequests,
  type LeasedEnvelope,
  type LeaseRequest,
  type SeparateLease,
} from '@litebus/core/adapter'
import { withPlannerSettings } from '../database/planner-settings.ts'
import { lineOrder, place } from '../schema/current/line.ts'
import type { AxisNames } from '../sql/names.ts'
import { eachPriority, laneIdOf } from '../sql/stored-message.ts'
import type { LeaseContext } from './lease-context.ts'

type LeaseOrdinary = (request: LeaseRequest) => Promise<SeparateLease>
type Leaser = Pick<MessageStore, 'lease' | 'release'>

/** A search that finds no other contract is followed by a rest of this multiple of its duration. */
const restPerSearch = 10
const repeatDelayMs = 500
/** The planner expects one call per key, and would read and sort all earlier ones for each repeat. */
const byIndex = { enable_seqscan: 'off', enable_bitmapscan: 'off', enable_sort: 'off' }
const soon = `now() + interval '${String(repeatDelayMs)} milliseconds'`

/** After a full batch, the next one leaves out its contracts, until no other contract has a request. */
export function inContractTurns(context: LeaseContext, lease: LeaseOrdinary): LeaseOrdinary {
  let served = new Set<string>()
  let searchAt = -Infinity
  /** Suspects are leased under the whole filter. */
  let suspectsWaiting = false
  return async (request) => {
    if (request.handles === undefined || request.except !== undefined) return lease(request)
    const before = served
    served = new Set()
    const handles = request.handles.filter(({ name }) => !before.has(name))
    const startedAt = context.monotonic()
    if (before.size === 0 || handles.length === 0 || startedAt < searchAt) {
      const leased = await lease(request)
      if (leased.batch.more) served = contractsOf(leased.batch.envelopes)
      suspectsWaiting = leased.suspectsWaiting
      return leased
    }
    try {
      const { batch } = await lease({ ...request, handles })
      if (batch.more && batch.envelopes.length > 0)
        served = new Set([...before, ...contractsOf(batch.envelopes)])
      return { batch: { ...batch, more: true }, suspectsWaiting }
    } finally {
      if (served.size === 0) searchAt = startedAt + restPerSearch * (context.monotonic() - startedAt)
    }
  }
}

function contractsOf(envelopes: readonly LeasedEnvelope[]): Set<string> {
  return new Set(envelopes.map(({ message }) => message.contractName))
}

/** Releases a request, and the rest of its ordering key, while the first call of its idempotency key is unfinished. */
export function withoutEarlyRepeats(context: LeaseContext, leaser: Leaser): Leaser['lease'] {
  return async (request) => {
    const batch = await leaser.lease(request)
    const early = await sortOutRepeats(context, batch.envelopes).catch(async (error: unknown) => {
      await leaser.release(batch.envelopes.map(({ lease }) => lease))
      throw error
    })
    if (early.size === 0) return batch
    const lanes = new Set<string>()
    const waiting = batch.envelopes.filter(({ message }) => {
      const { id, tenantId, orderingKey } = message
      const lane = orderingKey === undefined ? id : laneIdOf(tenantId, orderingKey)
      if (early.has(id)) lanes.add(lane)
      return lanes.has(lane)
    })
    const ready = batch.envelopes.filter((one) => !waiting.includes(one))
    await leaser.release(
      waiting.map(({ lease }) => lease),
      { delayMs: repeatDelayMs },
    )
    if (ready.length === 0) await setRepeatsAside(context)
    return { ...batch, envelopes: ready, nextDueInMs: Math.min(batch.nextDueInMs ?? Infinity, repeatDelayMs) }
  }
}

/** A request `m` with an idempotency key has a UUID of version 8, whose first half is a hash of the key. This fills the second. */
function idOfKey(digit: '0' | 'f'): string {
  return `(left(m.id::text, 19) || repeat('${digit}', 16))::uuid`
}

/** The first call `f` that a request `m` repeats. A dead letter has sent nothing. */
function firstCall({ message, dead }: AxisNames): string {
  return `lateral (
    select f.seq, (f.ordering_key = m.ordering_key) is not true as can_be_passed from ${message} f
    where f.id >= ${idOfKey('0')} and f.id < m.id and f.seq + 0 < m.seq
      and (select true from ${dead} x where x.seq = f.seq) is null
    order by f.id limit 1) f`
}

/** Returns the ids of the early repeats in a batch, and brings back those that were set aside for its first calls. */
async function sortOutRepeats(
  { database, axis }: LeaseContext,
  envelopes: readonly LeasedEnvelope[],
): Promise<ReadonlySet<unknown>> {
  const { message, queue } = axis
  const ids = envelopes.map(({ lease }) => lease.id).filter((id) => id[14] === '8')
  if (ids.length === 0) return new Set()
  const rows = await withPlannerSettings(
    database,
    'find repeated requests',
    byIndex,
  )(
    `with leased as (
      select m.id, f.* from ${message} m left join ${firstCall(axis)} on true where m.id = any ($1::uuid[])
    ), brought_back as (
      update ${queue} q set due_at = ${soon}
      where q.attempts = 0 and q.due_at > ${soon} and q.seq = any (array(
        select r.seq from leased m, lateral (select r.seq from ${message} r where r.id > m.id and r.id <= ${idOfKey('f')} offset 0) r
        where m.seq is null))
    ) select f.id::text from leased f where f.can_be_passed and (select true from ${queue} q where q.seq = f.seq)`,
    [ids],
  )
  return new Set(rows.flat())
}

/**
 * Clears the front of the lines of repeats whose first call has no lease. The lock on that call makes its next lease see them.
 * They also return after a minute, in case it is cancelled or an earlier release takes it.
 */
async function setRepeatsAside({ database, axis }: LeaseContext): Promise<void> {
  const { message, queue } = axis
  await withPlannerSettings(
    database,
    'delay repeated requests',
    byIndex,
  )(
    `update ${queue} set due_at = now() + interval '1 minute', keeps_turn = false where seq = any (array(
      select r.seq from ${eachPriority}, lateral (
          select q.seq from ${queue} q
          where q.group_name = $1 and q.priority = p_priority and not q.is_asleep and ${place} <= ${soon}
          order by ${lineOrder} limit 1000) front,
        lateral (select m.* from ${message} m where m.seq = front.seq and substr(m.id::text, 15, 1) = '8' offset 0) m,
        ${firstCall(axis)},
        lateral (select m.seq from ${queue} q
          where q.seq = f.seq and f.can_be_passed and q.lease_expires_at is null for share skip locked) early,
        lateral (select q.seq from ${queue} q where q.seq = early.seq and q.attempts = 0 for update skip locked) r))`,
    [sqlRequests.group],
  )
}
