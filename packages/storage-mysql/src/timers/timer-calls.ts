/* Sets, cancels and triggers timers, in the application's transaction or in one of the store. */
import type { CancelOutcome } from '@litebus/core'
import type { NewTimer, TimerCall, TimerKey, TimerStore } from '@litebus/core/adapter'
import { isOutdatedCall, uniqueSendPrefix, type RecordedCall } from '@litebus/core/internal'
import { assertFits } from '../append/write-batch.ts'
import { lockCell } from '../database/cells.ts'
import type { Context } from '../database/context.ts'
import { firstFreeId } from '../jobs/caused-messages.ts'
import { mutexCount } from '../schema/tables.ts'
import { binary, bySize, jsonLiteral, literal, micros } from '../sql/literals.ts'
import { rowsOf, text } from '../sql/rows.ts'
import { findContested, queueFor } from '../transaction/new-rows.ts'
import type { Transactions } from '../transaction/transactions.ts'
import { writeIn, type Writer } from '../transaction/write-in.ts'
import {
  join,
  remove,
  replace,
  timerNameOf,
  timerOf,
  waitingIn,
  type Answer,
  type Timer,
  type TimerDocument,
} from './timer-document.ts'
import {
  cellOf,
  endingJob,
  forgetting,
  isUniqueSend,
  keyStartOf,
  lockDocuments,
  readDocuments,
  readRowStates,
  readTime,
  remembering,
  savingOf,
} from './timer-table.ts'
import { absorb, deleting, freeing, triggersSeenBy, type Trigger } from './triggers.ts'

export type TimerCalls<TTransaction> = Required<
  Pick<TimerStore<TTransaction>, 'set' | 'setWhenReady' | 'trigger' | 'cancel'>
>

const outcomeOf = (found: CancelOutcome): 'scheduled' | 'rescheduled' =>
  found === 'cancelled' ? 'rescheduled' : 'scheduled'

