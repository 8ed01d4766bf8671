import type { LinedRecord, OffsetRecord, OnQueued, PartitionLine } from './partition-line.ts'

interface Entry<R> {
  readonly record: R
  /** Ordering key; computed lazily, once some record has been requeued. */
  key: string | undefined
  handedOut: number
  notBeforeMs: number
}

/** Maximum consumed elements at the front of the array before it is compacted. */
const mostEmpty = 1024

/** Held records up to this number do not count toward the prefetch limit. */
const mostHeld = 500

/**
 * A queue with per-key ordering: a requeued record blocks only later records with the same key. `keyOf` returns
 * undefined for a record that has no ordering constraint.
 */
export function createKeyedLine<R extends OffsetRecord>(
  keyOf: (record: R) => string | undefined,
  onQueued?: OnQueued<R>,
): PartitionLine<R> {
  /** Records not yet delivered, and not known to be blocked by another record. */
  let fresh: (Entry<R> | undefined)[] = []
  /** Index of the first record in `fresh`. Earlier elements are cleared, so that they retain no bodies. */
  let head = 0
  /** By key: requeued records and those blocked behind them, in offset order. Empty until a record is requeued. */
  const held = new Map<string, Entry<R>[]>()
  let heldCount = 0
  const inFlight = new Map<bigint, Entry<R>>()

  const keyOfEntry = (entry: Entry<R>): string => {
    const { record } = entry
    const known = entry.key
    if (known !== undefined) return known
    const key = keyOf(record)
    return (entry.key = key === undefined ? `offset ${String(record.offset)}` : `key ${key}`)
  }
  const hold = (entry: Entry<R>): void => {
    const key = keyOfEntry(entry)
    const entries = held.get(key) ?? []
    held.set(key, entries)
    const behind = entries.findLastIndex(({ record }) => record.offset < entry.record.offset)
    entries.splice(behind + 1, 0, entry)
    heldCount += 1
  }
  const handOut = (entry: Entry<R>): LinedRecord<R> => {
    entry.handedOut += 1
    onQueued?.(entry.record, -1)
    inFlight.set(entry.record.offset, entry)
    return entry
  }
  /**
   * First held record of each key with nothing in flight. An in-flight record may be requeued too and must not be
   * overtaken.
   */
  const heads = (): readonly (readonly [string, Entry<R>])[] => {
    if (held.size === 0) return []
    const busy = new Set([...inFlight.values()].map(keyOfEntry))
    return [...held].flatMap(([key, [first]]) => (first === undefined || busy.has(key) ? [] : [[key, first]]))
  }
  const takeHeld = (nowMs: number): Entry<R> | undefined => {
    const due = heads().find(([, { notBeforeMs }]) => notBeforeMs <= nowMs)
    if (due === undefined) return undefined
    const [key, entry] = due
    const entries = held.get(key)
    entries?.shift()
    if (entries?.length === 0) held.delete(key)
    heldCount -= 1
    return entry
  }
  const takeFresh = (): Entry<R> | undefined => {
    for (let entry = fresh[head]; entry !== undefined; entry = fresh[head]) {
      fresh[head] = undefined
      head += 1
      if (head === fresh.length || head > mostEmpty) {
        fresh = fresh.slice(head)
        head = 0
      }
      if (held.size === 0 || !held.has(keyOfEntry(entry))) return entry
      hold(entry)
    }
    return undefined
  }

  return {
    get waiting() {
      return fresh.length - head + Math.max(0, heldCount - mostHeld)
    },
    get inFlight() {
      return inFlight.size
    },
    add(records) {
      for (const record of records) {
        fresh.push({ record, key: undefined, handedOut: 0, notBeforeMs: 0 })
        onQueued?.(record, 1)
      }
    },
    take(nowMs) {
      const entry = (held.size === 0 ? undefined : takeHeld(nowMs)) ?? takeFresh()
      return entry === undefined ? undefined : handOut(entry)
    },
    waitMs(nowMs) {
      if (fresh.length > head) return 0
      const waits = heads().map(([, { notBeforeMs }]) => Math.max(0, notBeforeMs - nowMs))
      return waits.length === 0 ? undefined : Math.min(...waits)
    },
    finish(offset) {
      inFlight.delete(offset)
    },
    putBack(offset, notBeforeMs) {
      const entry = inFlight.get(offset)
      if (entry === undefined) return
      inFlight.delete(offset)
      entry.notBeforeMs = notBeforeMs
      onQueued?.(entry.record, 1)
      hold(entry)
    },
    rewind() {
      for (const entry of inFlight.values()) {
        entry.notBeforeMs = 0
        onQueued?.(entry.record, 1)
        hold(entry)
      }
      inFlight.clear()
    },
  }
}
