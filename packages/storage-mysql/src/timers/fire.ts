/* Moves due timers to the inbox. */
import { bodyDigest, type FireOptions, type NewMessage, type TimerStore } from '@litebus/core/adapter'
import { uuidV7, appendTimers, mergeTick, timerLimits } from '@litebus/core/internal'
import { findDuplicates } from '../append/find-duplicates.ts'
import { lockCell } from '../database/cells.ts'
import { readerOf, type Context } from '../database/context.ts'
import { Unit } from '../database/unit.ts'
import { appendIn } from '../jobs/caused-messages.ts'
import { State } from '../schema/tables.ts'
import { literal, nameOf, now, unionOf } from '../sql/literals.ts'
import type { Tables } from '../sql/names.ts'
import { integer, nameOrNull, text, type Read } from '../sql/rows.ts'
import { findUnderWay } from './ticks-under-way.ts'
import { decoded, type Timer, type TimerDocument } from './timer-document.ts'
import {
  orderedShares,
  readRowStates,
  readTime,
  savingOf,
  type Documents,
  type RowStates,
} from './timer-table.ts'
import { lockMerged, merge } from './triggers.ts'

type RowsOf = (message: NewMessage) => readonly NewMessage[]

/** Instances lock this cell to fire in turn, so that the messages of a key enter the inbox by their due times. */
export const firingCell: string = nameOf('firing')

/** How many batches of due timers are read, so that timers which open transactions have locked do not hide the others. */
const batchesRead = 5

/** The first due time of each share that has a pending timer, in microseconds, with one probe of the index each. */
export async function readShares(read: Read, { timer }: Tables): Promise<ReadonlyMap<string, number>> {
  const shares = new Map<string, number>()
  for (let share = ''; ;) {
    const [row] = await read(
      `SELECT share, due_at FROM ${timer} FORCE INDEX (due) WHERE share > ${literal(share)} ORDER BY share, due_at LIMIT 1`,
    )
    if (row === undefined) return shares
    shares.set((share = text(row.share)), integer(row.due_at))
  }
}

export function createFire(context: Context): TimerStore['fire'] {
  const { t } = context
  const doing = 'fire timers'
  const read = readerOf(context, doing)

  /** The names of the due timers in their order: one list for the ordered shares, and one for each other share. */
  async function findDue({ tickOf, onlyJobs = false }: FireOptions): Promise<string[][]> {
    const shares = [...(await readShares(read, t)).keys()].filter((share) =>
      onlyJobs
        ? share === orderedShares.job || share.startsWith('sent job ')
        : share !== orderedShares.series || tickOf !== undefined,
    )
    if (shares.length === 0) return []
    const rows = await read(
      unionOf(
        shares.map(
          (
            share,
          ) => `SELECT name, share, due_at, set_at FROM ${t.timer} FORCE INDEX (due) WHERE share = ${literal(share)} AND due_at <= ${now}
          ORDER BY due_at, set_at LIMIT ${literal(batchesRead * timerLimits.batchSize)}`,
        ),
      ),
    )
    const sorted = rows.toSorted(
      (a, b) => integer(a.due_at) - integer(b.due_at) || integer(a.set_at) - integer(b.set_at),
    )
    const lists = Map.groupBy(sorted, ({ share }) =>
      Object.hasOwn(orderedShares, text(share)) ? '' : text(share),
    )
    return [...lists.values()].map((list) => list.map(({ name }) => nameOrNull(name) ?? ''))
  }

  async function fireIn(
    unit: Unit,
    lists: readonly string[][],
    rowsOf: RowsOf,
    options: FireOptions,
  ): Promise<number> {
    await lockCell(unit.own.run, t, firingCell)
    const documents: Documents = new Map()
    for (const list of lists)
      for (let from = 0, wanted: number = timerLimits.batchSize; wanted > 0 && from < list.length;) {
        const locked = await lockMerged(unit.own, t, list.slice(from, (from += wanted)), 'SKIP LOCKED')
        for (const [name, doc] of locked) documents.set(name, doc)
        wanted -= locked.size
      }
    const time = await readTime(unit.read)
    const states = await readRowStates(unit.read, t, documents.values())
    const due = [...documents]
      .flatMap(([name, doc]) =>
        doc.timer?.message !== undefined && doc.timer.at <= time ? { name, doc, timer: doc.timer } : [],
      )
      .filter(({ timer }) => timer.series === undefined || options.tickOf !== undefined)
      .sort((a, b) => a.timer.at - b.timer.at || a.timer.setAt - b.timer.setAt)
    const skipping = due.flatMap(({ timer }) =>
      timer.series?.skipsOverlap === true ? (timer.tickIds ?? []) : [],
    )
    const underWay = await findUnderWay(unit.read, t, skipping.filter(states.isQueued))
    const tickRows = new Map<string, readonly NewMessage[]>()
    const messages = due.flatMap(
      ({ name, doc, timer }) =>
        take(doc, timer, { name, time, rowsOf, states, underWay, tickRows, ...options }) ?? [],
    )
    ;(await savingOf(context, documents)).forEach(unit.own.defer)
    await appendTimers(messages, {
      ...options,
      rowsOf,
      tickRows,
      async append(rows) {
        await appendIn(
          unit,
          rows,
          await findDuplicates({ ...context, database: context.probes }, rows, unit.read),
        )
      },
      async park(ids, failure) {
        for (const row of await unit.lockIds(ids)) {
          unit.fail(row, failure)
          unit.leave(row, State.dead)
        }
      },
    })
    return due.length
  }

  return async (rowsOf, options = {}) => {
    if (options.isMerged !== true) await merge(context)
    const lists = await findDue(options)
    return lists.length === 0
      ? 0
      : Unit.run(context, { doing }, (unit) => fireIn(unit, lists, rowsOf, options))
  }
}

