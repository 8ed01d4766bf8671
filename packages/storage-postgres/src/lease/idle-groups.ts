import type { LeaseBatch, LeaseRequest } from '@litebus/core/adapter'
import { assertLeaseRequest, coalesce, defaultGroup } from '@litebus/core/internal'
import { lanePrefix } from '../schema/current/group-parts.ts'
import { storedGroup } from '../sql/stored-message.ts'
import type { LeaseContext } from './lease-context.ts'

/**
 * An idle group normally relies on one query that checks all idle groups together. At this interval, the group
 * runs a full lease call anyway. That call does maintenance that the shared query does not: it runs the group's
 * sweep, and lets later index scans start past the entries of finished rows.
 */
const ownLeaseMs = 60_000

/**
 * A group counts as idle after this time without work, and is then checked by the query that all idle groups share.
 * Switching to that query earlier would be slow: recently finished rows leave dead index entries, which the shared
 * query has to read, but which the group's own lease calls skip.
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
 * Creates the {@link IdleGroups} of a store. One query checks all idle groups together. That query does not
 * duplicate the logic of the SQL function `lease`, and so errs on the side of reporting work. A false alarm
 * only costs an ordinary lease call. The query reports work if the group has any of these:
 *
 * - a due row
 * - a leased row
 * - a row with an ordering key
 * - a wake-up (a note that a waiting workflow may be able to continue)
 */
export function createIdleGroups({ database, axis, monotonic }: LeaseContext): IdleGroups {
  const idleUntil = new Map<string, number>()
  const busyUntil = new Map<string, number>()
  let restsUntil = Number.NEGATIVE_INFINITY
  let slowReads = 0
  const { queue } = axis
  const wakeUp = axis.axis === 'inbox' ? `case when ${axis.fn('has_wake_ups')}(p_group) then 0 end` : 'null'
  // The `order by` of each subquery matches the index that it should use. The query calls `pg_current_xact_id()` only
  // to detect a failover: that call fails if the server has become a standby.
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
