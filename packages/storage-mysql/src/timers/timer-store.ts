/* Assembles the timers and schedules. `timer-document.ts` has the rules of a timer, and `triggers.ts` those of unique jobs. */
import { systemClock } from '@litebus/core'
import {
  sleep,
  type JobRecord,
  type ScheduleRow,
  type TimerInbox,
  type TimerStore,
} from '@litebus/core/adapter'
import { timerLimits } from '@litebus/core/internal'
import { expireCells } from '../admin/senders.ts'
import { lockCell } from '../database/cells.ts'
import { readerOf, type Context } from '../database/context.ts'
import { Unit } from '../database/unit.ts'
import { ifBusy } from '../errors/server-errors.ts'
import type { Metadata } from '../database/queue-row.ts'
import { appendIn } from '../jobs/caused-messages.ts'
import type { PendingJobs } from '../jobs/job-store.ts'
import {
  binary,
  deleteFrom,
  inChunks,
  isAmong,
  jsonLiteral,
  literal,
  micros,
  nameOf,
  now,
  unionOf,
} from '../sql/literals.ts'
import { integer, integerOrNull, nameOrNull, parsed, rowsOf, text, uuid } from '../sql/rows.ts'
import type { Transactions } from '../transaction/transactions.ts'
import { findUnderWay } from './ticks-under-way.ts'
import { createFire, firingCell, readShares } from './fire.ts'
import { hasKey } from './tenant-keys.ts'
import { createTimerCalls, recordingCancel } from './timer-calls.ts'
import { timerNamesOf } from './timer-document.ts'
import { cellOf, lockDocuments, readDocuments, readRowStates, savingOf, readStatesOf } from './timer-table.ts'
import { lockMerged, merge, mergeInto } from './triggers.ts'

/** What timers add to a storage. */
export interface Timers<TTransaction> {
  readonly store: TimerStore<TTransaction>
  readonly inbox: TimerInbox
  /** The jobs that have not entered the inbox. */
  readonly jobs: PendingJobs
}

const pruneSize = 1000

export function createTimers<TTransaction>(
  context: Context,
  transactions: Transactions<TTransaction>,
): Timers<TTransaction> {
  const { t, maintenance } = context
  const read = readerOf(context, 'read timers')

  async function pruneTimers(): Promise<number> {
    const doing = 'delete fired timers'
    const found = await read(
      `SELECT name FROM ${t.timer} FORCE INDEX (due) WHERE share = '' AND due_at < ${now} LIMIT ${literal(pruneSize)}`,
    )
    if (found.length === 0) return 0
    await maintenance.transaction(doing, async ({ run, defer }) => {
      const isOld = `${isAmong('name', found, ({ name }) => binary(nameOrNull(name)))} AND share = '' AND due_at < ${now}`
      const { rows } = await run(
        `SELECT name FROM ${t.timer} FORCE INDEX (PRIMARY) WHERE ${isOld} FOR UPDATE SKIP LOCKED`,
      )
      const documents = await readDocuments(
        rowsOf(run),
        t,
        rows.map(({ name }) => nameOrNull(name) ?? ''),
      )
      // A cancelled firing has to outlast its message, which a pause or a dead letter can hold for any time.
      const { mayRun } = await readRowStates(rowsOf(run), t, documents.values())
      const kept = new Map(
        [...documents].filter(([, { firings }]) => firings.some(({ rowIds }) => rowIds.some(mayRun))),
      )
      ;(await savingOf(context, kept)).forEach(defer)
      defer(deleteFrom(t.timer, 'name', [...documents.keys()].filter((name) => !kept.has(name)).map(binary)))
    })
    return found.length
  }

  const store: TimerStore<TTransaction> = {
    ...createTimerCalls(context, transactions),
    merge: () => merge(context),
    fire: createFire(context),
    async state() {
      const shares = await readShares(read, t)
      const [first, ...schedules] = await read(
        unionOf([
          `SELECT ${now} AS now, MIN(due_at) AS due_at, NULL AS doc FROM (SELECT due_at FROM ${t.trigger} LIMIT 100) few`,
          `SELECT NULL, NULL, doc FROM ${t.schedule}`,
        ]),
      ).then((rows) => rows.toSorted((a, b) => Number(a.now === null) - Number(b.now === null)))
      const triggerAt = integerOrNull(first?.due_at)
      const next = Math.min(triggerAt ?? Infinity, ...shares.values())
      return {
        now: Math.ceil(integer(first?.now) / 1000),
        nextTimerAt: next === Infinity ? undefined : next / 1000,
        schedules: schedules.map(({ doc }) => parsed(doc) as ScheduleRow),
        hasTriggers: triggerAt !== null,
      }
    },
    isUnderWay: async (rowIds) => (await findUnderWay(read, t, rowIds)).size > 0,
    findUnstarted: async (rowIds) => (await readStatesOf(read, t, rowIds)).findUnstarted(rowIds),
    async countPending() {
      await context.ready()
      const rows = await maintenance.read(
        'count timers',
        `SELECT contract, COUNT(*) AS count FROM (SELECT name, contract FROM ${t.timer} WHERE share > ''
          UNION SELECT name, contract FROM ${t.trigger}) pending GROUP BY contract`,
      )
      return new Map(rows.map(({ contract, count }) => [text(contract), integer(count)]))
    },
    hasKey: (contractName, key, withTenant) => hasKey(read, t, { contractName, key, withTenant }),
    async prune() {
      const counts = [await pruneTimers(), await expireCells(context, pruneSize)]
      return counts.includes(pruneSize)
    },
    advance: (schedule, expectedAt, messages) =>
      Unit.run(context, { doing: 'advance a schedule' }, async (unit) => {
        await lockCell(unit.own.run, t, firingCell)
        const [id, name] = [binary(nameOf(schedule.name, schedule.expression)), binary(nameOf(schedule.name))]
        const old = parsed((await unit.read(`SELECT doc FROM ${t.schedule} WHERE id = ${id}`))[0]?.doc) as
          ScheduleRow | undefined
        if (old !== undefined && old.nextAt !== expectedAt) return false
        await appendIn(unit, messages)
        const doc = jsonLiteral({ ...schedule, requestedAt: old?.requestedAt ?? schedule.requestedAt })
        unit.own.defer(
          `DELETE FROM ${t.schedule} WHERE name = ${name} AND next_at < ${now} - ${literal(micros(timerLimits.replacedMs))}`,
        )
        unit.own.defer(
          `REPLACE INTO ${t.schedule} VALUES (${id}, ${name}, ${literal(micros(schedule.nextAt))}, ${doc})`,
        )
        return true
      }),
  }
  return { store, inbox: createTimerInbox(context), jobs: createPendingJobs(context) }
}

