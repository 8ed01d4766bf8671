import { typeOrmStorage } from '@litebus/storage-postgres/typeorm'
import { DataSource, type EntityManager } from 'typeorm'
import { library } from './tested-library.ts'

export const typeorm = library<EntityManager>(async (url) => {
  const source = await new DataSource({ type: 'postgres', url }).initialize()
  return {
    storage: typeOrmStorage,
    plain: source.manager,
    transaction: (work) => source.transaction(work),
    nested: (transaction, work) => transaction.transaction(work),
    insert: (transaction, id) => transaction.query('insert into orders (id) values ($1)', [id]),
    close: () => source.destroy(),
  }
})
