/*
 * PostgreSQL on a clock that skips idle time.
 * No time is skipped while a statement runs, so a slow machine does not make leases expire.
 */
import { setImmediate, setTimeout } from 'node:timers/promises'
import { noTelemetry, silentLogger } from '@litebus/core'
import { postgresStorage, type PostgresTransaction } from '@litebus/storage-postgres'
import { postgresTransport } from '@litebus/transport-postgres'
import pg from 'pg'
import { databaseClock } from '../services/postgres/database-clock.ts'
import { postgresBroker, transportSchema } from './postgres-broker.ts'
import { backUp } from './postgres-backup.ts'
import { Wire } from './wire.ts'
import type { World } from './worlds.ts'

/** Without timeouts, a call that is starved stays so, and the model reports it. */
const timeouts = {
  connectTimeoutMs: 86_400_000,
  statementTimeoutMs: 86_400_000,
  maintenanceTimeoutMs: 86_400_000,
}
/** The server detects deadlocks and times locks out in real time. While a statement waits, the clock is only this much faster. */
const speedBesideLocks = 20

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

/** Empties a database of {@link prepareDatabase}, which serves one history at a time. */
export async function postgresWorld(url: string): Promise<World> {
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
  const clock = await databaseClock(url)
  const wire = new Wire(clock)

  const skip = (ms: number): Promise<void> => wire.holdDuring(clock.advance(ms))
  const activity = async (): Promise<'idle' | 'blocked' | 'running'> => {
    if (wire.busy > 0) await wire.answered(20)
    const isSlow = wire.busy > 0
    // The statement that follows an answer can take a turn of the event loop.
    let quietTurns = 0
    for (let turn = 0; turn < 3; turn += 1) {
      await setImmediate()
      if (wire.busy === 0) quietTurns += 1
    }
    if (quietTurns === 3) return 'idle'
    if (!isSlow || wire.busy === 0) return 'running'
    const { rows } = await client.query({
      name: 'blocked',
      text: "select from pg_stat_activity where datname = current_database() and wait_event_type = 'Lock'",
    })
    return rows.length > 0 && rows.length >= wire.busy ? 'blocked' : 'running'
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
        // A process measures this one in real time, which a loaded machine can use up.
        ownerTimeoutMs: 30_000,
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
      openBroker: () => postgresBroker({ connection: connectionTo(url), client, wire, clock }),
      lockRow: (transaction, row) =>
        query(transaction, 'insert into model.account values ($1) on conflict (id) do update set id = $1', [
          row,
        ]),
      rollBack: (transaction) => query(transaction, 'rollback'),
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
    async pass(ms, isDone) {
      // Busy time counts only in part: enough to end the wait for a system that never rests.
      const elapsed = (): number => clock.advancedMs() + performance.now() / 10
      for (const end = elapsed() + ms; elapsed() < end;) {
        const state = await activity()
        if (isDone?.()) return
        if (state === 'running') continue
        const leftMs = end - elapsed()
        // A long wait takes growing steps, which saves most polls.
        const leastMs = wire.delayed > 0 ? 1 : Math.min(isDone ? 1000 : 5000, 100 + (ms - leftMs) / 2)
        const stepMs = Math.ceil(
          Math.max(1, Math.min(leftMs, Math.max(leastMs, clock.nextTimerAt() - clock.monotonic()))),
        )
        await skip(stepMs)
        if (state === 'blocked') await setTimeout(Math.max(0, stepMs / speedBesideLocks - 20))
      }
    },
    jump: skip,
    async [Symbol.asyncDispose]() {
      await clock[Symbol.asyncDispose]()
      await client.end()
    },
  }
}
