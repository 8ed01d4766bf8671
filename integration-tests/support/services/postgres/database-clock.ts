/*
 * A clock for one database. It replaces the time functions in that database's `pg_catalog`, which needs a superuser. Every
 * connection follows it, whatever its process, role or `search_path`, and the schemas still pass validation.
 * Timeouts of the server (`statement_timeout`, `lock_timeout`), `pg_sleep` and `current_timestamp` stay on real time.
 */
import type { Clock } from '@litebus/core'
import pg from 'pg'
import { createTimerQueue } from '../../time/timer-queue.ts'

interface DatabaseClockOptions {
  /**
   * Runs at a hundredth of real time, so that two seconds outlast a test unless it advances the clock. It does not stop,
   * because successive statements must get different times. @defaultValue false
   */
  readonly held?: boolean
}

/** The time of a database. It is also a `Clock` with the same time, for a storage or bus in this process. */
export interface DatabaseClock extends Clock, AsyncDisposable {
  /** Moves time on in one step, also for `now()` in open transactions, and then fires the timers that are due. */
  readonly advance: (ms: number) => Promise<void>
  /** The sum of all steps. */
  readonly advancedMs: () => number
  /** The monotonic time of the next timer. */
  readonly nextTimerAt: () => number
}

const timeFunctions = ['clock_timestamp', 'now', 'statement_timestamp', 'transaction_timestamp']

/** The offset is in a sequence, since that is visible to every snapshot. */
const installation = `do $$ begin
  if to_regnamespace('test_clock') is not null then return; end if;
  create schema test_clock;
  create sequence test_clock.advanced_ms minvalue 0;
  grant usage on schema test_clock to public;
  grant select on test_clock.advanced_ms to public;
  ${timeFunctions.map((name) => `alter function pg_catalog.${name}() rename to real_${name};`).join('\n')}
end $$`

/** A column default refers to the function that had the name when the column was defined. */
const rebindDefaults = `do $$ declare command text; begin
  for command in
    select format('alter table only %s alter %I set default %s', adrelid::regclass, attname, rebound)
    from pg_attrdef join pg_attribute on (attrelid, attnum) = (adrelid, adnum), pg_get_expr(adbin, adrelid) expression,
      regexp_replace(expression, 'real_(?=${timeFunctions.join('|')})', '', 'g') rebound
    where rebound <> expression
  loop execute command; end loop;
end $$`

function replacement(name: string, startMs: number, speed: number): string {
  const start = `timestamptz '${new Date(startMs).toISOString()}'`
  return `create or replace function pg_catalog.${name}() returns timestamptz
    language plpgsql ${name === 'clock_timestamp' ? 'volatile' : 'stable'} as $$ begin
      return ${start} + (real_${name}() - ${start}) * ${String(speed)}
        + pg_sequence_last_value('test_clock.advanced_ms') * interval '1 ms';
    end $$`
}

/**
 * Puts a database of the test's own on a clock that starts at the real time, before or after its migration. Dispose of the
 * clock before the database.
 */
export async function databaseClock(
  url: string,
  { held = false }: DatabaseClockOptions = {},
): Promise<DatabaseClock> {
  const speed = held ? 0.01 : 1
  const start = { now: Date.now(), monotonic: performance.now() }
  // One connection keeps the steps in order. The pool replaces it after a test has ended it.
  const pool = new pg.Pool({ connectionString: url, max: 1 }).on('error', () => undefined)
  await pool.query(
    [
      installation,
      "select setval('test_clock.advanced_ms', 0)",
      ...timeFunctions.map((name) => replacement(name, start.now, speed)),
      rebindDefaults,
    ].join(';'),
  )

  let advancedMs = 0
  let pendingSteps = 0
  const monotonic = (): number => start.monotonic + (performance.now() - start.monotonic) * speed + advancedMs
  const timers = createTimerQueue(monotonic)
  const fireDue = (): void => {
    if (pendingSteps === 0) timers.fireDue()
  }
  const ticker = setInterval(fireDue, 20).unref()
  return {
    now: () => Math.floor(start.now + (Date.now() - start.now) * speed + advancedMs),
    monotonic,
    schedule: timers.schedule,
    nextTimerAt: timers.nextAt,
    advancedMs: () => advancedMs,
    async advance(ms) {
      // The process goes first, so that it never trusts a lease that has expired in the database.
      advancedMs += Math.ceil(ms)
      pendingSteps += 1
      try {
        await pool.query("select setval('test_clock.advanced_ms', $1)", [advancedMs])
      } finally {
        pendingSteps -= 1
      }
      fireDue()
    },
    async [Symbol.asyncDispose]() {
      clearInterval(ticker)
      await pool.end()
    },
  }
}
