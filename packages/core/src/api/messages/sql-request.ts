/** Where the SQL function `enqueue` stores its requests in the inbox. */
export const sqlRequests: {
  /** Their handler group. */
  readonly group: string
  /** A request is stored under this prefix, followed by the name of the contract that it asks to send. */
  readonly prefix: string
} = Object.freeze({ group: 'litebus-sql', prefix: 'litebus.sql:' })

/**
 * The names of two records that a service keeps in its storage for each contract in its option `fromSql`. They
 * serve to warn about calls of the SQL function `enqueue` that omit the version. Both records are stored under
 * `sqlRequests.prefix` plus the contract name, and both hold the current version of the contract.
 */
export const sqlRequestFacts: {
  /** Recorded at each start of the service. */
  readonly version: string
  /**
   * Recorded when a call of `enqueue` has omitted the version, and the contract's current version is above 1.
   */
  readonly omittedVersion: string
} = Object.freeze({ version: 'version', omittedVersion: 'omitted-version' })
