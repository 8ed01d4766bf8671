/** Where the SQL function `enqueue` stores its requests in the inbox. */
export const sqlRequests: {
  /** Their handler group. */
  readonly group: string
  /** Precedes the name of the requested contract. */
  readonly prefix: string
} = Object.freeze({ group: 'litebus-sql', prefix: 'litebus.sql:' })

/** The facts that a service notes under the contract name of such requests. The value of both is the current version. */
export const sqlRequestFacts: {
  /** Noted at each start. */
  readonly version: string
  /** Noted when a call has omitted the version of a contract above version 1. */
  readonly omittedVersion: string
} = Object.freeze({ version: 'version', omittedVersion: 'omitted-version' })
