import { kyselyStorage } from '@litebus/storage-postgres/kysely'
import {
  Kysely,
  ParseJSONResultsPlugin,
  PostgresDialect,
  type ControlledTransaction,
  type Transaction,
} from 'kysely'
import pg from 'pg'
import { library } from './tested-library.ts'

interface Database {
  orders: { id: string }
}

const connect = (url: string, max: number): Kysely<Database> =>
  new Kysely<Database>({
    dialect: new PostgresDialect({ pool: new pg.Pool({ connectionString: url, max }) }),
    plugins: [new ParseJSONResultsPlugin()],
  })
const insert = (transaction: Transaction<Database>, id: string): Promise<unknown> =>
  transaction.insertInto('orders').values({ id }).execute()

export const kysely = library<Transaction<Database>>((url, { max }) => {
  const db = connect(url, max)
  return Promise.resolve({
    storage: (storage) =>
      kyselyStorage<Transaction<Database>>(
        storage,
        (pool) => new Kysely({ dialect: new PostgresDialect({ pool }) }),
      ),
    plain: db,
    transaction: (work) => db.transaction().execute(work),
    insert,
    close: () => db.destroy(),
  })
})

export const kyselyByHand = library<ControlledTransaction<Database>>((url, { max }) => {
  const db = connect(url, max)
  return Promise.resolve({
    storage: (storage) => kyselyStorage<ControlledTransaction<Database>>(storage),
    plain: db,
    async transaction(work) {
      const transaction = await db.startTransaction().execute()
      try {
        await work(transaction)
        await transaction.commit().execute()
      } catch (error) {
        await transaction.rollback().execute()
        throw error
      }
    },
    async nested(transaction, work) {
      const inner = await transaction.savepoint('inner').execute()
      try {
        await work(inner)
        await inner.releaseSavepoint('inner').execute()
      } catch (error) {
        await inner.rollbackToSavepoint('inner').execute()
        throw error
      }
    },
    insert,
    close: () => db.destroy(),
  })
})
