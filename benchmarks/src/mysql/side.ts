/* What the sides of the MySQL benchmark have in common. */

/** The job. */
export interface Order {
  /** When its transaction began, in milliseconds of a clock that all processes share. It also identifies the job. */
  readonly at: number
  readonly note: string
}

export interface Setting {
  readonly url: string
  /** Called at the start of the handler. */
  readonly onStart: (order: Order) => void
}

/** A queue that one process uses. */
export interface Queue {
  /** Commits an order together with its job. */
  readonly send: (order: Order) => Promise<unknown>
  /** Starts a worker, and returns the function that stops it after its running jobs are completed. */
  readonly work: () => Promise<() => Promise<unknown>>
}

/** The times are integers, so that the same text runs on both databases. */
export const insertOrder = ({ at }: Order): string => `INSERT INTO orders (at) VALUES (${at.toFixed(0)})`
export const insertInvoice = ({ at }: Order): string => `INSERT INTO invoices (at) VALUES (${at.toFixed(0)})`
