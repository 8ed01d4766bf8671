import { knexStorage } from '@litebus/storage-mysql/knex'
import connect, { type Knex } from 'knex'
import { ignore, library } from './tested-library.ts'

export const knex = library<Knex.Transaction>(
  { name: 'Knex', entry: 'knexStorage', savepoints: 'callbacks' },
  (url, size) => {
    const db = connect({
      client: 'mysql2',
      connection: url,
      pool: { min: 0, max: size },
      log: { warn: ignore, error: ignore },
    })
    return {
      storage: (storage) => knexStorage(storage, db),
      plain: db,
      transaction: (work) => db.transaction(work),
      nested: (trx, work) => trx.transaction(work),
      insert: async (trx, name) => Number((await trx('orders').insert({ name }))[0]),
      run: async (trx, sql) => {
        await trx.raw(sql)
      },
      close: () => db.destroy(),
    }
  },
)
