import { quote, schemaSource, type Run } from '@litebus/storage-postgres/internal'

/**
 * Keeps the content of the columns that an upgrade has added out of the planner's statistics. Citus does not propagate
 * `set statistics`, so each is set twice: on the shard, and on the coordinator's table, from which a move builds the next shard.
 */
export async function stopSampling(run: Run, schema: string): Promise<void> {
  // Unlike `set local`, this does not reach the workers.
  const propagate = (value: 'on' | 'off'): Promise<unknown> =>
    run(`select set_config('citus.enable_ddl_propagation', $1::text, true)`, [value])
  for (const [table, column] of schemaSource.contentColumns(schema)) {
    const [shard] = await run(
      `select s.shardid::text from pg_dist_shard s join pg_attribute a on a.attrelid = s.logicalrelid
      where s.logicalrelid = $1::text::regclass and a.attname = $2::text and a.attstattarget is distinct from 0`,
      [table, column],
    )
    if (shard === undefined) continue
    const statement = `alter table ${table} alter column ${column} set statistics 0`
    await propagate('off')
    await run(statement, [])
    await propagate('on')
    // `citus_adoption` has one row, so the function runs once, on the partition's node and in this transaction.
    await run(
      `select worker_apply_shard_ddl_command($1::text::bigint, $2::text, $3::text)::text from ${quote(schema)}.citus_adoption`,
      [shard[0], schema, statement],
    )
  }
}
