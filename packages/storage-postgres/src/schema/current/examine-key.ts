/*
 * The order of keys: how the SQL function `lease` treats rows with an ordering key.
 *
 * Problem. The messages of one key must run one after another, in the order of their sequence numbers,
 * although many processes lease at once. Senders must not wait for a lock on the key. And a key that cannot
 * run, perhaps with a million rows, must not slow down the search for the rows of other keys.
 *
 * Terms.
 * - The line is the index in which a lease call searches for ready rows, oldest first.
 * - A lane is an ordering key within its group and tenant. Its mutex is an advisory lock that lease calls and
 *   claims take without waiting. Senders never take it.
 * - A run is a series of consecutive rows of one key that one call leases. The processor handles them in
 *   order.
 * - A row is asleep if it has been taken out of the line, because an earlier row of its key has to go first.
 * - The anchor is the row that stays in the line for the sleeping rows of its key, normally the first row
 *   without a lease. Whatever deletes an anchor wakes the next row.
 *
 * A row at the front of the line only proposes its key. The call takes the key's mutex, and reads the first
 * rows of the key again with a new snapshot. Only that read decides what is leased, so a mistake in the line
 * can delay a row, but cannot reorder it.
 *
 * Most keys have a single row, and `confirmSingles` checks those together. A busy key also has a scan position among
 * its own rows, so that this read skips the rows that have been deleted.
 *
 * Invariant. A key has at most one run at a time, and a run starts at the key's first committed row in the
 * queue. A dead letter of the key prevents any run, unless `onKeyDeadLetter` is `skip`.
 *
 * Example. A key has rows 1 to 5, and a run may have two rows (`maxPerKey`).
 * - A call meets row 1, takes the mutex, and leases the run 1, 2. Row 3 becomes the anchor. It stays in the
 *   line, but its column `behind_seq` makes other calls pass over it until that run has ended. Rows 4 and 5
 *   are put to sleep when a call meets them.
 * - Row 1 succeeds. Row 2 fails, and is to be retried in an hour.
 * - The next call meets row 3, reads the key, and finds that row 2 comes first and is not due. Row 2 becomes
 *   the anchor, and row 3 falls asleep too. For the next hour, no call reads these rows.
 * - Then a call leases row 2, alone because it is a retry, and wakes row 3 as the new anchor.
 *
 * These rules ensure that no row sleeps forever:
 * 1. A sender never locks a key, and its row is always awake.
 * 2. Only a lease call that holds the key's mutex puts rows to sleep.
 * 3. The anchor is the key's first row without a lease, or its blocking dead letter. Rows fall asleep only while the
 *    lease holds the anchor's row lock.
 * 4. A lease that takes a run makes the next row the anchor. If that row is locked, the last row of the run is the
 *    anchor.
 * 5. Whatever deletes an anchor wakes the key's first remaining row, through the trigger `wake_key`.
 * 6. A sleeping row may stay asleep while it is leased, if a ready anchor follows it. A retry, a release and a lost
 *    lease wake it.
 *
 * Choices.
 * - The anchor follows the run, and is not part of it. Marking a leased row would fail its handler at REPEATABLE READ,
 *   and a wake-up in that transaction would miss newer rows. In return, a lease passes one anchor for each run in
 *   flight.
 * - Sleeping changes an indexed column, so it cannot be a HOT update. In a backlog of few keys, it costs one more write
 *   for nearly every row. If these rows stayed awake, each lease would have to read past all of them, or a message of
 *   another key would wait for the whole backlog.
 * - The mutexes are 1,024 advisory locks, so that most keys need no row. A key gets a row for its position when it has
 *   a backlog, or after about 32 rows. The repair pass deletes that row when it has been idle for five minutes.
 */
