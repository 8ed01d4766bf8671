import type { CancelOutcome } from '@litebus/core'
import { assertStorable, type NewMessage, type ScheduleRow, type TimerStore } from '@litebus/core/adapter'
import { timerLimits } from '@litebus/core/internal'
import { HeldTransactionEnded, holdTransaction, type GuardedText } from '../database/callers-transaction.ts'
import type { Database, Run } from '../database/database.ts'
import type { LateCalls } from '../database/late-calls.ts'
import type { PostgresTransaction } from '../database/postgres-client.ts'
import type { Names } from '../schema/names.ts'

interface TimerParts {
  readonly database: Database
  readonly names: Names
  readonly lateCalls: LateCalls
  readonly ready: (run: Run) => Promise<void>
  /** The part of `ready` that a read needs. */
  readonly migrated: () => Promise<void>
  /** Appends to the inbox in a transaction of the store. */
  readonly append: (run: Run, messages: readonly NewMessage[]) => Promise<unknown>
  /** Wakes the processors of this process. */
  readonly wake: () => void
}

/** Bytes of bodies per batch, after the first. */
const batchBytes = 8 * 1024 * 1024
const ms = (value: string | number): string => `${String(value)}::float8 * interval '1 millisecond'`
const timeOf = (value: string): string => `to_timestamp(${value}::float8 / 1000)`
const epochOf = (time: string): string => `floor(extract(epoch from ${time}) * 1000)`
const isTimer = 'key = $1::text and contract_name = $2::text and tenant = $3::text'

