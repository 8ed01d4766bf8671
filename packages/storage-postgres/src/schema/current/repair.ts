import type { AxisNames } from '../../sql/names.ts'
import { blockingLetters, rowsOfLane } from './function-parts.ts'
import { lanePrefix } from './group-parts.ts'
import {
  filterParameters,
  isInLine,
  isScanned,
  lineOrder,
  lineParameters,
  lineSettings,
  place,
  rowsWithMessages,
} from './line.ts'
import { deleteIdleCounters } from './tenant-counters.ts'

/** Keys that one call checks. */
const portion = '500'

/**
 * Checks the first rows of the keys after `p_cursor`, and returns to the line those that no scan would reach. That happens
 * if a row was deleted with triggers off, a due time was moved below `p_low`, or the policy is no longer `block`. Only the
 * first is a lost wake-up, and counts as `repaired`.
 */
export function repairFunction(names: AxisNames): string {
  const { queue, lane } = names
  const isBlocked = `exists (${blockingLetters(names, 'h.lane')} offset 0)`
  const ahead = `from ${queue} q where ${isInLine} and ${place} > v_now`
  const isQueuedAhead = 'q.queued_at > clock_timestamp()'
  return `create or replace function ${names.fn('repair')}(
  ${filterParameters}, p_policy text, p_low timestamptz, p_cursor text, ${lineParameters}
) returns json
${lineSettings}
as $litebus$
declare
  v_now timestamptz := clock_timestamp();
  v_start text := ${lanePrefix};
  v_end text := v_start || ':';
  v_result json;
begin
  with recursive h(lane, seq, n) as (
    select greatest(p_cursor collate "C", v_start), null::bigint, 0
    union all
    select q.lane, q.seq, h.n + 1 from h cross join lateral (
      select q.lane, q.seq from ${queue} q where q.lane > h.lane and q.lane < v_end order by q.lane, q.seq limit 1) q
    where h.n < ${portion}
  ), stuck as materialized (
    select h.seq, not ${isBlocked} and not exists (
      select from ${queue} q where ${rowsOfLane('h.lane', 'h.seq')} and q.is_asleep::integer = 0 offset 0) as is_lost
    from h cross join lateral (
      select from ${rowsWithMessages(names)}
      where q.seq = h.seq and (q.is_asleep or ${place} < p_low and q.priority = p_priority and ${isScanned})
        and (q.lease_expires_at > v_now) is not true
        and m.is_wanted and not (p_policy = 'block' and ${isBlocked})
      for update of q skip locked) r
  ), woken as (
    update ${queue} q set is_asleep = false, is_anchor = true, queued_at = clock_timestamp()
    where q.seq = any (array(select s.seq from stuck s))
  ) select json_build_object('woken', count(*), 'repaired', count(*) filter (where s.is_lost),
      'cursor', coalesce((select h.lane from h where h.n = ${portion}), '')) into v_result from stuck s;
  -- If the clock was set back, rows that are ready have places in the future.
  perform from (select q.queued_at ${ahead} order by ${lineOrder} limit ${portion}) q where ${isQueuedAhead} limit 1;
  if found then
    update ${queue} q set queued_at = clock_timestamp() where q.seq = any (array(
      select q.seq ${ahead} and ${isQueuedAhead} order by ${lineOrder} limit 20000 for update skip locked));
  end if;
  -- Deleting the position of an idle key is always safe: the key is then read from its start.
  delete from ${lane} t where t.lane = any (array(
    select t.lane from ${lane} t where t.lane > v_start and t.lane < v_end and t.used_at < v_now - interval '5 minutes'
    order by t.lane limit 20000 for update skip locked));
  ${deleteIdleCounters(names)}
  return v_result;
end $litebus$`
}
