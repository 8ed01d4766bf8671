import type { CancelOutcome } from '@litebus/core'
import type { NewMessage, NewTimer, ScheduleRow, TimerStore, UnstartedRow } from '@litebus/core/adapter'
import {
  uniqueSendPrefix,
  andThen,
  appendTimers,
  createKeyedQueue,
  timerLimits,
} from '@litebus/core/internal'
import { isUnknownSender, lastEndOf, mayBeElsewhere } from '../schema/current/senders.ts'
import type { Database } from '../database/database.ts'
import { withPlannerSettings } from '../database/planner-settings.ts'
import type { PartitionBinding, Tenanted } from '../partition/binding.ts'
import { failureRecord, rowByRow } from '../schema/current/function-parts.ts'
import {
  isPending,
  isTrigger,
  standsForTimer,
  isUnderWay,
  unstartedAmong,
} from '../schema/current/timer-tables.ts'
import type { SchemaCheck } from '../schema/schema-check.ts'
import type { Names } from '../sql/names.ts'
import type { PostgresTransaction } from '../sql/postgres-client.ts'
import type { Run } from '../sql/statement.ts'
import { ms, timeOf } from '../sql/time-sql.ts'
import { HeldTransactionEnded, type GuardedText } from '../transaction/callers-transaction.ts'
import type { LateCalls } from '../transaction/late-calls.ts'
import { readWithin } from '../transaction/read-within.ts'
import { writeAlone } from '../transaction/write-alone.ts'
import { KnownFronts } from './known-fronts.ts'
import { createTakeDue } from './take-due.ts'
import {
  cancelSql,
  cancelValues,
  readAnswer,
  setSql,
  setValues,
  triggerSql,
  triggerValues,
} from './timer-calls.ts'

/** The values of a statement, and the timers that it writes. */
interface Call {
  readonly values: unknown[]
  readonly rows: Tenanted
}

interface TimerParts extends SchemaCheck {
  readonly database: Database
  readonly names: Names
  readonly lateCalls: LateCalls
  readonly binding: PartitionBinding
  /** Monotonic milliseconds. */
  readonly monotonic: () => number
  /** Appends to the inbox in a transaction of the store. */
  readonly append: (run: Run, messages: readonly NewMessage[]) => Promise<unknown>
  /** Wakes the processors of this process. */
  readonly wake: () => void
}

const epochOf = (time: string): string => `floor(extract(epoch from ${time}) * 1000)`
/** The answers of calls that have certainly written. A call that repeats an earlier one may have written nothing. */
const written = new Set<unknown>(['scheduled', 'rescheduled', 'cancelled'])
const mayBeRepeat = (answer: unknown): boolean => !written.has(answer)
const pruneBatch = 2000
const setCall = (timer: NewTimer): Call => ({ values: setValues(timer), rows: [timer.message] })
const triggerCall = (timers: readonly NewTimer[]): Call => ({
  values: triggerValues(timers),
  rows: timers.map(({ message }) => message),
})

