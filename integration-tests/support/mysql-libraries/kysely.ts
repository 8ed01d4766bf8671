import { kyselyStorage } from '@litebus/storage-mysql/kysely'
import { Kysely, MysqlDialect, sql, ControlledTransaction, type Generated, type Transaction } from 'kysely'
import { createPool } from 'mysql2'
import { endByHand, library, type OpenLibrary } from './tested-library.ts'

interface Tables {
  readonly orders: { readonly id: Generated<number>; readonly name: string }
}

function open(
  url: string,
  size: number,
): OpenLibrary<Transaction<Tables>> & { readonly plain: Kysely<Tables> } {
  const pool = createPool({ uri: url, connectionLimit: size })
  const db = new Kysely<Tables>({ dialect: new MysqlDialect({ pool }) })
  return {
    storage: (storage) => kyselyStorage(storage, db, pool),
    plain: db,
    transaction: (work) => db.transaction().execute(work),
    insert: async (trx, name) =>
      Number((await trx.insertInto('orders').values({ name }).executeTakeFirstOrThrow()).insertId),
    run: async (trx, text) => sql.raw(text).execute(trx),
    close: () => db.destroy(),
  }
}

export const kysely = library({ name: 'Kysely', entry: 'kyselyStorage', savepoints: 'none' }, open)

export const kyselyByHand = library<Transaction<Tables>>(
  { name: 'startTransaction() of Kysely', entry: 'kyselyStorage', savepoints: 'byHand' },
  (url, size) => {
    const opened = open(url, size)
    return {
      ...opened,
      transaction: async (work) =>
        endByHand<ControlledTransaction<Tables>>(await opened.plain.startTransaction().execute(), work, {
          commit: async (trx) => trx.commit().execute(),
          rollback: async (trx) => trx.rollback().execute(),
        }),
      async nested(outer, work) {
        if (!(outer instanceof ControlledTransaction))
          throw new Error('expected the result of startTransaction()')
        const inner = await (outer as ControlledTransaction<Tables>).savepoint('own').execute()
        await endByHand<typeof inner>(inner, work, {
          commit: async (trx) => trx.releaseSavepoint('own').execute(),
          rollback: async (trx) => trx.rollbackToSavepoint('own').execute(),
        })
      },
    }
  },
)
