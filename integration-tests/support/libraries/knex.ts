import { knexStorage } from '@litebus/storage-postgres/knex'
import createKnex, { type Knex } from 'knex'
import { library } from './tested-library.ts'

export const knex = library<Knex.Transaction>((url, { max }) => {
  const db = createKnex({ client: 'pg', connection: url, pool: { min: 0, max } })
  return Promise.resolve({
    storage: (storage) => knexStorage<Knex.Transaction>(storage, db),
    plain: db,
    transaction: (work) => db.transaction(work),
    nested: (transaction, work) => transaction.transaction(work),
    insert: (transaction, id) => transaction('orders').insert({ id }),
    close: () => db.destroy(),
  })
})