import type { AxisNames } from '../../sql/names.ts'
import { block, sql } from './blocks.ts'
import { blockingLetters, failureRecord, rowsOfLane, withFailure } from './function-parts.ts'
import { isOver, place, rowsWithMessages } from './line.ts'
import { leasedRowsOfLane } from './lost-leases.ts'
import { causingInstanceOf } from './sagas.ts'

/** Lanes share this many mutexes, so that a lease cannot fill the lock table of the server. */
export const laneMutexCount = 1024

/** Takes the mutex of a lane without waiting. */
export function laneMutex({ laneLockClass }: AxisNames, lane: string): string {
  return `pg_try_advisory_xact_lock(${String(laneLockClass)}, hashtext(${lane}) & ${String(laneMutexCount - 1)})`
}

/**
 * True if a waiting row `q` is a suspect. One lost lease makes none, since most crashes are not caused by the message,
 * unless `maxAttempts` is 2 or less.
 */
export const isSuspect = 'q.losses > (p_max_attempts > 2)::integer and q.attempts < p_max_attempts'

/** What a lease can do with a row `q`, apart from its key. */
export const stateOfRow: string = `case when q.lease_expires_at is not null then case when ${isOver()} then 'lost' else 'leased' end
        when q.due_at > v_now or not m.is_wanted or q.priority <> p_priority then 'waiting' when q.losses = 0 then 'ready'
        when q.attempts >= p_max_attempts then 'exhausted'
        when ${isSuspect} then 'suspect' else 'ready' end`

/** What {@link examineKey} passes on to {@link recordKeys}. */
export const keyVariables: string = sql`
  -- One element per examined key.
  v_lanes text[] collate "C" := '{}';
  v_anchors bigint[]; -- its row that stays in the line
  v_behind bigint[]; -- the last row of its run
  v_run_from bigint[]; -- the first row of its new run, if the key has a scan position
  v_turn_runs integer[]; -- the runs of its turn so far, unless that is over
  v_turn_places timestamptz[]; -- the place of that turn
  -- Rows of all keys.
  v_sleepers tid[]; -- leave the line
  v_woken bigint[]; -- return to the line with their lease
  v_leased_anchors bigint[] := '{}'; -- are leased, and wake their key when they end`

/**
 * The part of `lease` for a row `v_row` with an ordering key, whose mutex it holds. The row only proposes its key: the
 * snapshot of the cursor is older than the mutex, so the key is read again.
 */
export function examineKey(names: AxisNames): string {
  return block(
    {
      name: 'examine_key',
      purpose:
        'The row proposes its key, which is read again under its mutex. Rows that must wait leave the line.',
      variables: [
        'v_slot integer',
        'v_key record',
        'v_window integer',
        'v_locked tid[]',
        'v_anchor bigint',
        'v_sender jsonb',
      ],
    },
    sql`
    v_slot := array_position(v_lanes, v_row.lane);
    if v_slot is null or v_row.seq = v_deferred[v_slot] then
      v_slot := coalesce(v_slot, cardinality(v_lanes) + 1);
      v_lanes[v_slot] := v_row.lane;
      v_deferred[v_slot] := null;
      v_run_from[v_slot] := null;
      ${readKey(names)}
      if v_key.running is null and v_key.is_blocked then
        ${passToSuccessor(names)}
      elsif v_key.running is null and v_key.states[1] = v_leasable
        and (v_source <> 'line' or v_key.places[1] is null or v_key.places[1] <= v_row.place) then
        ${takeRun(names)}
      else
        ${chooseAnchor(names)}
      end if;
      v_anchors[v_slot] := v_anchor;
      v_behind[v_slot] := v_key.running;
      -- Behind the dead letter of a saga instance, a row that has just committed may be of its successor.
      if v_row.seq > coalesce(v_anchor, v_sleep_after[v_slot]) and v_sender is null then
        -- In a backlog of many keys, each of its later rows would be met by another call.
        v_locked := array(select q.ctid from ${names.queue} q where q.ctid = any (array(
            select q.ctid from ${names.queue} q where ${rowsOfLane('v_row.lane', 'v_row.seq + 1')} order by q.lane, q.seq limit v_sleep_ahead))
          and q.is_asleep::integer = 0 and q.lease_expires_at is null for update skip locked);
        v_sleepers := v_sleepers || v_locked;
        v_steps := v_steps + cardinality(v_locked);
      end if;
    end if;
    if v_row.seq > coalesce(v_anchors[v_slot], v_sleep_after[v_slot]) then
      v_sleepers := v_sleepers || v_row.tid;
      v_steps := v_steps + 1;
    end if;`,
  )
}

