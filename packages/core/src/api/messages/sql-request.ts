/** Where the SQL function `enqueue` stores its requests in the inbox. */
export const sqlRequests: {
  /** Their handler group. */
  readonly group: string
  /**
   * The prefix of a request's contract name. For example, a request to send `orders.ship` is stored with the contract
   * name `litebus.sql:orders.ship`.
   */
  readonly prefix: string
} = Object.freeze({ group: 'litebus-sql', prefix: 'litebus.sql:' })

/**
 * Two kinds of record that the storage keeps per contract, to detect calls of the SQL function `enqueue` that omit
 * the contract version.
 *
 * For each contract in its option `fromSql`, a service stores the current version in a `version` record. If a call
 * omits the version and the stored one is above 1, `enqueue` raises a warning. An `omittedVersion` record then shows
 * operators that this has happened.
 *
 * A record is identified by its kind, and by `sqlRequests.prefix` plus the contract name. Its value is the contract's
 * current version.
 */
export const sqlRequestFacts: {
  /** Recorded at each start of the service. */
  readonly version: string
  /**
   * Recorded when a call of `enqueue` has omitted the version, and the contract's current version is above 1.
   */
  readonly omittedVersion: string
} = Object.freeze({ version: 'version', omittedVersion: 'omitted-version' })
