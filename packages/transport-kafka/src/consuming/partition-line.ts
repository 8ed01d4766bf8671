/** Anything with a log offset. */
export interface OffsetRecord {
  /** Its offset. */
  readonly offset: bigint
}

/** Called with 1 when a record is queued or requeued, and with -1 when it is handed out. */
export type OnQueued<R> = (record: R, change: 1 | -1) => void

/** A queued record. */
export interface LinedRecord<R> {
  /** The record. */
  readonly record: R
  /** How often it was handed out. */
  readonly handedOut: number
}

/**
 * The fetched, unfinished records of one partition: a queue in offset order, plus those in flight. A requeued record
 * returns to its position, and no later record of the partition is delivered before it. No I/O; times are monotonic
 * milliseconds.
 */
export interface PartitionLine<R extends OffsetRecord> {
  /** Number of queued records. */
  readonly waiting: number
  /** Number of delivered, unsettled records. */
  readonly inFlight: number
  /** Appends fetched records. Their offsets must ascend and follow those already added. */
  add(records: readonly R[]): void
  /** Takes the next record deliverable at `nowMs`; undefined if there is none. */
  take(nowMs: number): LinedRecord<R> | undefined
  /** Time until the first record becomes deliverable; undefined if waiting alone does not make it so. */
  waitMs(nowMs: number): number | undefined
  /** A record in flight is done. */
  finish(offset: bigint): void
  /**
   * Requeues an in-flight record at its position, to be delivered no earlier than `notBeforeMs`. Delivery stops until
   * all other in-flight records are settled: they may be requeued too and must not be overtaken.
   */
  putBack(offset: bigint, notBeforeMs: number): void
  /** Requeues all in-flight records at their positions, without delay. */
  rewind(): void
}

interface Entry<R> {
  readonly record: R
  handedOut: number
  notBeforeMs: number
}

/** Maximum consumed elements at the front of the array before it is compacted. */
const mostEmpty = 1024

/** Creates an empty queue. */
export function createPartitionLine<R extends OffsetRecord>(onQueued?: OnQueued<R>): PartitionLine<R> {
  /** Elements before `head` are cleared, so that they retain no bodies. */
  let line: (Entry<R> | undefined)[] = []
  /** Index of the first record in `line`. */
  let head = 0
  const inFlight = new Map<bigint, Entry<R>>()
  let draining = false

  const closeUp = (): void => {
    line = line.slice(head)
    head = 0
  }
  const insert = (entry: Entry<R>): void => {
    closeUp()
    const behind = line.findIndex((other) => other !== undefined && other.record.offset > entry.record.offset)
    onQueued?.(entry.record, 1)
    if (behind === -1) line.push(entry)
    else line.splice(behind, 0, entry)
  }
  const ended = (): void => {
    if (inFlight.size === 0) draining = false
  }

  return {
    get waiting() {
      return line.length - head
    },
    get inFlight() {
      return inFlight.size
    },
    add(records) {
      for (const record of records) {
        line.push({ record, handedOut: 0, notBeforeMs: 0 })
        onQueued?.(record, 1)
      }
    },
    take(nowMs) {
      const first = line[head]
      if (draining || first === undefined || first.notBeforeMs > nowMs) return undefined
      onQueued?.(first.record, -1)
      line[head] = undefined
      head += 1
      if (head === line.length || head > mostEmpty) closeUp()
      first.handedOut += 1
      inFlight.set(first.record.offset, first)
      return first
    },
    waitMs(nowMs) {
      const first = line[head]
      return draining || first === undefined ? undefined : Math.max(0, first.notBeforeMs - nowMs)
    },
    finish(offset) {
      inFlight.delete(offset)
      ended()
    },
    putBack(offset, notBeforeMs) {
      const entry = inFlight.get(offset)
      if (entry === undefined) return
      inFlight.delete(offset)
      entry.notBeforeMs = notBeforeMs
      insert(entry)
      draining = true
      ended()
    },
    rewind() {
      for (const entry of [...inFlight.values()]) {
        entry.notBeforeMs = 0
        insert(entry)
      }
      inFlight.clear()
      draining = false
    },
  }
}
