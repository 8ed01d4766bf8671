/*
 * Wakes idle processors. MySQL has no notifications. After its own commits, the storage wakes the processors of this
 * process directly. For the commits of other processes, one statement peeks at all groups that have a waiting processor,
 * ten times a second. It sums the numbers of the rows that have become due lately, and wakes a group whose sum has changed.
 * Rows that the processor cannot lease thus wake it only once.
 */
import { clampTimerMs, defaultGroup, inFreshContext, type Axis } from '@litebus/core/adapter'
import type { Database } from '../database/database.ts'
import { Line } from '../schema/tables.ts'
import { endsAtItsBound, isAmong, literal, now } from '../sql/literals.ts'
import type { Names } from '../sql/names.ts'
import { textOrNull } from '../sql/rows.ts'

/** The signals of the inbox and the outbox of one service. */
export interface WorkSignals {
  /** Implements `WorkSignal.waitForWork`. */
  wait(axis: Axis, signal: AbortSignal, maxWaitMs: number, group?: string): Promise<void>
  /** Wakes the processors of a group, or those of all groups. If none is waiting, the next wait ends at once. */
  raise(axis: Axis, group?: string): void
  /** Like `raise`, after `gatheringMs`. Further calls within that time have no effect. */
  raiseSoon(axis: Axis, group: string): void
  /** To be called when a processor of the group starts to look for work, and so will find what was raised before. */
  lower(axis: Axis, group?: string): void
  close(): void
}

interface Watched {
  readonly axis: Axis
  readonly group: string
  readonly waiters: Set<() => void>
  isRaised: boolean
  /** The timer of `raiseSoon`. */
  soon?: NodeJS.Timeout | undefined
  /** The sum that the last peek has found. */
  mark: string | null
}

const peekEveryMs = 100
const pauseAfterErrorMs = 1000
const gatheringMs = 250
/** A row that is committed later than this after it was written is found only by the processor's next poll. */
const recentMicros = 5_000_000

export function createWorkSignals(database: Database, names: Names): WorkSignals {
  const groups = new Map<string, Watched>()
  let timer: NodeJS.Timeout | undefined
  let isPeeking = false
  let isClosed = false

  function watched(axis: Axis, group = defaultGroup): Watched {
    const key = `${axis} ${group}`
    const entry = groups.get(key) ?? { axis, group, waiters: new Set(), isRaised: false, mark: null }
    groups.set(key, entry)
    return entry
  }
  const waiting = (): Watched[] => [...groups.values()].filter(({ waiters }) => waiters.size > 0)

  function wake(entry: Watched): void {
    entry.isRaised = entry.waiters.size === 0
    for (const end of entry.waiters) end()
  }

  /** Any group of the inbox can act on a note, such as the wake-up of a job that has got a signal. */
  const notes = `(SELECT SUM(n) FROM (SELECT n FROM ${names.inbox.note} LIMIT 100) few) AS notes`
  let notesMark: string | null = null

  function markOf({ axis, group }: Watched, index: number): string {
    return `(SELECT SUM(seq) FROM (SELECT ${endsAtItsBound} seq FROM ${names[axis].queue} q FORCE INDEX (line)
      WHERE ${isAmong('line', [Line.high, Line.normal, Line.low], literal)} AND grp = ${literal(group)}
        AND place BETWEEN ${now} - ${literal(recentMicros)} AND ${now} AND size >= 0 LIMIT 100) recent) AS m${String(index)}`
  }

  async function peek(): Promise<void> {
    const entries = waiting()
    if (entries.length === 0) return
    const [row] = await database.read('look for work', `SELECT ${notes}, ${entries.map(markOf).join()}`)
    const reader = entries.find(({ axis }) => axis === 'inbox')
    const found = textOrNull(row?.notes)
    if (reader !== undefined && found !== notesMark && found !== null) wake(reader)
    if (reader !== undefined) notesMark = found
    for (const [index, entry] of entries.entries()) {
      const mark = textOrNull(row?.[`m${String(index)}`])
      if (mark !== null && mark !== entry.mark) wake(entry)
      entry.mark = mark
    }
  }

  function schedule(delayMs: number): void {
    if (timer !== undefined || isPeeking || isClosed || waiting().length === 0) return
    const start = (): void => {
      timer = undefined
      isPeeking = true
      // The processors report an outage when they poll.
      void peek()
        .then(
          () => peekEveryMs,
          () => pauseAfterErrorMs,
        )
        .then((nextMs) => {
          isPeeking = false
          schedule(nextMs)
        })
    }
    timer = inFreshContext(() => setTimeout(start, delayMs).unref())
  }

  return {
    wait: (axis, signal, maxWaitMs, group) =>
      new Promise((resolve) => {
        const entry = watched(axis, group)
        const end = (): void => {
          entry.waiters.delete(end)
          clearTimeout(limit)
          signal.removeEventListener('abort', end)
          resolve()
        }
        const limit = setTimeout(end, clampTimerMs(maxWaitMs))
        signal.addEventListener('abort', end)
        entry.waiters.add(end)
        if (signal.aborted || entry.isRaised) end()
        entry.isRaised = false
        schedule(peekEveryMs)
      }),
    raise(axis, group) {
      for (const entry of groups.values())
        if (entry.axis === axis && (group ?? entry.group) === entry.group) wake(entry)
    },
    raiseSoon(axis, group) {
      const entry = watched(axis, group)
      const raise = (): void => {
        entry.soon = undefined
        wake(entry)
      }
      entry.soon ??= inFreshContext(() => setTimeout(raise, gatheringMs).unref())
    },
    lower(axis, group) {
      watched(axis, group).isRaised = false
    },
    close() {
      isClosed = true
      clearTimeout(timer)
    },
  }
}
