/*
 * The store writes to shards directly, so Citus would neither wait for it before a move nor count it in a commit. Each
 * transaction therefore first deletes from an empty table through Citus. That takes the lock for which a move waits, and
 * turns on two-phase commit. The table's trigger runs in the same session only if the shard is on this node, which tells
 * the current placement whatever the snapshot of the transaction.
 */
import { literal } from '@litebus/storage-postgres/internal'
import { deferFlush } from './flush.ts'
import type { PartitionNames } from './names.ts'

/** The head of a function that runs for any role, and under any planner settings of its caller. */
export const asOwner = 'language plpgsql security definer set search_path = pg_catalog, pg_temp set jit = off'

const raiseMoved = `raise exception using errcode = 'LB010', message = 'the partition is on another node';`

/**
 * Citus prepares the part of a transaction that it has forwarded, and only warns if its commit fails. A later message could
 * then overtake one from that part. Citus itself tells such sessions by their name.
 */
const refuseForwarded = `if current_setting('application_name') ^@ 'citus_internal gpid=' then
    raise exception using errcode = 'LB011',
      message = 'expected a transaction on the node of the partition, found one that began on another node; use bus.transaction';
  end if;`

/** Statements that keep the partition on this node until the transaction ends, or raise an error if it is elsewhere. */
export function pinPartition({ schema, setting }: PartitionNames): string {
  return `delete from ${schema}.citus_marker;
  if current_setting(${setting}, true) is distinct from 'local' then ${raiseMoved} end if;`
}

/** Identifies this copy of the tables. A move creates them anew, also on a node that has had them before. */
export function currentCopy({ relation }: PartitionNames): string {
  return `(select groupid from pg_dist_local_group) || ':' || ${literal(relation('citus_marker'))}::regclass::oid`
}

function enter({ schema, setting }: PartitionNames): string {
  return `if current_setting(${setting}, true) is distinct from 'passed' then perform ${schema}.citus_enter(); end if;`
}

/** The functions of the fence. A snapshot that sees the adoption also sees all rows that were moved. */
export function fenceFunctions(names: PartitionNames): readonly string[] {
  const { schema, setting, relation } = names
  return [
    `create function ${schema}.citus_enter() returns void ${asOwner} as $litebus$
begin
  if to_regclass(${literal(relation('owner'))}) is null then
    raise exception using errcode = 'LB011', message = 'expected the node of the partition, found another one';
  end if;
  ${refuseForwarded}
  ${pinPartition(names)}
  perform from ${relation('citus_adoption')} a where a.copy = ${currentCopy(names)};
  if not found then ${raiseMoved} end if;
  perform set_config(${setting}, 'passed', true);
end $litebus$`,
    `create function ${schema}.citus_local() returns trigger language plpgsql as $litebus$
begin
  perform set_config(${setting}, 'local', true);
  return null;
end $litebus$`,
    `create function ${schema}.citus_fence() returns trigger language plpgsql as $litebus$
begin
  ${enter(names)}
  ${deferFlush}
  return null;
end $litebus$`,
  ]
}

/** The triggers that put each write to the given tables behind the fence. */
export function fenceTriggers({ schema }: PartitionNames, tables: readonly string[]): readonly string[] {
  return tables.map(
    (table) => `create trigger citus_fence before insert or update or delete on ${schema}."${table}"
      execute function ${schema}.${table === 'citus_marker' ? 'citus_local' : 'citus_fence'}()`,
  )
}

/** Makes a function of the store pass the fence before it reads. Other statements are returned unchanged. */
export function fenced(names: PartitionNames, statement: string): string {
  const [, head, body] = /^(\s*create .*?)\bas \$litebus\$(.*)\$litebus\$\s*$/su.exec(statement) ?? []
  if (head === undefined || body === undefined || /\bimmutable\b|returns trigger/u.test(head))
    return statement
  const settings = body.includes('lock table') ? 'set citus.enable_manual_changes_to_shards = on' : ''
  return `${head} ${settings} as $litebus$\nbegin\n${enter(names)}\n${body};\nend $litebus$`
}
