/* What one node of a schema declares, in terms that do not depend on its library. */

/** The members of an object or collection. Each value is a node. */
export interface Shape {
  readonly kind: 'object' | 'list' | 'set' | 'map'
  /** The named fields, or the items of a tuple. */
  readonly named?: Readonly<Record<string, object>> | undefined
  /** All other members. */
  readonly rest?: object | undefined
  /** The keys of a record or map. */
  readonly keys?: object | undefined
}

/** What a node does if its field is omitted. */
export interface Default {
  /** Returns the default, or a promise for it. Each call may generate another. */
  readonly make: () => unknown
  /** For a default that bypasses validation: the node that has to return it unchanged if it is stored. */
  readonly bypasses?: object
  /** Whether `make` shows the default in another form. The value to store is then taken from the schema's result. */
  readonly isSample?: boolean
}

/** One node of a schema. */
export interface Outline {
  readonly shape?: Shape | undefined
  /** The nodes that get the same value, such as the options of a union. */
  readonly inner?: readonly object[]
  /** Chooses such a node by the value, as `v.lazy` does. */
  readonly innerFor?: (value: unknown) => object
  /** Whether its result may have another shape than its input. */
  readonly converts?: boolean
  /** `all` accepts any members. `unknown` is code that may read any of them. */
  readonly reads?: 'all' | 'unknown' | undefined
  /**
   * Set if it may read fields that it does not name. `possible` means that its description may be incomplete, and `passed` that its
   * library passes such fields on to transforms.
   */
  readonly others?: 'possible' | 'passed' | undefined
  /** Whether it has a default for `null`. */
  readonly fillsNull?: boolean
  /** The only values that it accepts. */
  readonly literals?: readonly unknown[] | undefined
  /** `null` if it accepts an omitted field without asking its inner node. */
  readonly default?: Default | null | undefined
}

/** The member with which a node of our own describes itself. */
export const outlineKey = '~litebus.outline'

/** A node that accepts anything. */
export const anything: object = { [outlineKey]: { reads: 'all' } satisfies Outline }

/** The outline of code that does not say what it reads. */
export const unknownCode: Outline = { reads: 'unknown', converts: true }
