/** What has a place in a log. */
export interface OffsetRecord {
  /** Its offset. */
  readonly offset: bigint
}

/** A record that waits for its turn. */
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
  /** Records in the line. */
  readonly waiting: number
  /** Records handed out and not ended. */
  readonly inFlight: number
  /** Records were fetched, in ascending order, all behind those that are here. */
  add(records: readonly R[]): void
  /** Takes the record whose turn it is at a time; undefined where none may be handed out. */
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
  /** Everything in flight goes back to its place at once. */
  rewind(): void
}

interface Entry<R> {
  readonly record: R
  handedOut: number
  notBeforeMs: number
}

/** Maximum consumed slots at the front of the array before it is compacted. */
const mostEmpty = 1024

/** An empty line. */
export function createPartitionLine<R extends OffsetRecord>(): PartitionLine<R> {
  let line: Entry<R>[] = []
  /** Where in `line` the first one stands. */
  let head = 0
  const inFlight = new Map<bigint, Entry<R>>()
  let draining = false

  const closeUp = (): void => {
    line = line.slice(head)
    head = 0
  }
  const insert = (entry: Entry<R>): void => {
    closeUp()
    const behind = line.findIndex(({ record }) => record.offset > entry.record.offset)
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
      for (const record of records) line.push({ record, handedOut: 0, notBeforeMs: 0 })
    },
    take(nowMs) {
      const first = line[head]
      if (draining || first === undefined || first.notBeforeMs > nowMs) return undefined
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
