import type { Names } from '../../sql/names.ts'
import { sql } from './blocks.ts'

/** Precedes each write to a partition. It raises LB007 in a caller's transaction on another database, and otherwise LB008. */
export function enterPartitionFunction(names: Names): string {
  return sql`
    create or replace function ${names.fn('partition_enter')}(p_name text, p_tenants text[], p_is_callers boolean) returns boolean
    language plpgsql volatile set enable_seqscan = off
    as $litebus$
    declare
      v_found text := (select p.name from ${names.partition} p where p.is_only);
      v_tenant text;
    begin
      if v_found is distinct from p_name then
        raise exception using errcode = case when p_is_callers then 'LB007' else 'LB008' end,
          message = format('the database of partition %s, found %s', p_name,
            coalesce('that of partition ' || v_found, 'one that is not yet a partition'));
      end if;
      foreach v_tenant in array p_tenants loop
        if not exists (select from ${names.partitionTenant} t where t.tenant = v_tenant) then
          insert into ${names.partitionTenant} (tenant) values (v_tenant);
        end if;
      end loop;
      return true;
    end $litebus$`
}
