/* The calls of `open_job` and `save_step`, and the function that makes several of them in one transaction. */
import type { AxisNames } from '../../sql/names.ts'
import { isolationGuard, leasingSettings, onePlan } from './function-parts.ts'

export type Checkpoint = 'open_job' | 'save_step'

/** The types of the parameters of both functions. Each begins with the lease. */
const parameters: Record<Checkpoint, readonly string[]> = {
  open_job: 'bigint bigint text uuid jsonb integer text'.split(' '),
  save_step:
    `bigint bigint text uuid text text integer timestamptz timestamptz timestamptz uuid[] boolean text
    text integer text text[] integer jsonb text boolean text`.split(/\s+/u),
}

/** The most arguments that a checkpoint has. */
export const maxArguments: number = parameters.save_step.length

/** The SQL that calls a function with arguments of the type text. `argument` counts from 1. */
export function checkpointCall(
  inbox: AxisNames,
  name: Checkpoint,
  argument = (at: number): string => `$${String(at)}::text`,
): string {
  return `${inbox.fn(name)}(${parameters[name].map((type, at) => `${argument(at + 1)}::${type}`).join(', ')})`
}

/**
 * Each row of `p_calls` has the name of a function, followed by its arguments. The rows of the result have the index of their call.
 * A job whose queue row is locked gets no row, and a wait for any other lock soon fails the statement.
 *
 * `open_job` turns the flush off if nothing depends on its writes. That may hold for this transaction only if it holds for each call.
 */
export function checkpointsFunction(inbox: AxisNames): string {
  const call = (name: Checkpoint): string => checkpointCall(inbox, name, (at) => `v_call[${String(at + 1)}]`)
  return `create or replace function ${inbox.fn('checkpoints')}(p_calls text[])
returns table (o_at integer, o_json text, o_value text)
${leasingSettings} set lock_timeout = '100ms' ${onePlan}
as $litebus$
declare
  v_call text[];
  v_at integer := -1;
  v_durability text := current_setting('synchronous_commit');
  v_flushes boolean := false;
begin
  ${isolationGuard}
  foreach v_call slice 1 in array p_calls loop
    v_at := v_at + 1;
    perform from ${inbox.queue} q where q.seq = v_call[2]::bigint for update skip locked;
    continue when not found;
    if v_call[1] = 'open_job' then
      return query select v_at, j.o_json, j.o_value from ${call('open_job')} j;
      v_flushes := v_flushes or current_setting('synchronous_commit') = v_durability;
      perform set_config('synchronous_commit', v_durability, true);
    else
      v_flushes := true;
      o_at := v_at;
      o_json := ${call('save_step')};
      return next;
    end if;
  end loop;
  if not v_flushes then perform set_config('synchronous_commit', 'off', true); end if;
end $litebus$`
}
