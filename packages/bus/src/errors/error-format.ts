/* The stored form of an error. Its data is under its own names, where release 2.0 and the tools of operators read it. All else is in `$copy`. */

/** Leads from an error to a nested member. */
export type Path = readonly (string | number)[]

/** An error as it is stored. Its other members are its data. Release 2.0 has stored only texts, numbers and booleans, and no `$copy`. */
export interface StoredError {
  readonly [member: string]: unknown
  readonly classNames?: readonly string[]
  readonly cause?: unknown
  readonly $copy?: {
    /** The type notes of the data. */
    readonly types?: unknown
    /** The names of omitted members, with the path of the object that had them. */
    readonly omitted?: readonly (readonly [Path, readonly string[]])[]
    /** The omitted members that were objects. Release 3.0 ignores this and the next three, and finds the same members in `omitted`. */
    readonly objects?: readonly Path[]
    /** The omitted members that were lists. */
    readonly lists?: readonly Path[]
    /** The stored members of the error that loggers did not see. */
    readonly hidden?: readonly string[]
    /** The keys of the registered symbols that were `true` on the error. */
    readonly brands?: readonly string[]
    /** The places of further stored errors, apart from `cause`. */
    readonly errors?: readonly Path[]
    /** The keys of the entries in `errors` and `finalErrors` that the original has matched. */
    readonly keys?: readonly string[]
  }
}

/** On a copy: the names of the original's classes, also of those that the copy does not have. */
export const classNamesKey: unique symbol = Symbol.for('litebus.classNames')
/** On a copy: the keys of the entries that the original has matched. */
export const matchedKeysKey: unique symbol = Symbol.for('litebus.matchedKeys')

/** A thrown value, which may be a copy itself. */
export interface Marked {
  readonly [classNamesKey]?: readonly string[]
  readonly [matchedKeysKey]?: readonly string[]
}

/** The limits of one stored error, with its causes. The `length` is granted even if the steps of the job have little room left. */
export const errorLimits = { depth: 10, length: 32_768, causes: 5 } as const
