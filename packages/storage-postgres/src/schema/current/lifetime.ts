/* The functions that record the `lifetime` of a job, which `lifetime-parts.ts` describes. */
import type { Names } from '../../sql/names.ts'
import { leasingSettings, onePlan, rowsOfLane } from './function-parts.ts'
import { isStopping, withParentOnCancel } from './lifetime-parts.ts'
import { wakeUp } from './line.ts'
import { selectSteps } from './step-rows.ts'
import { endStoppingFunction } from './stopping.ts'

/** The functions for the lifetime of workflows. */
export function lifetimeFunctions(names: Names): readonly string[] {
  return [openJob(names), keepLifetime(names), endStoppingFunction(names)]
}

/**
 * Returns `lost`, `busy`, or the job with its accepted payload and then its steps. Only the first call for a job writes its message, which the sender
 * of a signal may hold. So no later statement of a run has to wait for that row. `p_terms` is null for a resumable handler.
 */
function openJob(names: Names): string {
  const { inbox, step } = names
  const { message, queue } = inbox
  const isLeased = `q.seq = p_seq and (q.generation = p_generation and q.owner = p_owner and not ${isStopping}) is true`
  return `create or replace function ${inbox.fn('open_job')}(
  p_seq bigint, p_generation bigint, p_owner text, p_id uuid, p_terms jsonb, p_version integer, p_accepted text
) returns table (o_json text, o_value text)
${leasingSettings} ${onePlan}
as $litebus$
declare
  v_job record;
  v_lifetime jsonb;
  v_is_recorded boolean;
  v_marks boolean;
  v_accepts boolean;
begin
  -- The second round decides again under the lock, after a concurrent cancellation.
  for v_round in 1..2 loop
    select coalesce(q.lifetime, '{}') as lifetime, q.parent_id, q.progress is not null as has_progress, m.has_steps,
      (m.step_writer = 'workflow') is true as is_workflow into v_job
    from ${queue} q, ${message} m where ${isLeased} and m.seq = p_seq;
    if not found then return query select 'lost', null; return; end if;
    v_lifetime := v_job.lifetime;
    v_is_recorded := p_terms is not null
      and coalesce((p_terms ->> 'revision')::bigint, 1) >= coalesce((v_lifetime ->> 'revision')::bigint, 1);
    if v_is_recorded then
      v_lifetime := (v_lifetime - '{onCancel,onChange,onWait}'::text[]) || (p_terms - 'revision');
      if v_job.parent_id is not null then
        v_lifetime := ${withParentOnCancel(names, 'v_lifetime', 'v_job.parent_id')};
      end if;
      if p_terms -> 'revision' is not null and not v_job.is_workflow then
        perform from ${step} s where s.id = p_id and s.kind not in ('correction', 'signal');
        if not found then v_lifetime := v_lifetime || p_terms; end if;
      end if;
    end if;
    v_marks := v_job.has_steps is null or v_is_recorded and not v_job.is_workflow;
    v_accepts := v_is_recorded and p_version is not null;
    if v_accepts then
      v_accepts := not exists (select from ${step} s where s.id = p_id and s.name = '' and s.value_version = p_version);
    end if;
    exit when v_round = 2 or not (v_marks or v_accepts or v_lifetime <> v_job.lifetime);
    perform from ${queue} q where ${isLeased} for update;
  end loop;
  if v_marks then
    update ${message} set has_steps = true, step_writer = case when v_is_recorded then 'workflow' else step_writer end
    where seq = (select m.seq from ${message} m where m.seq = p_seq for no key update skip locked);
    if not found then return query select 'busy', null; return; end if;
  end if;
  if v_lifetime = v_job.lifetime then
    -- The first step flushes the other writes.
    perform set_config('synchronous_commit', 'off', true);
  else
    update ${queue} q set lifetime = v_lifetime where q.seq = p_seq;
  end if;
  if v_accepts then
    insert into ${step} (id, started_at, position, kind, name, value, value_version)
    values (p_id, now(), 0, 'correction', '', p_accepted, p_version)
    on conflict (id, name) do update set value = excluded.value, value_version = excluded.value_version;
  end if;
  return query select (v_lifetime || jsonb_build_object('isWorkflow', v_job.is_workflow or v_is_recorded,
    'hasProgress', v_job.has_progress, 'isRewound', s.rewind is not null, 'version', s.value_version))::text, s.value
  from (select) one left join ${step} s on s.id = p_id and s.name = '';
  return query ${selectSteps(names, 'p_id')};
end $litebus$`
}

/** A trigger, so that a role which may cancel a message needs no right to its steps. */
function keepLifetime({ inbox, step }: Names): string {
  const { message, queue } = inbox
  return `create or replace function ${inbox.fn('keep_lifetime')}() returns trigger
${leasingSettings} security definer set search_path = pg_catalog, pg_temp
as $litebus$
declare
  v_id uuid := (select m.id from ${message} m where m.seq = new.seq);
begin
  insert into ${step} as s (id, started_at, position, kind, name, lifetime) values (v_id, now(), 0, 'correction', '', new.lifetime)
  on conflict (id, name) do update set lifetime = excluded.lifetime where s.lifetime is distinct from excluded.lifetime;
  if new.lifetime -> 'cancelledAt' is not null and old.lifetime -> 'cancelledAt' is null then
    perform ${inbox.fn('cancel_children')}(v_id, false, null, true, true);
    perform ${inbox.fn('wake_job')}(v_id, true);
  end if;
  if new.lifetime -> 'isKeyReleased' is not null and new.lane is not null then
    update ${queue} q set lane = null, tenant = coalesce(q.tenant, q.line_tenant),
      line_tenant = case when q.tenant is not null then q.line_tenant end, is_anchor = false,
      behind_seq = null, turn_runs = null, ${wakeUp}
    where q.seq = new.seq;
    -- A row without a lease has just been inserted, so no other waits behind it.
    if new.generation is not null then
      update ${queue} q set is_anchor = true, behind_seq = nullif(q.behind_seq, new.seq), ${wakeUp}
      where q.seq = (select q.seq from ${queue} q where ${rowsOfLane('new.lane', '0')} order by q.lane, q.seq limit 1 for update);
    end if;
  end if;
  return null;
end $litebus$`
}