/** True for a row that is the only one of its key, if that has no dead letter. `safeFrom` is the key's position or null. */
export function isSingle(names: AxisNames, row: string, safeFrom: string): string {
  return `((select o.seq from ${names.queue} o
          where (o.lane, o.seq) >= (${row}.lane, least(coalesce(${safeFrom}, 0), ${row}.seq)) and o.lane <= ${row}.lane
            and o.seq <> ${row}.seq order by o.lane, o.seq limit 1) is null
        and not exists (${blockingLetters(names, `${row}.lane`)} offset 0))`
}

/** {@link isSingle} for a row `q` of the cursor. It spares the search in a key whose last run had several rows. */
export function looksSingle(names: AxisNames): string {
  return `coalesce(
        (select t.run_from = t.run_to and ${isSingle(names, 'q', 't.safe_from')} from ${names.lane} t where t.lane = q.lane),
        ${isSingle(names, 'q', 'null')})`
}

/**
 * Most keys have one row, and a statement for each would triple their cost. So the cursor takes the rows that look single,
 * and this reads all their keys again, under the mutexes. A row that is no longer single is left for the next call.
 */
export function confirmSingles(names: AxisNames): string {
  return block(
    {
      name: 'confirm_single_rows',
      purpose: 'Drop the chosen rows that are no longer alone in their keys.',
      variables: ['v_slot integer', 'v_single record'],
    },
    sql`
    if v_single_seqs is not null then
      for v_single in
        select u.seq, u.lane, t.lane is not null as has_position, ${isSingle(names, 'u', 't.safe_from')} as is_confirmed
        from unnest(v_single_seqs, v_single_lanes) u(seq, lane)
          left join lateral (select t.lane, t.safe_from from ${names.lane} t where t.lane = u.lane offset 0) t on true
      loop
        v_slot := cardinality(v_lanes) + 1;
        v_lanes[v_slot] := v_single.lane;
        v_behind[v_slot] := v_single.seq;
        v_run_from[v_slot] := case when v_single.is_confirmed
          and (v_single.has_position or ${isSampled('v_single.seq', '1')}) then v_single.seq end;
        continue when v_single.is_confirmed;
        v_tids := array_remove(v_tids, v_tids[array_position(v_seqs, v_single.seq)]);
        v_seqs := array_remove(v_seqs, v_single.seq);
        v_has_dropped := true;
      end loop;
      v_single_seqs := null;
      v_single_lanes := null;
    end if;`,
  )
}

/** Gives a key its position after about 32 rows, without a counter for each key. */
function isSampled(seq: string, runLength: string): string {
  return `hashint8(${seq}) & 31 < ${runLength}`
}

/**
 * Reads the rows for one run, and one more. Within one snapshot, a failed row is either still leased or a dead letter.
 * A key that cannot run now is met again whenever it gets a row, so only its first rows are read.
 */
