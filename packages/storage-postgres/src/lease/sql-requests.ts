/*
 * Each call of the SQL function `enqueue` stores a row, which this file calls a request. A worker leases the
 * request, and turns it into a message. The requests of all contracts share one group, and are processed
 * concurrently. That causes two problems, which this file solves with two extra rules for leasing:
 *
 * - A backlog of one contract would delay all others. `inContractTurns` lets the contracts take turns.
 * - Two requests can have the same idempotency key. The later request (the repeat) could become a message
 *   before the earlier one does, and the repeat's payload would win. `withoutEarlyRepeats` makes the repeat
 *   wait.
 */
import type { MessageStore } from '@litebus/core'
import type { LeasedEnvelope, LeaseRequest, SeparateLease } from '@litebus/core/adapter'
import { sqlRequests } from '@litebus/core/internal'
import { withPlannerSettings } from '../database/planner-settings.ts'
import { lineOrder, place } from '../schema/current/line.ts'
import type { AxisNames } from '../sql/names.ts'
import { eachPriority, laneIdOf } from '../sql/stored-message.ts'
import type { LeaseContext } from './lease-context.ts'

type LeaseOrdinary = (request: LeaseRequest) => Promise<SeparateLease>
type Leaser = Pick<MessageStore, 'lease' | 'release'>

/**
 * Limits the time that `inContractTurns` spends on searches that find little. After a full batch, that function
 * searches for rows whose contracts were not in the batch, to give them a turn. If such a search does not fill a
 * batch, its duration is multiplied by this factor, and no further search starts within that time. A search of 20
 * ms thus runs at most every 200 ms.
 */
const restPerSearch = 10
const repeatDelayMs = 500
/**
 * Planner settings that force index scans. Several calls of the SQL function `enqueue` can store rows with the same
 * idempotency key, and we look up the first of those rows. The planner expects a single row per key, so without these
 * settings it would read and sort all earlier rows of the key in each lookup.
 */
const byIndex = { enable_seqscan: 'off', enable_bitmapscan: 'off', enable_sort: 'off' }
const soon = `now() + interval '${String(repeatDelayMs)} milliseconds'`

/**
 * Lets contracts take turns among the rows that the SQL function `enqueue` has stored. After a full batch, the next
 * lease call leaves out the contracts of that batch. Once no other contract has a row, all contracts are included
 * again.
 */
export function inContractTurns(context: LeaseContext, lease: LeaseOrdinary): LeaseOrdinary {
  let served = new Set<string>()
  let searchAt = -Infinity
  /**
   * Whether suspects are waiting. Only lease calls that include all contracts update this value. Other calls can miss
   * suspects, and their findings are not used to lease any.
   */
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

/**
 * Wraps `lease` so that, among calls of the SQL function `enqueue` with one idempotency key, the first call wins.
 *
 * Each call stores a row, which a worker later turns into a message. If a leased row repeats the key of an earlier
 * row that is still unfinished, the leased row is released again, with a short delay. The later rows of its
 * ordering key are released with it.
 */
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

/**
 * SQL for the lowest or highest id that a row can have if it has the same idempotency key as the row `m`. The SQL
 * function `enqueue` gives such rows UUIDs of version 8, whose first half is a hash of the key. This fills the second
 * half with one hexadecimal digit: `'0'` for the lowest id, or `'f'` for the highest.
 */
function idOfKey(digit: '0' | 'f'): string {
  return `(left(m.id::text, 19) || repeat('${digit}', 16))::uuid`
}

/**
 * Builds SQL that finds (alias `f`) the first earlier request with the same idempotency key as the request `m`. A
 * request is a row that the SQL function `enqueue` stores, and that a worker later turns into a message. Dead-lettered
 * requests are left out, because they never became messages.
 */
function firstCall({ message, dead }: AxisNames): string {
  return `lateral (
    select f.seq, (f.ordering_key = m.ordering_key) is not true as can_be_passed from ${message} f
    where f.id >= ${idOfKey('0')} and f.id < m.id and f.seq + 0 < m.seq
      and (select true from ${dead} x where x.seq = f.seq) is null
    order by f.id limit 1) f`
}

/**
 * Returns the ids of the rows in a batch that repeat the idempotency key of an earlier, unfinished row. Such
 * repeats exist because the SQL function `enqueue` stores a row for every call. The key is applied only when a
 * worker turns the row into a message.
 *
 * The query also brings postponed repeats forward. `setRepeatsAside` may postpone repeats by a minute while the
 * original row with their idempotency key waits. If the original is in this batch, it is about to be handled, so the
 * delay of its repeats is cut to `repeatDelayMs`.
 */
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
 * The SQL function `enqueue` stores a row even if an earlier row (the original) has the same idempotency key. Such a
 * row is a repeat. This function delays the repeats at the front of the queue by a minute, so that they do not fill
 * every batch. It delays only repeats whose original is not leased yet.
 *
 * Repeats rarely wait the full minute, because `sortOutRepeats` shortens their delay when the original is leased.
 * (That does not happen if the original is cancelled.)
 * `sortOutRepeats` can see only a committed delay, so this statement locks the original to keep it from being leased
 * before the commit.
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
