import type pg from 'pg'
import type { PostgresPool } from '../src/index.ts'

/** A statement of the store. */
export interface SentStatement {
  readonly text: string
}

/** Wraps the pool with a function that intercepts the statements of each client. */
export function poolWith(
  pool: pg.Pool,
  between: (
    statement: SentStatement,
    send: (statement: SentStatement) => Promise<unknown>,
  ) => Promise<unknown>,
): PostgresPool {
  return {
    connect(callback) {
      pool.connect((error, client) => {
        if (client === undefined) {
          callback(error, undefined)
          return
        }
        const send = client.query.bind(client) as (statement: SentStatement) => Promise<unknown>
        callback(undefined, {
          query: (statement: SentStatement) => between(statement, send),
          on: client.on.bind(client),
          off: client.off.bind(client),
          release: client.release.bind(client),
        } as never)
      })
    },
  }
}