/** Builds the timers and schedules of an installation. */
export function createTimerStore({
  database,
  names,
  lateCalls,
  ready,
  migrated,
  append,
  wake,
}: TimerParts): TimerStore<PostgresTransaction> {
  const { timer, schedule } = names
  const doing = 'change a timer'
  const read: Run = (text, values) => database.read('read timers', text, values)

  const change = async (
    textOf: GuardedText,
    values: readonly unknown[],
    transaction: PostgresTransaction | undefined,
  ): Promise<string> => {
    const alone = async (): Promise<string> => {
      await ready(read)
      return String((await database.transaction(doing, (run) => run(textOf('true', ''), values)))[0]?.[0])
    }
    if (transaction === undefined) return alone()
    const held = holdTransaction(transaction, { doing, atOnce: false })
    try {
      await ready(held.run)
      return await held.write(textOf, values)
    } catch (error) {
      if (!(error instanceof HeldTransactionEnded)) throw error
      return await lateCalls.finish(error, { doing, again: alone, dropped: { place: 'timers' } })
    } finally {
      held.release()
    }
  }
  // The lock waits for a timer that is being fired, and then returns its latest state.
  const locked = (condition: string): string =>
    `select fired_at from ${timer} where ${isTimer} and ${condition} for update`
  const setSql: GuardedText = (condition, columns) => `with old as (${locked(condition)}), new as (
      insert into ${timer} (key, contract_name, tenant, due_at, message, body)
      select $1::text, $2::text, $3::text, coalesce(${timeOf('$4::text')}, clock_timestamp() + ${ms('$5::text')}), $6::text, decode($7::text, 'base64')
      from (select count(*) from old) after_lock where ${condition}
      on conflict (key, contract_name, tenant) do update
        set due_at = excluded.due_at, fired_at = null, message = excluded.message, body = excluded.body)
    select case when not ${condition} then null
      when exists (select from old where fired_at is null) then 'rescheduled' else 'scheduled' end as outcome${columns}`
  const cancelSql: GuardedText = (condition, columns) => `with old as (${locked(condition)}), gone as (
      delete from ${timer} where ${isTimer} and exists (select from old where fired_at is null))
    select case when ${condition} then coalesce(
      (select case when fired_at is null then 'cancelled' else 'alreadyStarted' end from old), 'notFound') end as outcome${columns}`
  const fireSql = `with due as (
      select key, contract_name, tenant, due_at, message, body from ${timer}
      where fired_at is null and due_at <= now() order by due_at limit ${String(timerLimits.batchSize)} for update skip locked
    ), batch as (
      select * from (select *, sum(octet_length(body)) over (order by due_at rows unbounded preceding) as bytes from due) d
      where bytes - octet_length(body) < ${String(batchBytes)}
    ), fired as (
      update ${timer} t set fired_at = now(), message = null, body = null from batch b
      where (t.key, t.contract_name, t.tenant) = (b.key, b.contract_name, b.tenant)
    ), forgotten as (
      delete from ${timer} where ctid = any (array(select ctid from ${timer}
        where fired_at < now() - ${ms(timerLimits.firedMs)} limit ${String(2 * timerLimits.batchSize)} for update skip locked)))
    select message, encode(body, 'base64') from batch order by due_at`

  return {
    async set({ key, message, due }, transaction) {
      assertStorable([{ ...message, visibility: due }])
      const { body, ...rest } = message
      const times = 'at' in due ? [String(due.at.getTime()), null] : [null, String(due.afterMs)]
      const values = [
        key,
        rest.contractName,
        rest.tenantId ?? '',
        ...times,
        JSON.stringify(rest),
        Buffer.from(body).toString('base64'),
      ]
      return (await change(setSql, values, transaction)) as 'scheduled' | 'rescheduled'
    },
    cancel: async ({ key, contractName, tenantId = '' }, transaction) =>
      (await change(cancelSql, [key, contractName, tenantId], transaction)) as CancelOutcome,
    async state() {
      await migrated()
      const [[now, next, schedules] = []] = await read(
        `select ${epochOf('now()')}::text, (select ${epochOf('min(due_at)')}::text from ${timer} where fired_at is null),
          (select json_strip_nulls(json_agg(json_build_object('name', name, 'expression', expression,
            'nextAt', ${epochOf('next_at')}, 'lastAt', ${epochOf('last_at')})))::text from ${schedule})`,
        [],
      )
      return {
        now: Number(now),
        nextTimerAt: next == null ? undefined : Number(next),
        schedules: JSON.parse(schedules ?? '[]') as ScheduleRow[],
      }
    },
    async fire(rowsOf) {
      const fired = await database.transaction('fire timers', async (run) => {
        // One instance at a time, so that the timers of one ordering key enter it in the order of their due times.
        const [turn] = await run('select pg_try_advisory_xact_lock(hashtextextended($1, 0))::text', [timer])
        const rows = turn?.[0] === 'true' ? await run(fireSql, []) : []
        const messages = rows.map(([message, body]) => ({
          ...(JSON.parse(String(message)) as NewMessage),
          body: Buffer.from(String(body), 'base64'),
        }))
        if (messages.length > 0)
          await append(
            run,
            messages.flatMap((message) => rowsOf(message)),
          )
        return messages.length
      })
      if (fired > 0) wake()
      return fired
    },
    async advance({ name, expression, nextAt, lastAt }, expectedAt, messages) {
      const isAdvanced = await database.transaction('advance a schedule', async (run) => {
        const rows = await run(
          `with replaced as (
            delete from ${schedule} where ctid = any (array(select ctid from ${schedule}
              where name = $1 and expression <> $2 and next_at < now() - ${ms(timerLimits.replacedMs)} for update skip locked)))
          insert into ${schedule} as s (name, expression, next_at, last_at) values ($1, $2, ${timeOf('$3')}, ${timeOf('$4')})
          on conflict (name, expression) do update set next_at = excluded.next_at, last_at = excluded.last_at
            where s.next_at = ${timeOf('$5')}
          returning null`,
          [name, expression, nextAt, lastAt ?? null, expectedAt ?? null],
        )
        if (rows.length > 0 && messages.length > 0) await append(run, messages)
        return rows.length > 0
      })
      if (isAdvanced) wake()
      return isAdvanced
    },
  }
}
