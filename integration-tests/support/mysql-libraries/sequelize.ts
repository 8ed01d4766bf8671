import { sequelizeStorage } from '@litebus/storage-mysql/sequelize'
import { DataTypes, Sequelize, type Transaction } from 'sequelize'
import { library } from './tested-library.ts'

export const sequelize = library<Transaction>(
  { name: 'Sequelize', entry: 'sequelizeStorage', savepoints: 'callbacks' },
  (url, size) => {
    const db = new Sequelize(url, { logging: false, pool: { max: size } })
    const order = db.define('order', { name: DataTypes.STRING }, { timestamps: false })
    return {
      storage: (storage) => sequelizeStorage(storage, db),
      plain: db,
      transaction: (work) => db.transaction(work),
      nested: (transaction, work) => db.transaction({ transaction }, work),
      insert: async (transaction, name) => Number((await order.create({ name }, { transaction })).get('id')),
      run: (transaction, sql) => db.query(sql, { transaction, type: 'RAW' }),
      close: () => db.close(),
    }
  },
)