interface Taking extends FireOptions {
  readonly name: string
  readonly time: number
  readonly rowsOf: RowsOf
  readonly states: RowStates
  /** The rows of previous ticks for which `TimerStore.isUnderWay` holds. */
  readonly underWay: ReadonlySet<string>
  /** Collects the rows of the ticks, for `appendTimers`. */
  readonly tickRows: Map<string, readonly NewMessage[]>
}

/** Marks a timer as fired, or advances its series. Returns the message to append, unless a tick is skipped. */
function take(doc: TimerDocument, timer: Timer, taking: Taking): NewMessage | undefined {
  const { name, time, rowsOf, states, underWay, tickRows, tickOf, onMerge, isCancellable = false } = taking
  const { key, series } = timer
  // `startTimers` finds the document by the first part of this id.
  const firingId = `${name}.${uuidV7()}`
  let message = timer.message && decoded(timer.message)
  if (message === undefined) return undefined
  const idsOf = (one: NewMessage): string[] => rowsOf(one).map(({ id }) => id)
  if (series === undefined || tickOf === undefined)
    doc.timer = { ...timer, at: time, message: undefined, firingId, firedMessageId: message.id }
  else {
    const tick = tickOf({ ...series, key, message, dueAt: timer.at })
    const payload = `${String(message.contractVersion)} ${bodyDigest(message.body)}`
    const maySkip = series.skipsOverlap === true && tick.isOwed !== true
    const isRunning = (id: string): boolean =>
      tick.waitsForUnstarted === true ? underWay.has(id) : states.isQueued(id)
    message = maySkip && timer.tickIds?.some(isRunning) === true ? undefined : tick.message
    const equal = tick.merges === true && timer.tickPayload === payload ? timer.tickIds : undefined
    const merged = message && mergeTick(rowsOf(message), states.findUnstarted(equal ?? []), onMerge)
    if (message !== undefined && merged?.rows.length) tickRows.set(message.id, merged.rows)
    else message = undefined
    doc.timer = {
      key,
      setAt: timer.setAt,
      message: timer.message,
      at: tick.dueAt,
      series: { ...series, tickAt: tick.tickAt },
      tickIds: merged?.rowIds ?? timer.tickIds,
      tickPayload: merged === undefined ? timer.tickPayload : payload,
    }
  }
  doc.firings = doc.firings.filter(({ rowIds }) => rowIds.some(states.mayRun))
  if (message === undefined || !isCancellable) return message
  doc.firings.push({ id: firingId, rowIds: idsOf(message) })
  return { ...message, timerId: firingId }
}
