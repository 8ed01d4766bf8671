import { drizzleStorage } from '@litebus/storage-postgres/drizzle'
import { sql } from 'drizzle-orm'
import { drizzle, type NodePgDatabase } from 'drizzle-orm/node-postgres'
import { drizzle as drizzleOnPostgresJs, type PostgresJsDatabase } from 'drizzle-orm/postgres-js'
import { pgTable, text } from 'drizzle-orm/pg-core'
import pg from 'pg'
import type postgres3 from 'postgres'
import { library } from './tested-library.ts'

const orders = pgTable('orders', { id: text('id').primaryKey() })
const schema = { orders }
type Handle<Database extends { transaction(work: never): unknown }> = Parameters<
  Parameters<Database['transaction']>[0]
>[0]
type DrizzleTransaction = Handle<NodePgDatabase<typeof schema>>
type PostgresJsTransaction = Handle<PostgresJsDatabase>

export const drizzleOnPg = library<DrizzleTransaction>((url, { max, track }) => {
  const pool = new pg.Pool({ connectionString: url, max })
  const db = track(drizzle(pool, { schema }))
  return Promise.resolve({
    storage: (storage) => drizzleStorage(storage, (client) => drizzle(client, { schema })),
    plain: db,
    transaction: (work) => db.transaction(work),
    nested: (transaction, work) => transaction.transaction(work),
    insert: (transaction, id) => transaction.insert(orders).values({ id }),
    close: () => pool.end(),
  })
})

/** `postgres` is the default export of a version of postgres.js. */
export const drizzleOnPostgres = (postgres: typeof postgres3) =>
  library<PostgresJsTransaction>((url, { max, track }) => {
    const client = postgres(url, { max, onnotice: () => undefined })
    const db = track(drizzleOnPostgresJs(client))
    return Promise.resolve({
      storage: (storage) => drizzleStorage<PostgresJsTransaction>(storage),
      plain: db,
      transaction: (work) => db.transaction(work),
      nested: (transaction, work) => transaction.transaction(work),
      insert: (transaction, id) => transaction.execute(sql`insert into orders (id) values (${id})`),
      close: () => client.end({ timeout: 1 }),
    })
  })