function readKey(names: AxisNames): string {
  const isBlocked = `p_policy <> 'skip' and exists (${blockingLetters(names, 'v_row.lane')})`
  const rowsOfKey = `from ${rowsWithMessages(names)}
              where ${rowsOfLane('v_row.lane', 'least(coalesce(t.safe_from, 0), v_row.seq)')} order by q.lane, q.seq`
  const withPosition = `from (select) one left join ${names.lane} t on t.lane = v_row.lane`
  return block(
    { name: 'read_key', purpose: 'Read the first rows of the key into v_key, and find its run in flight.' },
    sql`
    select case when ${isBlocked} or (
        select q.lease_expires_at is null and (not m.is_wanted or q.priority <> p_priority
          or v_source = 'line' and not q.is_asleep and ${place} > v_row.place)
        ${rowsOfKey} limit 1)
      then 1 else least(p_per_key, p_limit - cardinality(v_seqs)) end into v_window ${withPosition};
    select k.*, t.run_to, ${isBlocked} as is_blocked into v_key
    ${withPosition} cross join lateral (
      select array_agg(r.seq) as seqs, array_agg(r.tid) as tids, array_agg(r.bytes) as sizes,
        array_agg(r.state) as states, array_agg(r.place) as places, array_agg(r.has_failed) as has_failed,
        max(r.seq) filter (where r.state in ('leased', 'lost')) as running
      from (
        select q.seq, q.ctid as tid, q.attempts > q.losses as has_failed, m.bytes, ${stateOfRow} as state,
          case when not q.is_asleep then ${place} end as place
        ${rowsOfKey} limit v_window + 1) r) k;
    if v_key.seqs[v_window + 1] < coalesce(v_key.run_to, 9e18::bigint)
      and v_key.running is null and not v_key.is_blocked and v_key.states[1] <> 'waiting' then
      -- Rows that were requeued or committed late can hide a run in flight behind them.
      select (${leasedRowsOfLane(names, 'v_row.lane', 'v_key.seqs[1]', '0')} limit 1), ${isBlocked}
      into v_key.running, v_key.is_blocked;
    end if;`,
  )
}

/** Takes the first rows of the key, up to one that cannot run or is locked. The row after them becomes the anchor. */
function takeRun({ queue }: AxisNames): string {
  return block(
    {
      name: 'take_run',
      purpose: 'Choose consecutive rows of the key. The row after them becomes the anchor.',
      variables: ['v_length integer := 0'],
    },
    sql`
    -- A retried row runs alone: if it failed again, the rows behind it would have to be released.
    if v_key.has_failed[1] then v_window := 1; end if;
    v_locked := array[v_row.tid];
    if v_key.tids <> v_locked then
      v_locked := array(select q.ctid from ${queue} q where q.ctid = any (v_key.tids[:v_window + 1]) for update skip locked);
    end if;
    while v_length < v_window and v_bytes_left > 0 and v_key.states[v_length + 1] = v_leasable
      and v_key.tids[v_length + 1] = any (v_locked)
    loop
      v_length := v_length + 1;
      v_seqs := v_seqs || v_key.seqs[v_length];
      v_tids := v_tids || v_key.tids[v_length];
      v_bytes_left := v_bytes_left - v_key.sizes[v_length];
    end loop;
    if v_length > 0 then
      v_runs := v_runs + 1;
      v_key.running := v_key.seqs[v_length];
      if v_key.tids[v_length + 1] = any (v_locked) then
        v_anchor := v_key.seqs[v_length + 1];
        if p_runs_per_turn > 1 and v_key.states[v_length + 1] = 'ready' then
          v_turn_places[v_slot] := v_row.place;
          v_turn_runs[v_slot] := (select nullif((coalesce(q.turn_runs, 0) + 1) % p_runs_per_turn, 0)
            from ${queue} q where q.seq = v_key.seqs[1]);
        end if;
        if p_suspects is not null and v_key.states[2] = 'suspect' then v_suspects := array[v_anchor]; end if;
      elsif cardinality(v_key.seqs) > v_length then
        v_leased_anchors := v_leased_anchors || v_key.running;
      end if;
      -- A lost run is found through a ready anchor. Without one, its own rows must be in the line.
      if (v_anchor is null or v_key.states[v_length + 1] <> 'ready') and array_position(v_key.places, null) > 0 then
        v_woken := v_woken || v_key.seqs[:v_length];
      end if;
      if v_key.run_to is not null or v_anchor is not null or ${isSampled('v_key.running', 'v_length')} then
        v_run_from[v_slot] := v_key.seqs[1];
      end if;
    end if;`,
  )
}

