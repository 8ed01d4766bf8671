import { drizzleStorage } from '@litebus/storage-mysql/drizzle'
import { int, mysqlTable, varchar } from 'drizzle-orm/mysql-core'
import { drizzle as connect, type MySql2Database } from 'drizzle-orm/mysql2'
import { createPool } from 'mysql2/promise'
import { library } from './tested-library.ts'

type Transaction = Parameters<Parameters<MySql2Database['transaction']>[0]>[0]

const orders = mysqlTable('orders', { id: int().primaryKey().autoincrement(), name: varchar({ length: 64 }) })

export const drizzle = library<Transaction>(
  { name: 'Drizzle', entry: 'drizzleStorage', savepoints: 'callbacks' },
  (url, size) => {
    const pool = createPool({ uri: url, connectionLimit: size })
    const db = connect({ client: pool })
    return {
      storage: (storage) => drizzleStorage(storage, db),
      plain: db,
      transaction: (work) => db.transaction(work),
      nested: (tx, work) => tx.transaction(work),
      insert: async (tx, name) => (await tx.insert(orders).values({ name }))[0].insertId,
      run: async (tx, sql) => await tx.execute(sql),
      close: () => pool.end(),
    }
  },
)
