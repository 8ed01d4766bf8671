/* PostgreSQL on a clock that skips idle time. */
import { noTelemetry, silentLogger } from '@litebus/core'
import { postgresStorage, type PostgresTransaction } from '@litebus/storage-postgres'
import { postgresTransport } from '@litebus/transport-postgres'
import pg from 'pg'
import { databaseClock } from '../services/postgres/database-clock.ts'
import { passingTime } from './pass-time.ts'
import { postgresBroker, transportSchema } from './postgres-broker.ts'
import { backUp } from './postgres-backup.ts'
import { Wire } from './wire.ts'
import { timeouts, type World } from './worlds.ts'

/** Matches the schemas of the services, of their partitions and of the transport. */
const schemas = `^([ab](_.*)?|${transportSchema})$`
const tables = `select format('%I.%I', schemaname, tablename) from pg_tables
  where schemaname ~ '${schemas}|^model$' and tablename not like '%migration' order by tablename desc`

const connectionTo = (url: string) => ({ connectionString: url })

/** Installs the application's tables and the schemas of the services in an empty database. */
export async function prepareDatabase(url: string, services: readonly string[]): Promise<void> {
  const pool = new pg.Pool(connectionTo(url))
  try {
    await pool.query(`create schema model;
      create table model.row (id integer); create table model.account (id integer primary key)`)
    await using transport = postgresTransport({ pool, schema: transportSchema })
    await transport.schema.migrate()
    for (const schema of services) {
      await using storage = postgresStorage({ pool, schema, logger: silentLogger })
      await storage.schema.migrate()
    }
    // Otherwise the plans of a history would depend on the statistics of earlier ones.
    await pool.query(`do $$ declare name text; begin
      for name in ${tables} loop execute format('alter table %s set (autovacuum_enabled = off)', name); end loop; end $$`)
  } finally {
    await pool.end()
  }
}

/** Replaces the function `a.inbox_claim` until the result is disposed of. */
export async function plantInClaim(
  url: string,
  change: (source: string) => string,
): Promise<AsyncDisposable> {
  const pool = new pg.Pool(connectionTo(url))
  const { rows } = await pool.query<{ text: string }>(
    "select pg_get_functiondef('a.inbox_claim'::regproc) as text",
  )
  const source = String(rows[0]?.text)
  await pool.query(change(source))
  return { [Symbol.asyncDispose]: () => pool.query(source).then(() => pool.end()) }
}

/** Empties a database of {@link prepareDatabase}, which serves one history at a time. `held` is that of `databaseClock`. */
export async function postgresWorld(url: string, { held = false } = {}): Promise<World> {
  const client = new pg.Client(connectionTo(url))
  await client.connect()
  await client.query(`do $$ declare name text; begin
    for name in ${tables}
    loop execute case when pg_total_relation_size(name) > 250000 then 'truncate ' else 'delete from ' end || name; end loop;
    for name in select format('%I.%I', schemaname, sequencename) from pg_sequences where schemaname ~ '${schemas}'
    loop execute format('alter sequence %s restart', name); end loop; end $$`)
  const totalReads = async (): Promise<number> =>
    Number(
      (
        await client.query<{ sum: string }>(
          "select sum(idx_tup_fetch) from pg_stat_user_tables where relname = 'inbox_queue'",
        )
      ).rows[0]?.sum,
    )
  const earlierReads = await totalReads()
  let repairs = 0
  const clock = await databaseClock(url, { held })
  const wire = new Wire(clock)

  const countWaiting = async (): Promise<number> => {
    const { rows } = await client.query({
      name: 'blocked',
      text: "select from pg_stat_activity where datname = current_database() and wait_event_type = 'Lock'",
    })
    return rows.length
  }
  const query = (transaction: unknown, text: string, values?: unknown[]) =>
    (transaction as PostgresTransaction).query(text, values)

  return {
    clock,
    isVirtual: false,
    open: (schema, link, packages) =>
      (packages?.postgresStorage ?? postgresStorage)({
        ...timeouts,
        connection: { ...connectionTo(url), stream: () => wire.socket(link) },
        schema,
        clock,
        logger: silentLogger,
        telemetry: {
          ...noTelemetry,
          count({ name }, value) {
            if (name.endsWith('.keys.repaired')) repairs += value
          },
        },
      }),
    writeRow: (_, transaction, row) => query(transaction, 'insert into model.row values ($1)', [row]),
    readRows: async () => (await client.query<{ id: number }>('table model.row')).rows.map(({ id }) => id),
    sql: {
      lockRow: (transaction, row) =>
        query(transaction, 'insert into model.account values ($1) on conflict (id) do update set id = $1', [
          row,
        ]),
      rollBack: (transaction) => query(transaction, 'rollback'),
    },
    postgres: {
      openBroker: () => postgresBroker({ connection: connectionTo(url), client, wire, clock }),
      enqueue: (transaction, schema, values) =>
        query(
          transaction,
          `select ${schema}.enqueue($1, $2, headers => $3, ordering_key => $4, idempotency_key => $5, options => $6)`,
          [...values],
        ),
      countLocks: async (transaction) =>
        (await query(transaction, 'select from pg_locks where pid = pg_backend_pid() and not fastpath')).rows
          .length,
      backUp: (schema) => backUp(client, schema),
      countRepairs: () => repairs,
      countReads: async () => (await totalReads()) - earlierReads,
    },
    ...passingTime(clock, wire, { countWaiting }),
    async [Symbol.asyncDispose]() {
      await clock[Symbol.asyncDispose]()
      await client.end()
    },
  }
}