export function createTimerCalls<TTransaction>(
  context: Context,
  transactions: Transactions<TTransaction>,
): TimerCalls<TTransaction> {
  const { t } = context
  /** Resolves when the latest call for each transaction is prepared. */
  const preparing = new WeakMap<object, Promise<unknown>>()

  /** The calls of one transaction take effect in their order, even if a later one is prepared first. */
  function inOrder<TCall, T>(doing: string, perform: (writer: Writer, call: TCall) => Promise<T>) {
    return (call: TCall | Promise<TCall>, transaction?: TTransaction): Promise<T> => {
      const handle = Object(transaction) as object
      const ready = Promise.all([call, preparing.get(handle)]).then(([prepared]) => prepared)
      preparing.set(handle, Promise.allSettled([ready, preparing.get(handle)]).then(Boolean))
      return writeIn({ context, transactions, doing }, transaction, ready, perform)
    }
  }
  async function runAll({ run }: Writer, statements: readonly string[]): Promise<void> {
    for (const sql of statements) await run(sql)
  }

  /** Makes a call, unless it is a repeat. */
  async function once(writer: Writer, call: TimerCall, make: () => Promise<Answer>): Promise<CancelOutcome> {
    const { callId, senderId, undoes = [], rerunMark, onRepeat } = call
    const recordOf = async (id: string | undefined) =>
      id === undefined ? undefined : lockCell(writer.run, t, cellOf.call(id), { isTransient: true })
    const cell = await recordOf(callId)
    const known = undoes.includes(callId ?? '')
      ? undefined
      : (cell?.doc as (Answer & RecordedCall) | undefined)
    const changed = known && ((await recordOf(rerunMark?.id))?.doc as RecordedCall | undefined)
    if (known !== undefined && !isOutdatedCall(known, changed, rerunMark)) {
      if (known.messageId !== undefined) onRepeat?.(known.messageId)
      return known.found
    }
    const { found, messageId } = await make()
    const isChange = rerunMark !== undefined && (messageId !== undefined || found === 'cancelled')
    const ids = [callId, isChange ? rerunMark.id : undefined].filter((id) => id !== undefined)
    const order = cell?.now ?? (isChange ? micros(await readTime(rowsOf(writer.run))) : 0)
    await runAll(writer, [
      ...undoes.map((id) => forgetting(t, cellOf.call(id))),
      ...ids.map((id) =>
        remembering(t, cellOf.call(id), { found, messageId, order, position: rerunMark?.position, senderId }),
      ),
    ])
    return found
  }

  /** Gives the message of a timer with an `idSeed` the first id of its series that is free, and reserves that id. */
  async function withDerivedId(writer: Writer, timer: Timer, { idSeed, onDerive }: NewTimer): Promise<Timer> {
    if (idSeed === undefined || timer.message === undefined) return timer
    const keysOf = (id: string): string[] => [cellOf.reservation(id), cellOf.endedJob(id)]
    const taken = { table: `(SELECT name FROM ${t.cell} WHERE doc IS NOT NULL) c`, column: 'name', keysOf }
    for (;;) {
      const id = await firstFreeId(writer.uncommitted, idSeed, taken)
      // Another transaction may have reserved the id since it was read.
      if ((await lockCell(writer.run, t, cellOf.reservation(id), { isTransient: true })).doc !== undefined)
        continue
      await writer.run(remembering(t, cellOf.reservation(id), true, timer.at))
      onDerive?.(id)
      return { ...timer, message: { ...timer.message, id }, hasReservedId: true }
    }
  }

  async function lock(writer: Writer, names: readonly string[], { isSerialized }: TimerCall) {
    const mutex = `SELECT n FROM ${t.mutex} WHERE n = ${literal(mutexCount)} LIMIT 1`
    if (isSerialized === true) await writer.run(`${mutex} FOR UPDATE`, mutex)
    for (const name of await findContested(context, writer.joined, t.timer, names))
      await queueFor(context, writer.run, name)
    return lockDocuments(writer.run, t, names)
  }

  async function set(writer: Writer, call: NewTimer): ReturnType<TimerStore['set']> {
    const name = timerNameOf({ ...call.message, key: call.key })
    const given = timerOf(call, await readTime(rowsOf(writer.run)))
    const doc = (await lock(writer, [name], call)).get(name) ?? { firings: [] }
    const make = async (): Promise<Answer> => {
      const { committed, own } = await triggersSeenBy(writer, t, [name])
      // A call that is not unique overrides the triggers that it sees.
      const dropped = call.isUnique === true ? [] : [...committed, ...own]
      const { isQueued } = await readRowStates(writer.latest, t, [doc])
      let answer = join(doc, given, isQueued)
      if (answer === undefined) {
        await runAll(writer, freeing(t, doc.timer))
        answer = replace(doc, await withDerivedId(writer, given, call), isQueued)
      } else call.onJoin?.(String(answer.messageId))
      await runAll(writer, [...(await savingOf(context, [[name, doc]])), ...deleting(t, dropped)])
      return dropped.length > 0 ? { ...answer, found: 'cancelled' } : answer
    }
    return outcomeOf(await once(writer, call, make))
  }

  async function cancel(writer: Writer, call: TimerKey & TimerCall): Promise<CancelOutcome> {
    // A cancel of the bare key also ends a unique send. Its timer is locked only if it exists.
    const sent = timerNameOf({ ...call, key: uniqueSendPrefix + call.key })
    const [exists] =
      await writer.uncommitted(`SELECT EXISTS (SELECT 1 FROM ${t.timer} WHERE name = ${binary(sent)})
      OR EXISTS (SELECT 1 FROM ${t.trigger} WHERE name = ${binary(sent)}) AS found`)
    const names = [timerNameOf(call), ...(text(exists?.found) === '1' ? [sent] : [])]
    const documents = await lock(writer, names, call)
    return once(writer, call, async () => {
      const { committed, own } = await triggersSeenBy(writer, t, names)
      const dropped = [...committed, ...own]
      const timers = [
        ...[...documents.values()].map(({ timer }) => timer),
        ...dropped.map(({ trigger }) => trigger),
      ]
      const outcomes = [...documents].map(([name, doc]) => {
        const found = remove(doc)
        if (!dropped.some((one) => one.name === name)) return found
        doc.timer = undefined
        return 'cancelled'
      })
      await runAll(writer, [
        ...timers.flatMap((timer) => [...recordingCancel(t, timer), ...freeing(t, timer)]),
        ...(await savingOf(context, documents)),
        ...deleting(t, dropped),
      ])
      return {
        found: (['cancelled', 'alreadyStarted'] as const).find((one) => outcomes.includes(one)) ?? 'notFound',
      }
    })
  }

  /** What each of these timers is going to be once the triggers that the writer sees are merged. It takes no lock. */
  async function forecast(writer: Writer, names: readonly string[]) {
    const { committed, own } = await triggersSeenBy(writer, t, names)
    // Only the caller can have changed a timer that it has locked, so the uncommitted document of that timer is its own.
    const isLocked = (name: string): boolean => writer.joined?.locked.has(name) === true
    const documents = new Map([
      ...(await readDocuments(
        writer.latest,
        t,
        names.filter((name) => !isLocked(name)),
      )),
      ...(await readDocuments(writer.uncommitted, t, names.filter(isLocked))),
    ])
    const { isQueued } = await readRowStates(writer.latest, t, documents.values())
    const documentOf = (name: string): TimerDocument => {
      const doc = documents.get(name) ?? { firings: [] }
      documents.set(name, doc)
      return doc
    }
    for (const { name, trigger } of committed) absorb(t, documentOf(name), trigger, isQueued)
    return { documentOf, isQueued, lastOwn: new Map(own.map(({ name, trigger }) => [name, trigger])) }
  }

  async function trigger(writer: Writer, calls: readonly NewTimer[]): ReturnType<TimerStore['trigger']> {
    const time = await readTime(rowsOf(writer.run))
    const all = calls.map((call, index) => ({
      call,
      name: timerNameOf({ ...call.message, key: call.key }),
      next: { ...timerOf(call, time), setAt: time + index / 1000 },
    }))
    const { packetBytes } = await context.ready()
    for (const { next } of all) assertFits('a unique job', jsonLiteral(next), packetBytes)
    const { documentOf, isQueued, lastOwn } = await forecast(writer, [
      ...new Set(all.map(({ name }) => name)),
    ])
    const token = writer.joined?.tokens.next()
    const rows: string[] = []
    const add = async ({ call, name, next }: (typeof all)[number]): Promise<Answer> => {
      const own = lastOwn.get(name)
      const waiting =
        own === undefined ? waitingIn(documentOf(name), next, isQueued) : { ...own, id: own.receiptId }
      // A job of another transaction could start before the caller's writes are committed.
      const joins =
        next.isUnique === true &&
        waiting?.isUnique === true &&
        (writer.joined === undefined || own !== undefined)
      const timer = joins ? next : await withDerivedId(writer, next, call)
      const receiptId = String((joins ? waiting.id : undefined) ?? timer.message?.id)
      if (joins) call.onJoin?.(receiptId)
      // A second request of one transaction needs no row if it changes nothing about the first.
      const isIdle =
        joins &&
        own !== undefined &&
        own.message.body === next.message?.body &&
        (next.deadline ?? own.deadline) === undefined &&
        own.at <= Math.max(next.at, time)
      if (!isIdle) {
        const stored = { ...timer, receiptId, isJob: call.isJob === true, token } as Trigger
        lastOwn.set(name, stored)
        rows.push(
          `(${binary(name)}, ${binary(stored.message.id)}, ${literal(stored.message.contractName)}, ${literal(micros(stored.at))}, ${keyStartOf(stored.key)}, ${jsonLiteral(stored)})`,
        )
      }
      return { found: waiting === undefined ? 'notFound' : 'cancelled', messageId: receiptId }
    }
    const outcomes: ('scheduled' | 'rescheduled')[] = []
    for (const one of all)
      outcomes.push(outcomeOf(await once(writer, { ...one.call, rerunMark: undefined }, () => add(one))))
    await keepingInsertId(writer, async () => {
      for (const some of bySize(rows, ({ length }) => length, 256 * 1024))
        await writer.run(
          `INSERT INTO ${t.trigger} (name, id, contract, due_at, key_start, doc) VALUES ${some.join()}`,
        )
    })
    return outcomes
  }

  const setInOrder = inOrder('set a timer', set)
  return {
    set: setInOrder,
    setWhenReady: setInOrder,
    trigger: inOrder('request a unique job', trigger),
    cancel: inOrder('cancel a timer', cancel),
  }
}

/** The statement by which the caller of a unique send learns that it was cancelled before it fired. */
export function recordingCancel(t: Context['t'], timer: Timer | undefined): string[] {
  if (timer?.message === undefined || !isUniqueSend(timer)) return []
  return [
    endingJob(t, { id: timer.message.id, contractName: timer.message.contractName, state: 'cancelled' }),
  ]
}

/** An AUTO_INCREMENT column replaces the id that the application may still want to read in its session. */
async function keepingInsertId({ joined, run }: Writer, insert: () => Promise<void>): Promise<void> {
  const [row] = joined === undefined ? [] : (await run('SELECT LAST_INSERT_ID() AS id LIMIT 1')).rows
  await insert()
  if (row !== undefined) await run(`DO LAST_INSERT_ID(${String(BigInt(text(row.id)))})`)
}
