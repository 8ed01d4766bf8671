import type { AxisNames } from '../../sql/names.ts'
import {
  filterParameters,
  isCandidate,
  isFree,
  lineFrom,
  lineOrder,
  lineParameters,
  lineSettings,
  place,
  tenantLineFrom,
  tenantOfRow,
} from './line.ts'

/**
 * Lists the first rows of the tenants after `p_last_tenant`, one of each in turn. Rows without a tenant share one turn. They
 * are not in the index by tenant, so they have a scan position of their own.
 */
export function fairFrontFunction(names: AxisNames): string {
  const rowsOfTenants = (condition: string): string =>
    tenantLineFrom(names, condition, 'p_front', isCandidate(names))
  const tenantsAfter = (start: string, end: string): string => `array(
      with recursive t(tenant, n) as (
        select ${start} collate "C", cardinality(v_tenants)
        union all
        select r.tenant, t.n + 1 from t cross join lateral (
          select ${tenantOfRow} as tenant ${rowsOfTenants(`> t.tenant and ${end}`)} limit 1) r
        where t.n < p_limit
      ) select t.tenant from t offset 1)`
  const isUnscoped = `${tenantOfRow} is null`
  return `create or replace function ${names.fn('fair_front')}(
  ${filterParameters},
  p_limit integer, p_last_tenant text, p_front timestamptz, p_unscoped_from timestamptz, v_now timestamptz, v_gone text[],
  ${lineParameters}, out o_seqs bigint[], out o_unscoped timestamptz
)
${lineSettings}
as $litebus$
declare
  v_tenants text[] := '{}';
  v_share integer;
begin
  o_seqs := array(select q.seq ${lineFrom(names, 'p_front', isCandidate(names))} limit p_limit + 1);
  -- A short line shows all its tenants, which spares the search among those whose rows are not due.
  if cardinality(o_seqs) > p_limit then
    if p_tenants is null then
      v_tenants := ${tenantsAfter('p_last_tenant', 'true')};
      v_tenants := v_tenants || ${tenantsAfter(`''::text`, `${tenantOfRow} <= p_last_tenant`)};
    else
      v_tenants := array(select distinct u.tenant from unnest(p_tenants) u(tenant)
        cross join lateral (select ${rowsOfTenants('= u.tenant')} limit 1) r);
    end if;
    -- Twice the equal share, since a concurrent lease may take the first rows.
    v_share := 2 * p_limit / greatest(cardinality(v_tenants), 2) + 1;
    select ${place} into o_unscoped ${lineFrom(names, 'greatest(p_front, p_unscoped_from)', `${isUnscoped} and ${isFree}`)} limit 1;
    o_unscoped := coalesce(o_unscoped, v_now);
    o_seqs := array(select q.seq ${lineFrom(names, 'o_unscoped', `${isUnscoped} and ${isCandidate(names)}`)} limit v_share)
      || array(select r.seq from unnest(v_tenants) u(tenant)
        cross join lateral (select q.seq ${rowsOfTenants('= u.tenant')} limit v_share) r);
  end if;
  o_seqs := array(
    select q.seq from (select q.*, coalesce(${tenantOfRow}, '') as turn from ${names.queue} q where q.seq = any (o_seqs)) q
    order by row_number() over (partition by q.turn order by ${lineOrder}), q.turn <= p_last_tenant, q.turn);
end $litebus$`
}
