import type { HistoryPoint, Listed, PastFailure } from '@litebus/core/adapter'
import { defaultGroup, historyRetentionMs } from '@litebus/core/internal'
import type { Row } from './row.ts'

type Counts = Record<Exclude<keyof HistoryPoint, 'at' | 'cancelled'>, number>

const minuteMs = 60_000
const noCounts = (): Counts => ({ succeeded: 0, deadLettered: 0, backlog: 0, oldestAgeMs: 0 })

/** The counts and former dead letters of one axis. */
export class History {
  readonly #minutes = new Map<number, Map<string, Counts>>()
  readonly #letters = new Map<string, readonly Listed<PastFailure>[]>()
  #position = 0

  /** The counts of a group in the minute of a time. */
  countsAt(time: number, group: string = defaultGroup): Counts {
    const minute = time - (time % minuteMs)
    const groups = this.#minutes.get(minute) ?? new Map<string, Counts>()
    const counts = groups.get(group) ?? noCounts()
    this.#minutes.set(minute, groups.set(group, counts))
    return counts
  }

  /** Sums the minutes since a time by interval. `cancelled` has the stored rows with that outcome. */
  points(from: number, stepMs: number, group: string | undefined, cancelled: readonly Row[]): HistoryPoint[] {
    const points = new Map<number, Omit<HistoryPoint, 'at'>>()
    for (const [minute, groups] of this.#minutes) {
      const at = minute - (minute % stepMs)
      let backlog = 0
      for (const [name, counts] of groups) {
        if (minute < from || name !== (group ?? name)) continue
        const sum = points.get(at) ?? noCounts()
        backlog += counts.backlog
        points.set(at, {
          succeeded: sum.succeeded + counts.succeeded,
          deadLettered: sum.deadLettered + counts.deadLettered,
          backlog: Math.max(sum.backlog, backlog),
          oldestAgeMs: Math.max(sum.oldestAgeMs, counts.oldestAgeMs),
        })
      }
    }
    for (const { endedAt = 0, message } of cancelled) {
      if (endedAt < from || (group !== undefined && group !== (message.group ?? defaultGroup))) continue
      const at = endedAt - (endedAt % stepMs)
      const sum: Omit<HistoryPoint, 'at'> = points.get(at) ?? noCounts()
      points.set(at, { ...sum, cancelled: (sum.cancelled ?? 0) + 1 })
    }
    return [...points].sort(([a], [b]) => a - b).map(([at, counts]) => ({ at: new Date(at), ...counts }))
  }

  /** Successes per minute in the last five whole minutes. */
  throughput(group: string, now: number): number {
    let sum = 0
    for (let back = 1; back <= 5; back += 1)
      sum += this.#minutes.get(now - (now % minuteMs) - back * minuteMs)?.get(group)?.succeeded ?? 0
    return sum / 5
  }

  /** The former dead letters, or those of one message. */
  letters(id?: string): readonly Listed<PastFailure>[] {
    return id === undefined ? [...this.#letters.values()].flat() : (this.#letters.get(id) ?? [])
  }

  /** Keeps a dead letter that is being redriven or purged. */
  keep({ message: { id, contractName, group = defaultGroup }, endedAt = 0, failures }: Row): void {
    const item = { id, contractName, group, at: new Date(endedAt), failures }
    this.#letters.set(id, [...this.letters(id), { item, position: [String(--this.#position)] }])
  }

  /** Deletes the error texts of a message, since these can quote its payload. */
  forgetTexts(id: string): void {
    const bare = this.letters(id).map(({ item, position }) => ({
      item: {
        ...item,
        failures: item.failures.map(({ attempt, category, code, at }) => ({ attempt, category, code, at })),
      },
      position,
    }))
    if (bare.length > 0) this.#letters.set(id, bare)
  }

  /** Deletes what has expired. */
  prune(now: number): void {
    const before = now - historyRetentionMs
    for (const minute of this.#minutes.keys()) if (minute < before) this.#minutes.delete(minute)
    for (const [id, letters] of this.#letters)
      if (letters.every(({ item }) => item.at.getTime() < before)) this.#letters.delete(id)
  }
}
