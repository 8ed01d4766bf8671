import { postgresJsStorage } from '@litebus/storage-postgres/postgres-js'
import postgres, { type TransactionSql } from 'postgres'
import { library } from './tested-library.ts'

export const postgresJs = library<TransactionSql>((url) => {
  // Most programs rename columns, which must not affect the store.
  const sql = postgres(url, { onnotice: () => undefined, transform: postgres.camel })
  return Promise.resolve({
    storage: postgresJsStorage<TransactionSql>,
    plain: sql,
    transaction: (work) => sql.begin(work),
    nested: (transaction, work) => transaction.savepoint(work),
    insert: (transaction, id) => transaction`insert into orders (id) values (${id})`,
    close: () => sql.end(),
  })
})
