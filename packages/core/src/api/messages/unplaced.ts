/**
 * The contract and handler group of deliveries that cannot be stored in their tenant's partition yet, because the
 * tenant is unknown or its partition is unavailable. The home partition keeps these deliveries in its own inbox.
 * When LiteBus determines which tenants have data in a partition, it ignores these rows.
 */
export const unplacedMessages: {
  /** The name of their contract. */
  readonly contract: string
  /** Their handler group. */
  readonly group: string
} = { contract: 'litebus.unplaced', group: 'litebus-unplaced' }
