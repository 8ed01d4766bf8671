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
 * The names of two records that serve to warn about calls of the SQL function `enqueue` that omit the contract
 * version. For such a call, `enqueue` reads the `version` record, and raises a warning if the version is above 1. The
 * `omittedVersion` record lets operators see that such a call has happened.
 *
 * A service keeps these records in its storage, for each contract in its option `fromSql`. Both hold the current
 * version of the contract, and both have the key `sqlRequests.prefix` plus the contract name.
 */
export const sqlRequestFacts: {
  /** Recorded at each start of the service. */
  readonly version: string
  /**
   * Recorded when a call of `enqueue` has omitted the version, and the contract's current version is above 1.
   */
  readonly omittedVersion: string
} = Object.freeze({ version: 'version', omittedVersion: 'omitted-version' })