/** For a key that does not run now: its first row without a lease stays in the line for all later ones. */
function chooseAnchor({ queue }: AxisNames): string {
  return block(
    {
      name: 'choose_anchor',
      purpose: 'The key cannot run now. Its first row without a lease stays in the line.',
    },
    sql`
    select q.seq into v_anchor from ${queue} q where q.seq = (
      select q.seq from ${queue} q where ${rowsOfLane('v_row.lane', 'v_key.seqs[1]')} and q.lease_expires_at is null
      order by q.lane, q.seq limit 1) for update skip locked;
    if v_key.running is not null then
      perform from ${queue} q where q.seq = v_key.running and ${isOver()};
      if found then v_lost := v_lost || v_key.running; end if;
    elsif v_anchor = v_key.seqs[1] then
      case v_key.states[1]
        when v_leasable then v_deferred[v_slot] := v_anchor;
        when 'suspect' then v_suspects := v_suspects || v_anchor;
        when 'exhausted' then v_exhausted := v_exhausted || v_anchor; v_steps := v_steps + 1;
        else null;
      end case;
    end if;`,
  )
}

/** A dead letter does not block a later saga instance of its key. What its own instance has queued behind it must still not run. */
function passToSuccessor(names: AxisNames): string {
  const { queue, message, dead } = names
  const sender = `(select ${causingInstanceOf(names)} from ${message} m where m.seq = q.seq)`
  // Both ends of the key are searched, since the backlog of the failed instance can have any length.
  const senders = (order: 'asc' | 'desc'): string => `(select ${sender} as sender from ${queue} q
        where ${rowsOfLane('v_row.lane', 'v_row.seq')} order by q.lane ${order}, q.seq ${order} limit 5000)`
  const isOwn = `${sender} -> 'id' = v_sender -> 'id'`
  const rowsOfKey = `from ${queue} q where ${rowsOfLane('v_row.lane', 'v_key.seqs[1]')}`
  return block(
    {
      name: 'pass_to_successor',
      purpose: 'If a later saga instance waits, dead-letter the rows of the failed one, and open the key.',
      variables: ['v_letter bigint'],
    },
    sql`
    select d.seq, s.sender into v_letter, v_sender from ${dead} d cross join lateral (
      select ${causingInstanceOf(names)} as sender, m.ordering_key from ${message} m where m.seq = d.seq offset 0) s
    where d.lane = v_row.lane and d.blocks and s.sender ->> 'key' = s.ordering_key collate "default" limit 1;
    if v_sender is not null and exists (
      select from (${senders('desc')}
        union all ${senders('asc')}) s
      where s.sender -> 'saga' = v_sender -> 'saga' and s.sender -> 'key' = v_sender -> 'key'
        and s.sender ->> 'id' > v_sender ->> 'id' collate "C")
    then
      ${parkRows(names, isOwn)}
      update ${dead} x set blocks = false
      where x.seq = (select d.seq from ${dead} d where d.seq = v_letter for no key update skip locked)
        and not exists (select ${rowsOfKey} and ${isOwn});
      v_has_dropped := v_has_dropped or found;
      select q.seq into v_anchor from ${queue} q
      where q.seq = (select q.seq ${rowsOfKey} order by q.lane, q.seq limit 1) for update skip locked;
    else
      ${stopBehindLetter(names)}
    end if;`,
  )
}

