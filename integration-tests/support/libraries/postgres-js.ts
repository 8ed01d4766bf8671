import { postgresJsStorage } from '@litebus/storage-postgres/postgres-js'
import type postgres3 from 'postgres'
import type { TransactionSql } from 'postgres'
import { library } from './tested-library.ts'

/** `postgres` is the default export of a version of postgres.js. */
export const postgresJs = (postgres: typeof postgres3, options: object = {}) =>
  library<TransactionSql>((url, { max, track }) => {
    // Most programs rename columns, which must not affect the store.
    const sql = track(
      postgres(url, { max, onnotice: () => undefined, transform: postgres.camel, ...options }),
    )
    return Promise.resolve({
      storage: postgresJsStorage<TransactionSql>,
      plain: sql,
      transaction: (work) => sql.begin(work),
      nested: (transaction, work) => transaction.savepoint(work),
      insert: (transaction, id) => transaction`insert into orders (id) values (${id})`,
      close: () => sql.end({ timeout: 1 }),
    })
  })
