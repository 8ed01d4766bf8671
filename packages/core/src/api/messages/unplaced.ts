/** The inbox rows in which home keeps the deliveries of unknown tenants and of unavailable partitions. They do not make home the partition of their tenant. */
export const unplacedMessages: {
  /** The name of their contract. */
  readonly contract: string
  /** Their handler group. */
  readonly group: string
} = { contract: 'litebus.unplaced', group: 'litebus-unplaced' }