/** Builds the store of timers and schedules. */
export function createTimerStore(parts: TimerParts): TimerStore<PostgresTransaction> {
  const { database, names, lateCalls, binding, ready, migrated, append, wake } = parts
  const { timer, timerFiring, timerCall, schedule, inbox } = names
  const doing = 'change a timer'
  const read: Run = (text, values) => database.read('read timers', text, values)
  /**
   * Keeps the timer calls of one transaction in the order in which they were made. The key of the queue is the
   * transaction id and not the client object, because one client can run many transactions, and one transaction
   * can be reached through many client objects.
   */
  const inOrder = createKeyedQueue()

  /**
   * Runs a statement that sets, triggers or cancels timers in the caller's `transaction`. `runAlone` runs the
   * statement in a transaction of the store instead. It is used if `transaction` is undefined, or has already
   * committed when the statement is ready.
   */
  const call = async (
    textOf: GuardedText,
    prepared: Call | Promise<Call>,
    transaction: PostgresTransaction | undefined,
    runAlone: (call: Call) => Promise<string>,
  ): Promise<string> => {
    // `prepared` is only awaited further down. This avoids an unhandled rejection if it rejects before then.
    Promise.resolve(prepared).catch(() => undefined)
    const alone = async (): Promise<string> => {
      const given = await prepared
      await ready(read)
      return runAlone(given)
    }
    if (transaction === undefined) return alone()
    const held = lateCalls.hold(transaction, { doing, atOnce: false })
    try {
      // Waits until the earlier timer calls of this transaction have built their values, but not until they have
      // written. If this call is in a savepoint and they are outside it, the store may delay their writes until the
      // savepoint ends, so that its rollback cannot undo them. The savepoint waits for this call, so waiting for those
      // writes would deadlock.
      const { values, rows } = await inOrder(await held.id(), () => prepared)
      await ready(held.run)
      return await held.write(...binding.guard([textOf, values], rows, 'callers'), { mayBeRepeat })
    } catch (error) {
      if (!(error instanceof HeldTransactionEnded)) throw error
      return await inOrder(error.deciding?.transactionId, () =>
        lateCalls.finish(error, { doing, again: alone, subject: { place: 'timers' } }),
      )
    } finally {
      held.release()
    }
  }
  const writeOwn = (
    terms: { readonly doing: string; readonly lock?: string },
    statement: GuardedText,
    given: Call,
  ): Promise<string> =>
    writeAlone(
      database,
      { ...terms, mayBeRepeat },
      binding.guard([statement, given.values], given.rows, 'own'),
    )
  const change = (
    textOf: GuardedText,
    prepared: Call | Promise<Call>,
    transaction?: PostgresTransaction,
  ): Promise<string> =>
    call(textOf, prepared, transaction, (given) => {
      const [key, contractName, tenantId] = given.values
      return writeOwn(
        { doing: `${doing} of ${String(contractName)}`, lock: JSON.stringify([key, contractName, tenantId]) },
        textOf,
        given,
      )
    })
  const sql = {
    set: setSql(names),
    cancel: cancelSql(names),
    trigger: triggerSql(names, { isAlone: false }),
    triggerAlone: triggerSql(names, { isAlone: true }),
  }
  const fronts = new KnownFronts(parts.monotonic)
  const merge = async (): Promise<boolean> =>
    (
      await database.run('merge triggers', `select ${names.fn('timer_merge')}($1::text::json)::text`, [
        fronts.text,
      ])
    )[0]?.[0] === 'true'
  const takeDue = createTakeDue(names)
  const failure = failureRecord({ attempt: '0', category: '$2::text', code: '$3::text', at: 'now()' })
  const parkSql = `with q as (
      delete from ${inbox.queue} where seq = any (array(select seq from ${inbox.message} where id = any ($1::uuid[]))) returning seq, lane)
    insert into ${inbox.dead} (seq, ended_at, attempts, blocks, lane, category, code, first_failure_at, failures)
    select seq, now(), 0, true, lane, $2::text, $3::text, now(), jsonb_build_array(${failure} || jsonb_build_object('m', $4::text)) from q`
  const expire = (table: string, column: string, before: string, condition = 'true'): string =>
    `delete from ${table} where ctid = any (array(select ctid from ${table} t where ${column} < ${before} and ${condition}
      order by ${column} limit ${String(pruneBatch)} for update skip locked)) returning 1`
  // The creation time of the oldest inbox message that is still queued or is a dead letter. `pruneSql` deletes only
  // `timerFiring` rows that are older than this time. A row may record that a timer was cancelled after it fired.
  // That record prevents the timer's message from being handled, so it must exist as long as the message, which can
  // stay paused or dead-lettered indefinitely.
  const oldestUnfinished = `(select created_at from ${inbox.message}
    where seq = least((select min(seq) from ${inbox.queue}), (select min(seq) from ${inbox.dead})))`
  const hasNoFiring = `not exists (select from ${timerFiring} f where f.id = t.firing_id ${rowByRow})`
  // A call whose sender can still repeat it moves back in the index by age, so it is read once in `callMs`.
  const callsBefore = `now() - ${ms(timerLimits.callMs)}`
  const oldCalls = `select id, sender_id from ${timerCall} where called_at < ${callsBefore} order by called_at limit ${String(pruneBatch)}`
  const unknownSendersSql = `select distinct c.sender_id::text from (${oldCalls}) c where ${isUnknownSender(inbox, 'c.sender_id')}`
  const pruneSql = `with calls as materialized (
        select c.id, case when ${mayBeElsewhere(inbox, 'c.sender_id', '$1')} then now()
          else coalesce(${lastEndOf(inbox, 'array[c.sender_id]')}, '-infinity') end as ended_at
        from (${oldCalls} for update skip locked) c),
      expired as (delete from ${timerCall} where id = any (array(select id from calls where ended_at < ${callsBefore}))),
      held as (update ${timerCall} t set first_called_at = coalesce(t.first_called_at, t.called_at), called_at = least(now(), c.ended_at)
        from calls c where t.id = c.id and t.id = any (array(select id from calls where ended_at >= ${callsBefore}))),
      firings as (${expire(timerFiring, 'fired_at', `least(now(), ${oldestUnfinished}) - ${ms(timerLimits.firedMs)}`)}),
      timers as (${expire(timer, 'fired_at', `now() - ${ms(timerLimits.firedMs)}`, hasNoFiring)})
    select greatest((select count(*) from calls), (select count(*) from firings), (select count(*) from timers))::text`

  const set = async (
    given: NewTimer | Promise<NewTimer>,
    transaction?: PostgresTransaction,
  ): ReturnType<TimerStore['set']> =>
    readAnswer(await change(sql.set, andThen(given, setCall), transaction), await given)

  return {
    set,
    setWhenReady: set,
    async trigger(given, transaction) {
      const answers = await call(sql.trigger, andThen(given, triggerCall), transaction, (prepared) =>
        writeOwn({ doing }, sql.triggerAlone, prepared),
      )
      const list = answers.split(',')
      return (await given).map((one, index) => readAnswer(String(list[index]), one))
    },
    merge,
    cancel: async (given, transaction) =>
      (await change(sql.cancel, { values: cancelValues(given), rows: [] }, transaction)) as CancelOutcome,
    hasKey(contractName, key, withTenant, transaction) {
      const ofTenants = `t.contract_name = $1::text and t.tenant ${withTenant ? '>' : '='} ''`
      const text = `select null from (select t.fired_at, t.firing_id from ${timer} t
            where t.key in ($2::text, $3::text) and ${ofTenants} limit 1000) t
          where ${isPending} or exists (select from ${timerFiring} f where f.id = t.firing_id and not f.is_cancelled ${rowByRow})
        union all select null from ${timer} t where t.trigger_key in ($2::text, $3::text) and ${isTrigger} and ${ofTenants}
        limit 1`
      return readWithin(transaction, 'read timers', async (run = read) => {
        await ready(run)
        return (await run(text, [contractName, key, uniqueSendPrefix + key])).length > 0
      })
    },
    async prune(elsewhere) {
      const run = withPlannerSettings(database, 'prune timers')
      const senders = elsewhere && (await run(unknownSendersSql, [])).map(([id]) => String(id))
      const ended = senders && (await elsewhere(senders, timerLimits.callMs))
      return Number((await run(pruneSql, [ended ?? null]))[0]?.[0]) === pruneBatch
    },
    async findUnstarted(rowIds) {
      const [[rows] = []] = await read(`select ${unstartedAmong(names, '$1::uuid[]')}`, [rowIds])
      return JSON.parse(rows ?? '[]') as UnstartedRow[]
    },
    async isUnderWay(rowIds) {
      const [[answer] = []] = await read(`select ${isUnderWay(names, '$1::uuid[]')}::text`, [rowIds])
      return answer === 'true'
    },
    async countPending() {
      await migrated()
      const rows = await read(
        `select contract_name, count(*)::text from ${timer} t where ${standsForTimer(names)} group by 1`,
        [],
      )
      return new Map(rows.map(([contract, count]) => [String(contract), Number(count)]))
    },
    async state() {
      await migrated()
      const known = fronts.text
      const [[now, found, schedules] = []] = await database.poll(
        'read timers',
        `select ${epochOf('now()')}::text, ${names.fn('timer_fronts')}($1::text::json)::text,
          (select json_strip_nulls(json_agg(json_build_object('name', name, 'expression', expression,
            'nextAt', ${epochOf('next_at')}, 'lastAt', ${epochOf('last_at')}, 'checkedAt', ${epochOf('checked_at')},
            'requestedAt', ${epochOf('requested_at')}, 'outcome', outcome)))::text from ${schedule})`,
        [known],
      )
      return {
        now: Number(now),
        ...fronts.learn(known, String(found)),
        schedules: JSON.parse(schedules ?? '[]') as ScheduleRow[],
      }
    },
    async fire(rowsOf, options = {}) {
      if (options.isMerged !== true) await merge()
      const fired = await database.transaction('fire timers', async (run) => {
        const { count, messages, tickRows } = await takeDue(run, rowsOf, options, fronts.text)
        await appendTimers(messages, {
          ...options,
          rowsOf,
          tickRows,
          append: (batch) => append(run, batch),
          park: (ids, { category, code, text }) => run(parkSql, [ids, category, code, text]),
        })
        return count
      })
      if (fired > 0) wake()
      return fired
    },
    async advance({ name, expression, nextAt, lastAt, checkedAt, outcome }, expectedAt, messages) {
      const isAdvanced = await database.transaction('advance a schedule', async (run) => {
        // Lock the schedule's name rather than its row. During a deployment, the old and the new release can each have
        // a row for this schedule, with different cron expressions. With row locks, both releases could write the same
        // tick at the same time.
        await run('select pg_advisory_xact_lock(hashtextextended($1, 0))::text', [schedule + name])
        const rows = await run(
          `with replaced as (
            delete from ${schedule} where ctid = any (array(select ctid from ${schedule}
              where name = $1 and expression <> $2 and next_at < now() - ${ms(timerLimits.replacedMs)} for update skip locked)))
          insert into ${schedule} as s (name, expression, next_at, last_at, checked_at, outcome) values ($1, $2, ${timeOf('$3')}, ${timeOf('$4')}, ${timeOf('$6')}, $7::text::json)
          on conflict (name, expression) do update set next_at = excluded.next_at, last_at = excluded.last_at, checked_at = excluded.checked_at, outcome = excluded.outcome
            where s.next_at = ${timeOf('$5')}
          returning null`,
          [
            name,
            expression,
            nextAt,
            lastAt ?? null,
            expectedAt ?? null,
            checkedAt ?? null,
            JSON.stringify(outcome ?? null),
          ],
        )
        if (rows.length > 0 && messages.length > 0) await append(run, messages)
        return rows.length > 0
      })
      if (isAdvanced && messages.length > 0) wake()
      return isAdvanced
    },
  }
}
