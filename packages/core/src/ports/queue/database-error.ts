/** What an error of a database means, whichever database it is. */
export type DatabaseCondition =
  /** Two transactions waited for each other, and the server has rolled this one back. */
  | 'deadlock'
  /** The transaction could not be serialized with another one, and the server has rolled it back. */
  | 'conflict'
  /** A statement has not got a lock in time. */
  | 'lockTimeout'
  /** The server cannot do the work at present, for example because it is shutting down, full or read-only. */
  | 'outage'
  /** The user lacks a right. */
  | 'denied'
  /** The server has ended a transaction because it was idle for too long. */
  | 'idleTransaction'

/** A store's explanation of an error of its database. */
export interface DatabaseError {
  /** What the error means. */
  readonly condition: DatabaseCondition
  /** A short stable code for failure records and logs, such as `MYSQL_1213`. */
  readonly code: string
}
