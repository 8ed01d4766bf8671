/**
 * The inbox rows in which the home partition keeps a delivery if its tenant is unknown, or if its tenant's
 * partition is unavailable. Such a row does not count as a sign that its tenant belongs to the home
 * partition.
 */
export const unplacedMessages: {
  /** The name of their contract. */
  readonly contract: string
  /** Their handler group. */
  readonly group: string
} = { contract: 'litebus.unplaced', group: 'litebus-unplaced' }
