/** Where the SQL function `enqueue` stores its requests in the inbox. */
export const sqlRequests: {
  /** Their handler group. */
  readonly group: string
  /** A request is stored under this prefix, followed by the name of the contract that it asks to send. */
  readonly prefix: string
} = Object.freeze({ group: 'litebus-sql', prefix: 'litebus.sql:' })

/**
 * For each contract in its option `fromSql`, a service keeps up to two records in its storage. A record is identified
 * by a key (`sqlRequests.prefix` plus the contract name) together with one of the names below. Both records hold the
 * current version of the contract.
 *
 * They serve to warn about calls of the SQL function `enqueue` that omit the version. `enqueue` reads the `version`
 * record, and raises a warning if it is above 1. The `omittedVersion` record lets operators see that such a call has
 * happened.
 */
export const sqlRequestFacts: {
  /** Recorded at each start of the service. */
  readonly version: string
  /**
   * Recorded when a call of `enqueue` has omitted the version, and the contract's current version is above 1.
   */
  readonly omittedVersion: string
} = Object.freeze({ version: 'version', omittedVersion: 'omitted-version' })