/** Applies `block` or `park`. Rows sleep behind a dead letter only under its lock, so that its removal cannot miss them. */
function stopBehindLetter(names: AxisNames): string {
  return block(
    { name: 'stop_behind_dead_letter', purpose: 'Block the key, or dead-letter its rows.' },
    sql`
    if p_policy = 'block' then
      perform from (${blockingLetters(names, 'v_row.lane')} limit 1 for key share skip locked) d;
      if found then v_sleep_after[v_slot] := 0; end if;
    else
      ${parkRows(names, 'm.is_wanted')}
    end if;`,
  )
}

function parkRows(names: AxisNames, condition: string): string {
  const parked = failureRecord({
    attempt: 'x.attempts',
    category: `'UNKNOWN'`,
    code: `'KEY_PARKED'`,
    at: 'v_now',
  })
  return block(
    { name: 'park_rows', purpose: 'Dead-letter waiting rows of the key.', variables: ['v_count bigint'] },
    sql`
    with x as (
      delete from ${names.queue} q where q.seq = any (array(
        select q.seq from ${rowsWithMessages(names)}
        where ${rowsOfLane('v_row.lane', 'v_key.seqs[1]')} and q.lease_expires_at is null and ${condition}
        order by q.lane, q.seq limit 1000 for update of q skip locked))
      returning q.seq, q.lane, q.attempts, q.first_failure_at, q.failures
    ) insert into ${names.dead} (seq, ended_at, attempts, blocks, lane, category, code, first_failure_at, failures)
    select x.seq, v_now, x.attempts, false, x.lane, 'UNKNOWN', 'KEY_PARKED',
      coalesce(x.first_failure_at, v_now), ${withFailure('x.failures', parked)}
    from x;
    get diagnostics v_count = row_count;
    v_parked := v_parked + v_count;
    v_steps := v_steps + v_count;`,
  )
}

/**
 * Writes the sleepers, anchors and positions, after the leases: a row that was leased after all has a new `ctid`, and does
 * not fall asleep. The anchor of a new run takes the place of its key until the turn is over. Then it goes to the back of the
 * line, so that busy keys take turns.
 */
export function recordKeys({ queue, lane }: AxisNames): string {
  return block(
    {
      name: 'record_keys',
      purpose: 'Write the sleeping rows, the anchors and the scan positions of the examined keys.',
    },
    sql`
    if v_sleepers is not null then
      update ${queue} q set is_asleep = true, is_anchor = false, behind_seq = null where q.ctid = any (v_sleepers);
    end if;
    for v_at in 1..cardinality(v_lanes) loop
      continue when v_anchors[v_at] is null;
      update ${queue} q set is_anchor = true, is_asleep = false, behind_seq = v_behind[v_at],
        turn_runs = v_turn_runs[v_at],
        queued_at = case when v_turn_runs[v_at] is not null then v_turn_places[v_at]
          when q.is_asleep or v_run_from[v_at] is not null then clock_timestamp() else q.queued_at end
      where q.seq = v_anchors[v_at]
        and (q.is_asleep or not q.is_anchor or v_run_from[v_at] is not null or q.behind_seq is distinct from v_behind[v_at]);
    end loop;
    if cardinality(v_lanes) > 0 and v_generation is not null then
      insert into ${lane} as t (lane, generation, run_from, run_to, safe_from, pending_from, pending_xid, used_at)
      select u.lane, v_generation, u.run_from, u.run_to, 0, least(u.run_to, v_sequence) + 1,
        pg_current_xact_id()::text::bigint, v_now
      from unnest(v_lanes, v_run_from, v_behind) u(lane, run_from, run_to) where u.run_from is not null
      on conflict (lane) do update set generation = excluded.generation, run_from = excluded.run_from,
        run_to = excluded.run_to, used_at = excluded.used_at,
        safe_from = case when t.pending_xid <= v_xmin then least(t.pending_from, excluded.run_from) else t.safe_from end,
        pending_from = case when t.pending_xid > v_xmin then t.pending_from else excluded.pending_from end,
        pending_xid = case when t.pending_xid > v_xmin then t.pending_xid else excluded.pending_xid end;
    end if;`,
  )
}
