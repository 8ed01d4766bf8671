/** The sort key of an item in a list: a decimal integer, and any texts that break ties. */
export type ListPosition = readonly [string, ...string[]]

/** A part of a list. */
export interface ListRange {
  /** Maximum number of items. */
  readonly limit: number
  /** Position of the item before the first one. @defaultValue the start of the list */
  readonly after?: ListPosition | undefined
}

/** An item of a list. */
export interface Listed<T> {
  /** The item. */
  readonly item: T
  /** Its position, which stays valid if the item is deleted. */
  readonly position: ListPosition
}

/** What a store has found of a list among a bounded number of rows. */
export interface PartialList<T> {
  /** The items. */
  readonly items: readonly Listed<T>[]
  /** Present if the store has stopped before it had `limit` items, and before the end: the position after which it continues. */
  readonly stoppedAt?: ListPosition | undefined
}
