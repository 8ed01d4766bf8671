import { literal } from '@litebus/storage-postgres/internal'
import { asOwner, currentCopy, pinPartition } from './fence.ts'
import type { PartitionNames } from './names.ts'

/**
 * How long a process trusts that a node has a partition. A move leaves the old shards behind for a while, and no trigger
 * guards a read. Adoption waits this long before it allows writes, so those shards are current for as long as they are read.
 */
export const trustMs = 250

/** Each epoch has its own range of generations, which stay exact in JavaScript for 32 767 moves. */
const generationBits = '38'

/** Creates the record of the copy that was adopted last. It moves with the partition. A former store counts as an epoch. */
export function adoptionTable(schema: string, hasFormerStore: boolean): string {
  return `create table ${schema}.citus_adoption (epoch bigint primary key, copy text not null);
    insert into ${schema}.citus_adoption values (${hasFormerStore ? '1' : '0'}, '')`
}

/**
 * The function that returns the epoch of a partition on its node. After a move it first sets up all that belongs to a node:
 * sequences, unlogged tables, and the positions that refer to transaction ids. `createRelations` leaves the tables empty.
 */
export function adoptFunction(names: PartitionNames, createRelations: readonly string[]): string {
  const { schema, relation } = names
  const adoption = relation('citus_adoption')
  const advance = (sequence: string, ...used: readonly string[]): string =>
    `perform setval(${literal(relation(sequence))}, greatest(last_value, ${used.join(', ')})) from ${relation(sequence)};`
  const max = (table: string, column: string): string => `(select max(${column}) from ${relation(table)})`
  const axes = ['inbox', 'outbox'].flatMap((axis) => [
    advance(
      `${axis}_sequence`,
      max(`${axis}_message`, 'seq'),
      max(`${axis}_lane`, 'run_to'),
      max(`${axis}_failure`, 'seq'),
      max('replay', 'end_seq'),
    ),
    `update ${relation(`${axis}_lane`)} set safe_from = 0, pending_from = 0, pending_xid = 0;`,
  ])
  const generations = ['inbox', 'outbox', 'dedup'].map((owner) =>
    advance(`${owner}_generation`, `(v_epoch - 1) << ${generationBits}`),
  )
  return `create function ${schema}.citus_adopt() returns bigint ${asOwner} as $litebus$
declare
  v_copy text;
  v_epoch bigint;
begin
  ${pinPartition(names)}
  v_copy := ${currentCopy(names)};
  update ${adoption} set epoch = epoch + 1, copy = v_copy where copy <> v_copy returning epoch into v_epoch;
  if not found then return (select epoch from ${adoption}); end if;
  if v_epoch > 1 then perform pg_sleep(${String(trustMs / 1000)}); end if;
  set local citus.enable_ddl_propagation = off;
  set local citus.use_citus_managed_tables = off;
  ${[...createRelations, ...axes, ...generations, advance('redrive_id_seq', max('redrive', 'id'))].join('\n  ')}
  return v_epoch;
end $litebus$`
}

/** Replaces the identity column of the redrive audit. Citus removes from shards any default that names a sequence. */
export function auditIdDefault({ schema, relation }: PartitionNames): readonly string[] {
  return [
    `create function ${schema}.citus_redrive_id() returns bigint ${asOwner} as $litebus$
begin
  return nextval(${literal(relation('redrive_id_seq'))});
end $litebus$`,
    `alter table ${schema}.redrive alter column id set default ${schema}.citus_redrive_id()`,
  ]
}
