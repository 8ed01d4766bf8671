import { sequelizeStorage } from '@litebus/storage-postgres/sequelize'
import { Sequelize, type Transaction } from 'sequelize'
import { library } from './tested-library.ts'

export const sequelize = library<Transaction>((url, { max }) => {
  const db = new Sequelize(url, {
    logging: false,
    pool: { max },
    query: { raw: true, nest: true },
    dialectOptions: { prependSearchPath: true },
  })
  return Promise.resolve({
    storage: (storage) => sequelizeStorage<Transaction>(storage),
    plain: db,
    transaction: (work) => db.transaction(work),
    nested: (transaction, work) => db.transaction({ transaction }, work),
    insert: (transaction, id) =>
      db.query('insert into orders (id) values (?)', { replacements: [id], transaction }),
    close: () => db.close(),
  })
})
