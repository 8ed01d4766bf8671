import { defaultGroup, uniqueSendPrefix } from '@litebus/core/internal'
import { literal, type Names } from '../../sql/names.ts'

/** The `fired_at` of a recurring timer. Packages of version 3 neither fire nor delete such a row, so they cannot end its series. */
export const recurring = "'infinity'::timestamptz"
/** The condition for timers that will fire. */
export const isPending: string = `(fired_at is null or fired_at = ${recurring})`

/** Names a timer in its firings, if it can have several at once. */
export function ownerOf(key: string, contract: string, tenant: string): string {
  return `sha256(convert_to(json_build_array(${key}, ${contract}, ${tenant})::text, 'UTF8'))`
}

/** The condition for triggers that are neither merged nor fired. Unlike one on `fired_at`, it matches no other index. */
export const isTrigger = '(trigger_key is not null and message is not null)'
/** The same rows, for their index by share, which no lookup by key must choose. */
export const isMergeable = '(trigger_key is not null and body is not null)'
/** In a function, true for the row `t` of the timer that its parameters name. */
export const isTimer = 't.key = p_key and t.contract_name = p_contract and t.tenant = p_tenant'
/** The same for the triggers of that timer. */
export const isTriggerOfTimer =
  't.trigger_key = p_key and t.contract_name = p_contract and t.tenant = p_tenant and t.message is not null'
/** The conditions for rows `m`, in the order in which a message passes them. A scan in this order misses none. */
export const timerStages: readonly string[] = ['m.trigger_key is not null', 'm.trigger_key is null']

/** The condition for the timers and triggers of unique sends. */
const isSent = `starts_with(coalesce(trigger_key, key), ${literal(uniqueSendPrefix)})`
/**
 * Each share gets a batch of its own in a merge and in a firing. Unique sends have one per contract and priority, and all
 * other timers have one together. A header named priority can at worst put a send into another share.
 */
export const share: string = `(case when ${isSent} then contract_name || case when strpos(message, '"priority":"high"') > 0 then ' high'
    when strpos(message, '"priority":"low"') > 0 then ' low' else '' end else '' end)`
/** The condition for the rows that this package fires. */
export const isFirable: string = `(${isPending} and trigger_key is null)`

/** Selects the `name` of each share among the triggers or the firable rows, with one index probe for each. */
export function sharesOf({ timer }: Names, rows: string): string {
  const first = `select min(${share}) from ${timer} where ${rows}`
  return `with recursive s(name) as (${first}
    union all select (${first} and ${share} > s.name) from s where s.name is not null) select name from s where name is not null`
}

/** Precedes the contract in the outcome that records the id of a cancelled send. */
export const cancelledSend = 'cancelled send '

/** A `with` clause that deletes rows `t` as `deleted`. Unique sends that had not fired then read as cancelled. */
export function withDeleted({ timer, timerCall }: Names, condition: string): string {
  return `with deleted as (delete from ${timer} t where ${condition} returning t.*), recorded as (
      insert into ${timerCall} as c (id, called_at, outcome) select distinct on (message_id) message_id, clock_timestamp(), '${cancelledSend}' || contract_name
      from deleted where ${isSent} and fired_at is null
      on conflict (id) do update set called_at = excluded.called_at, outcome = excluded.outcome where c.outcome = 'reserved')`
}

/** True for one row `t` of each pending timer: its own, or else its first trigger. */
export function standsForTimer({ timer }: Names): string {
  const others = `select from ${timer} o where o.contract_name = t.contract_name and o.tenant = t.tenant`
  return `${isPending} and (t.trigger_key is null or not (exists (${others} and o.key = t.trigger_key and ${isPending} offset 0)
    or exists (${others} and o.trigger_key = t.trigger_key and ${isTrigger} and o.set_at < t.set_at offset 0)))`
}

/** The contract version of a pending timer, as text. The JSON operators would fail for a header that contains NUL. */
export function versionOfTimer(row: string): string {
  return `substring(${row}.message from '"contractVersion": *([0-9]+)')`
}

/** The number of waiting and leased inbox rows among an array of ids. */
export function countQueued({ inbox }: Names, ids: string): string {
  return `(select count(*) from ${inbox.queue} q where q.seq = any (array(select m.seq from ${inbox.message} m where m.id = any (${ids}))))`
}

/** True if none of them has left the queue. */
export function areAllQueued(names: Names, ids: string): string {
  return `cardinality(${ids}) = ${countQueued(names, ids)}`
}

/**
 * A JSON list of the `id` and `group` of each inbox row among an array of ids that is waiting for its first run, or null.
 * `condition` further restricts the messages `m`.
 */
export function unstartedAmong({ inbox }: Names, ids: string, condition = 'true'): string {
  return `(select json_agg(json_build_object('id', m.id, 'group', coalesce(nullif(q.group_name, ''), ${literal(defaultGroup)})))::text
    from ${inbox.message} m, lateral (select group_name from ${inbox.queue} q
      where q.seq = m.seq and q.attempts = 0 and q.was_released is not true offset 0) q where m.id = any (${ids}) and ${condition})`
}

/** The condition of `TimerStore.isUnderWay`, for an array of ids. */
export function isUnderWay({ inbox }: Names, ids: string): string {
  return `exists (select from ${inbox.message} m,
      lateral (select q.lane from ${inbox.queue} q where q.seq = m.seq offset 0) own,
      lateral (select m.seq union all (select q.seq from ${inbox.queue} q where q.lane = own.lane order by q.seq limit 1)) r,
      lateral (select q.attempts, q.was_released, q.due_at from ${inbox.queue} q where q.seq = r.seq offset 0) q,
      lateral (select o.contract_name, o.has_steps from ${inbox.message} o where o.seq = r.seq offset 0) o
    where m.id = any (${ids}) and o.contract_name = m.contract_name
      and (q.attempts > 0 or o.has_steps or (q.was_released and q.due_at > now())))`
}