/** How often `startTimers` tries for a timer that is locked. The lock of another instance lasts only milliseconds. */
const startAttempts = 3

function createTimerInbox(context: Context): TimerInbox {
  const { t, database } = context
  const start = (timerIds: readonly string[]): Promise<string[]> =>
    database.transaction(
      'start timers',
      async (own) => {
        const ids = new Set(timerIds)
        const documents = await lockMerged(own, t, timerNamesOf(timerIds), 'NOWAIT')
        for (const doc of documents.values())
          doc.firings = doc.firings.filter(({ id, isCancelled }) => isCancelled === true || !ids.has(id))
        ;(await savingOf(context, documents)).forEach(own.defer)
        const cancelled = new Set(
          [...documents.values()].flatMap(({ firings }) => firings.map(({ id }) => id)),
        )
        return timerIds.filter((id) => cancelled.has(id))
      },
      { isSingle: true },
    )
  return {
    async startTimers(timerIds) {
      for (let attempt = 1; ; attempt += 1) {
        const cancelled = await start(timerIds).catch(ifBusy(undefined))
        if (cancelled !== undefined || attempt === startAttempts) return cancelled
        await sleep(systemClock, 10 * attempt)
      }
    },
    async forgetTimerCalls(callIds) {
      for (const some of inChunks(callIds))
        await database.write(
          'forget the calls for timers',
          deleteFrom(
            t.cell,
            'name',
            some.map((id) => binary(cellOf.call(id))),
          ),
        )
    },
  }
}

function createPendingJobs(context: Context): PendingJobs {
  const { t, database } = context
  const read = readerOf(context, 'read pending jobs')

  /** The pending timers with these message ids. Triggers are merged first, since a trigger may join another job. */
  async function find(
    ids: readonly string[],
  ): Promise<readonly { name: string; id: string; contractName: string; tenantId: string | undefined }[]> {
    const among = isAmong('id', ids, binary)
    const tenantAt = (path: string): string =>
      `CAST(JSON_EXTRACT(CONVERT(doc USING utf8mb4), '${path}') AS BINARY) AS tenant`
    const ofTriggers = `SELECT name, id, contract, ${tenantAt('$.message.tenantId')} FROM ${t.trigger} WHERE ${among}`
    await mergeInto(
      context,
      (await read(ofTriggers)).map(({ name }) => nameOrNull(name) ?? ''),
    )
    const rows = await read(
      unionOf([
        `SELECT name, id, contract, ${tenantAt('$.timer.message.tenantId')} FROM ${t.timer} WHERE ${among} AND share <> 'series'`,
        ofTriggers,
      ]),
    )
    return rows.map(({ name, id, contract, tenant }) => ({
      name: nameOrNull(name) ?? '',
      id: uuid(id),
      contractName: text(contract),
      tenantId: parsed(tenant) as string | undefined,
    }))
  }
  return {
    async absorbJoined(id) {
      const [row] = await read(`SELECT metadata FROM ${t.message} WHERE id = ${binary(id)}`)
      const { timerId } = (parsed(row?.metadata) ?? {}) as Partial<Metadata>
      await mergeInto(context, timerNamesOf(timerId === undefined ? [] : [timerId]))
    },
    async read(ids) {
      const pending = (await find(ids)).map(({ id, contractName, tenantId }): JobRecord => ({
        id,
        contractName,
        ...(tenantId !== undefined && { tenantId }),
        state: 'awaiting',
      }))
      const ended = await read(
        `SELECT doc FROM ${t.cell} WHERE ${isAmong('name', ids, (id) => binary(cellOf.endedJob(id)))}`,
      )
      return [...pending, ...ended.map(({ doc }) => parsed(doc) as JobRecord)]
    },
    async cancel(id) {
      const [found] = await find([id])
      if (found === undefined) return false
      return database.transaction('cancel a pending job', async (own) => {
        // Unlike `lockMerged`, this waits for an open transaction that has the timer.
        await lockDocuments(own.run, t, [found.name])
        const documents = await lockMerged(own, t, [found.name], 'NOWAIT')
        const doc = documents.get(found.name)
        const isPending = doc?.timer?.message?.id === id
        if (isPending) {
          recordingCancel(t, doc.timer).forEach(own.defer)
          doc.timer = undefined
        }
        ;(await savingOf(context, documents)).forEach(own.defer)
        return isPending
      })
    },
  }
}
