/** Where the SQL function `enqueue` stores its requests in the inbox. */
export const sqlRequests: {
  /** Their handler group. */
  readonly group: string
  /** Precedes the name of the requested contract. */
  readonly prefix: string
} = Object.freeze({ group: 'litebus-sql', prefix: 'litebus.sql:' })
