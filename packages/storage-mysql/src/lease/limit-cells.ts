/*
 * The cells with the buckets and holds of a group and of its keys.
 *
 * A group has one cell with its bucket, which is also the lock of all its counters, and one with its hold. Each key has a cell for its
 * bucket and one for its hold. Retention deletes those once the bucket is full, or the hold is over.
 *
 * Release 3.0 keeps the buckets and holds of all keys as lists in the two cells of the group, and knows no others. While one of its
 * processes is alive, each change is therefore written to the list too. So an entry of a list is never older than the cell of its key,
 * and takes precedence. The first charge after the last such process has ended moves the entries to their cells.
 */
import type { Axis } from '@litebus/core/adapter'
import type { TokenBucket } from '@litebus/core/internal'
import { binary, inChunks, jsonLiteral, literal, micros, nameOf } from '../sql/literals.ts'
import type { Tables } from '../sql/names.ts'

/**
 * The tokens of a bucket at a time, and when it will be full, in microseconds. The bucket of the whole group has no key. Release 3.0
 * has not always stored `fullAt`, and only the plan of the key could tell it, so such a bucket is kept until its next charge.
 */
export type Bucket = readonly [
  key: string | null,
  tokens: number,
  at: number,
  fullAt?: number | undefined,
  provisional?: TokenBucket['provisional'],
]

/** The document of the cell with the hold of a group. Its times are in milliseconds. `advanceTime` finds it by its first member. */
export interface Holds {
  readonly turnsOf: string
  readonly heldUntil?: number
  /** The cell of a key counts only if it has this number, so that one write ends the holds of all keys. */
  readonly epoch?: number
  readonly keys?: readonly (readonly [key: string, heldUntil: number])[]
}

/** The document of the cell with the hold of a key. `advanceTime` finds it by its first member. */
export interface KeyHold {
  readonly keyHeldUntil: number
  readonly epoch: number
}

/** The cell with a list of buckets: that of the group, or that of one key. Whoever takes a slot or token locks the former first. */
export function limitCellOf(axis: Axis, group: string, key?: string): string {
  return key === undefined ? nameOf('limit', axis, group) : nameOf('bucket', axis, group, key)
}

/** The cell with the {@link Holds} of a group, or the {@link KeyHold} of one key. Whoever changes a hold locks the former first. */
export function holdCellOf(group: string, key?: string): string {
  return key === undefined ? nameOf('turns', group) : nameOf('hold', group, key)
}

/** The end of the hold of a key, or 0. */
export function heldUntilOf({ epoch }: Partial<Holds>, own: KeyHold | undefined): number {
  return own !== undefined && own.epoch === epoch ? own.keyHeldUntil : 0
}

/** The statements that store buckets of keys in their own cells. */
export function savingBuckets(t: Tables, axis: Axis, group: string, buckets: readonly Bucket[]): string[] {
  return saving(
    t,
    buckets.map((bucket) => [limitCellOf(axis, group, bucket[0] ?? ''), [bucket], bucket[3]]),
  )
}

/** The statements that store holds of keys in their own cells. */
export function savingHolds(
  t: Tables,
  group: string,
  epoch: number,
  keys: NonNullable<Holds['keys']>,
): string[] {
  return saving(
    t,
    keys.map(([key, until]) => [
      holdCellOf(group, key),
      { keyHeldUntil: until, epoch } satisfies KeyHold,
      micros(until),
    ]),
  )
}

function saving(
  t: Tables,
  cells: readonly (readonly [name: string, doc: unknown, expiresAt: number | undefined])[],
): string[] {
  const rows = cells.map(
    ([name, doc, expiresAt]) => `(${binary(name)}, ${jsonLiteral(doc)}, ${literal(expiresAt)})`,
  )
  return [...inChunks(rows)].map(
    (some) => `INSERT INTO ${t.cell} (name, doc, expires_at) VALUES ${some.join()}
      ON DUPLICATE KEY UPDATE doc = VALUES(doc), expires_at = VALUES(expires_at)`,
  )
}
