import { typeOrmStorage } from '@litebus/storage-postgres/typeorm'
import pg from 'pg'
import type * as TypeOrm from 'typeorm'
import { library } from './tested-library.ts'

/** `load` returns a version of TypeORM. */
export const typeorm = (load: () => Promise<Pick<typeof TypeOrm, 'DataSource' | 'EntitySchema'>>) =>
  library<TypeOrm.EntityManager>(async (url, { max, track }) => {
    const { DataSource, EntitySchema } = await load()
    const entities = [new EntitySchema({ name: 'orders', columns: { id: { type: 'text', primary: true } } })]
    const source = track(new DataSource({ type: 'postgres', url, driver: pg, poolSize: max, entities }))
    await source.initialize()
    return {
      storage: typeOrmStorage,
      plain: source.manager,
      transaction: (work) => source.transaction(work),
      nested: (transaction, work) => transaction.transaction(work),
      insert: (transaction, id) => transaction.query('insert into orders (id) values ($1)', [id]),
      close: () => source.destroy(),
    }
  })
