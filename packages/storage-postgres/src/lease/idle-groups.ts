import { assertLeaseRequest, type LeaseBatch, type LeaseRequest } from '@litebus/core/adapter'
import { coalesce, defaultGroup } from '@litebus/core/internal'
import { lanePrefix } from '../schema/current/group-parts.ts'
import { storedGroup } from '../sql/stored-message.ts'
import type { LeaseContext } from './lease-context.ts'

/**
 * How often an idle group still runs its own lease call, instead of relying on the query that checks all idle
 * groups together. Only its own call runs its sweep, and advances the points at which its index scans start.
 */
const ownLeaseMs = 60_000

/**
 * A group counts as idle after this time without work. Until that time has passed, the group runs its own
 * lease calls, which skip the index entries of recently finished rows.
 */
const busyMs = 2000

/**
 * The query that checks all idle groups together always reads its indexes from the beginning, so it becomes
 * slow while an old snapshot keeps vacuum from removing dead rows. If that query takes longer than this twice
 * in a row, the groups poll separately for a minute.
 */
const slowMs = 100

/** Answers the polls of idle groups with one statement. */
interface IdleGroups {
  /**
   * Returns an empty batch if the group is idle and certainly has nothing to lease or recover. Otherwise
   * returns undefined, and the group has to run its own lease call.
   */
  poll(request: LeaseRequest): Promise<LeaseBatch | undefined>
  /** Records the result of a group's own lease call. */
  leased(group: string, batch: LeaseBatch): void
}

/**
 * Creates the {@link IdleGroups} of a store. One query checks all idle groups together. To avoid repeating
 * the rules of leasing, that query reports possible work not only for a due row, but also for any leased row,
 * any row with an ordering key, and any note that a waiting workflow may continue (a wake-up).
 */
export function createIdleGroups({ database, axis, monotonic }: LeaseContext): IdleGroups {
  const idleUntil = new Map<string, number>()
  const busyUntil = new Map<string, number>()
  let restsUntil = Number.NEGATIVE_INFINITY
  let slowReads = 0
  const { queue } = axis
  const wakeUp = axis.axis === 'inbox' ? `case when ${axis.fn('has_wake_ups')}(p_group) then 0 end` : 'null'
  // Each subquery is ordered like the index that it should use. `pg_current_xact_id()` fails on a server that
  // has become a standby, so that idle groups notice a failover.
  const text = `select p_group, (date_part('epoch', (
        select q.due_at from ${queue} q where q.group_name = p_group and q.due_at is not null and q.lane is null
        order by q.due_at limit 1) - clock_timestamp()) * 1000)::text,
      coalesce(
        (select q.seq from ${queue} q where q.group_name = p_group and q.due_at is null and q.lane is null
          order by q.seq + 0 limit 1),
        (select q.seq from ${queue} q where q.lane > ${lanePrefix} and q.lane < ${lanePrefix} || ':'
          order by q.lane, q.seq limit 1), ${wakeUp})::text,
      (date_part('epoch', clock_timestamp() - statement_timestamp()) * 1000)::text, pg_current_xact_id()::text
    from unnest($1::text[]) g(p_group)`
  const read = coalesce(async (groups: readonly string[]) => {
    const rows = await database.poll('poll idle groups', text, [groups])
    slowReads = Number(rows.at(-1)?.[3]) > slowMs ? slowReads + 1 : 0
    if (slowReads > 1) restsUntil = monotonic() + ownLeaseMs
    return rows
  })
  return {
    async poll(request) {
      assertLeaseRequest(request)
      request.signal?.throwIfAborted()
      const { group = defaultGroup } = request
      const now = monotonic()
      if (now < restsUntil || now >= (idleUntil.get(group) ?? now)) return undefined
      const stored = storedGroup(group)
      const [, dueInMs, work] = (await read(stored)).find(([name]) => name === stored) ?? []
      if (work !== null || Number(dueInMs ?? Infinity) <= 0) return undefined
      return {
        envelopes: [],
        parked: 0,
        more: false,
        isGroupIdle: true,
        ...(dueInMs != null && { nextDueInMs: Number(dueInMs) }),
      }
    },
    leased(group, { envelopes, more, withheld = false }) {
      const now = monotonic()
      if (envelopes.length > 0 || more || withheld) busyUntil.set(group, now + busyMs)
      if (now < (busyUntil.get(group) ?? now)) idleUntil.delete(group)
      else idleUntil.set(group, now + ownLeaseMs)
    },
  }
}
