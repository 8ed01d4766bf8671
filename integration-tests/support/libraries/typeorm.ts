import { typeOrmStorage } from '@litebus/storage-postgres/typeorm'
import pg from 'pg'
import type { DataSource, EntityManager } from 'typeorm'
import { library } from './tested-library.ts'

/** `load` returns the class `DataSource` of a version of TypeORM. */
export const typeorm = (load: () => Promise<{ DataSource: typeof DataSource }>) =>
  library<EntityManager>(async (url, { max, track }) => {
    const { DataSource: Source } = await load()
    const source = await track(new Source({ type: 'postgres', url, driver: pg, poolSize: max })).initialize()
    return {
      storage: typeOrmStorage,
      plain: source.manager,
      transaction: (work) => source.transaction(work),
      nested: (transaction, work) => transaction.transaction(work),
      insert: (transaction, id) => transaction.query('insert into orders (id) values ($1)', [id]),
      close: () => source.destroy(),
    }
  })
