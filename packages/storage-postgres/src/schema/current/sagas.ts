import { cancelledByOperator, sagaPrefix } from '@litebus/core/internal'
import { literal, type AxisNames, type Names } from '../../sql/names.ts'
import { laneIdSql, priorityCodes } from '../../sql/stored-message.ts'
import { freeId } from './free-id.ts'
import { leasingSettings, selectsLanes } from './function-parts.ts'
import { membersOf } from './json-members.ts'
import { lineOrder, lineSettings } from './line.ts'
import { hasField, hasSagaKey } from './message-columns.ts'

/** Plans are cached, and may have been made while the tables were empty. */
const settings = 'language plpgsql volatile set enable_seqscan = off'

/** True for a queue row `q` and its message `m` that lacks its business key, and was due when `t` was stored or has been tried. */
export const isUnkeyed: string = `(q.lane is null or not starts_with(q.contract, ${literal(sagaPrefix)})) and not ${hasSagaKey('m')}
      and (q.due_at is null or q.due_at <= t.created_at or q.attempts > 0 or q.was_released)`

/** The `sagaInstance` of a message `m` as `jsonb`, or null. */
export function sagaInstanceOf(axis: AxisNames): string {
  return `(case when ${hasField('m', 'sagaInstance')} then (${membersOf(axis, 'm.metadata')} ->> 'sagaInstance')::jsonb end)`
}

/** Like {@link sagaInstanceOf}, but also finds the instance of a message that leaves its service, as `keyOwnerOf` does. */
export function causingInstanceOf(axis: AxisNames): string {
  return `coalesce(${sagaInstanceOf(axis)},
        case when ${hasField('m', 'sagaRequests')} then (
          select jsonb_build_object('saga', e[1], 'id', e[5], 'key', m.ordering_key)
          from string_to_array(split_part(btrim(${membersOf(axis, 'm.metadata')} ->> 'sagaRequests', '"'), ',', 1), '.') e
          where e[6] = left(encode(sha256(convert_to(m.ordering_key, 'UTF8')), 'hex'), 8) collate "default") end)`
}

/** An instance `s` as JSON text. */
export function sagaJson({ withBody }: { readonly withBody: boolean }): string {
  return `json_build_array(s.saga, s.key, s.tenant, s.id, s.status, s.correlation_id, s.version, s.progress${withBody ? ", encode(s.body, 'base64')" : ''})::text`
}

/** The functions of sagas. */
export function sagaFunctions(names: Names): readonly string[] {
  return [
    unkeyedFunction(names),
    firstUnkeyedFunction(names),
    lockFunction(names),
    saveFunction(names),
    reportFunction(names),
    awaitJobFunction(names),
    deferReportFunction(names),
  ]
}

/** Reads the front of each index of the group, so that a backlog in one hides nothing in the others. */
function unkeyedFunction(names: Names): string {
  const { queue, message } = names.inbox
  const fronts = [
    'q.lane is null and q.due_at is null order by q.seq + 0',
    'q.lane is null and q.due_at is not null order by q.due_at',
    `${selectsLanes} and q.due_at is not null order by q.due_at`,
    ...Object.values(priorityCodes).map(
      (priority) => `q.priority = ${String(priority)} and not q.is_asleep order by ${lineOrder}`,
    ),
  ].map((part) => `(select q.* from ${queue} q where q.group_name = t.group_name and ${part} limit 1000)`)
  return `create or replace function ${names.fn('saga_all_unkeyed')}(p_id uuid) returns text
${lineSettings}
as $litebus$
declare
  t record;
begin
  select m.seq, m.tenant, m.created_at, q.group_name into t from ${message} m
  cross join lateral (select q.group_name from ${queue} q where q.seq = m.seq offset 0) q where m.id = p_id;
  return coalesce((select string_agg(m.id::text, ',') from (${fronts.join('\n    union all ')}) q
    cross join lateral (select m.id, m.tenant, m.metadata from ${message} m where m.seq = q.seq offset 0) m
    where q.seq < t.seq and m.tenant = t.tenant and ${isUnkeyed}), '');
end $litebus$`
}

function firstUnkeyedFunction(names: Names): string {
  return `create or replace function ${names.fn('saga_unkeyed')}(p_id uuid) returns text
language plpgsql volatile
as $litebus$
begin
  return split_part(${names.fn('saga_all_unkeyed')}(p_id), ',', 1);
end $litebus$`
}

/** The advisory lock stands in for a row that does not exist yet. */
function lockFunction(names: Names): string {
  const read = `select ${sagaJson({ withBody: true })} into v_found from ${names.saga} s
  where s.key = p_key and s.saga = p_saga and s.tenant = p_tenant for update;`
  return `create or replace function ${names.fn('saga_lock')}(p_key text, p_saga text, p_tenant text) returns text
${settings}
as $litebus$
declare
  v_found text;
begin
  ${read}
  if found then return v_found; end if;
  perform pg_advisory_xact_lock(hashtextextended(json_build_array(p_key, p_saga, p_tenant)::text, ${literal(names.inbox.lockSeed)}::bigint));
  loop
    ${read}
    -- A restart replaces the row, and a statement that has waited for the old one does not see the new one.
    exit when found or not exists (select from ${names.saga} s where s.key = p_key and s.saga = p_saga and s.tenant = p_tenant);
  end loop;
  return coalesce(v_found, '');
end $litebus$`
}

/** Without an id, it deletes the instance. */
function saveFunction(names: Names): string {
  return `create or replace function ${names.fn('saga_save')}(
  p_key text, p_saga text, p_tenant text, p_id uuid default null, p_status text default null, p_correlation_id text default null,
  p_version integer default null, p_progress json default null, p_body bytea default null, p_jobs uuid[] default null
) returns text
${settings}
as $litebus$
declare
  v_sent integer;
begin
  if p_id is null then
    delete from ${names.saga} s where s.key = p_key and s.saga = p_saga and s.tenant = p_tenant;
    return '';
  end if;
  if p_jobs <> '{}' then
    insert into ${names.sagaJob} (id, sent_id, instance_id, ordering_key, saga, tenant)
    select u.id, u.id, p_id, p_key, p_saga, p_tenant from unnest(p_jobs) u(id)
    where exists (select from ${names.inbox.message} m where m.id = u.id offset 0);
    get diagnostics v_sent = row_count;
    if v_sent < cardinality(p_jobs) then
      p_progress := jsonb_set(p_progress::jsonb, '{pendingJobs}',
        to_jsonb((p_progress ->> 'pendingJobs')::integer - cardinality(p_jobs) + v_sent));
    end if;
  end if;
  insert into ${names.saga} as s (id, ended_at, version, key, saga, tenant, status, correlation_id, progress, body)
  values (p_id, case when p_status in ('completed', 'aborted') then clock_timestamp() end, p_version, p_key, p_saga, p_tenant,
    p_status, p_correlation_id, p_progress, p_body)
  on conflict (key, saga, tenant) do update set ended_at = coalesce(s.ended_at, excluded.ended_at), version = p_version,
    status = p_status, correlation_id = p_correlation_id, progress = p_progress, body = p_body;
  return '';
end $litebus$`
}

/** Flags the queue rows of jobs, so that other messages fire no trigger. `ids` is an SQL array. */
function markAwaited({ inbox }: Names, ids: string): string {
  return `update ${inbox.queue} q set is_awaited = true
    where q.seq = any (array(select a.seq from ${inbox.message} a where a.id = any (${ids})))`
}

/** Runs as the owner, since the role of a step need not be allowed to update the queue. */
function awaitJobFunction(names: Names): string {
  return `create or replace function ${names.fn('saga_await_job')}() returns trigger
${settings} security definer set search_path = pg_catalog, pg_temp
as $litebus$
begin
  ${markAwaited(names, 'array[new.id]')};
  return null;
end $litebus$`
}

/** Queues `saga_report_plain`. As a trigger of the queue, that would fire early if a handler has made all constraints immediate. */
function deferReportFunction(names: Names): string {
  return `create or replace function ${names.fn('saga_defer_report')}() returns trigger
${settings} security definer set search_path = pg_catalog, pg_temp
as $litebus$
begin
  set constraints ${names.sagaReportTrigger} deferred;
  update ${names.sagaJob} j set id = j.id where j.id = (select m.id from ${names.inbox.message} m where m.seq = old.seq);
  return null;
end $litebus$`
}

/** A trigger, so that the report commits with the end of the job, whoever ends it. It must not fail, whatever the job contains. */
function reportFunction(names: Names): string {
  const { sagaJob, inbox } = names
  return `create or replace function ${names.fn('saga_report')}() returns trigger
${leasingSettings} security definer set search_path = pg_catalog, pg_temp
as $litebus$
declare
  v_is_plain boolean := tg_relid = ${literal(sagaJob)}::regclass;
  v_id uuid;
  v_outcome jsonb := '{}';
  m record;
begin
  if v_is_plain then
    v_id := new.id;
  else
    v_id := (select j.id from ${inbox.message} j where j.seq = new.seq);
  end if;
  delete from ${sagaJob} w where w.id = v_id returning w.* into m;
  if not found then return null; end if;
  if v_is_plain then
    v_outcome := jsonb_build_object('result', '');
  elsif tg_relid = ${literal(inbox.dead)}::regclass then
    -- A compensation must not wait behind the failure that causes it.
    update ${inbox.dead} x set blocks = false where x.seq = new.seq and new.lane is not null;
    if new.code <> ${literal(cancelledByOperator.code)} then
      v_outcome := jsonb_build_object('failure',
        jsonb_build_object('category', new.category, 'code', new.code, 'text', new.failures -> -1 -> 'm'));
    end if;
  elsif new.moved_to is not null then
    insert into ${sagaJob} (id, sent_id, instance_id, ordering_key, saga, tenant)
    values (new.moved_to, m.sent_id, m.instance_id, m.ordering_key, m.saga, m.tenant) on conflict do nothing;
    return null;
  else
    v_outcome := jsonb_build_object('result', new.result, 'resultVersion', new.result_version);
  end if;
  perform ${inbox.fn('append_one_full')}(${freeId(inbox.message, `'job ' || m.sent_id::text`)},
    j.contract_version, ${literal(sagaPrefix)} || m.saga || ':' || j.contract_name,
    convert_to(jsonb_strip_nulls(jsonb_build_object('instanceId', m.instance_id, 'messageId', m.sent_id, 'orderingKey', j.ordering_key) || v_outcome)::text
      || chr(10), 'UTF8') || coalesce(j.body, ''),
    m.tenant,
    '{' || concat_ws(',', '"group":' || to_json(m.saga)::text, '"sagaRequests":' || (members ->> 'sagaRequests'),
      '"correlationId":' || (members ->> 'correlationId'),
      '"causationId":' || to_json(m.sent_id)::text, '"headers":' || (members ->> 'headers')) || '}',
    j.trace, m.saga, j.correlation_id, m.ordering_key, ${laneIdSql('m.saga')},
    null, null, null, false, false, m.sent_id::text, null, null)
  from ${inbox.message} j, ${membersOf(inbox, 'j.metadata')} members where j.id = v_id;
  return null;
end $litebus$`
}
