import { mikroOrmStorage } from '@litebus/storage-postgres/mikro-orm'
import { EntitySchema, MikroORM, type EntityManager } from '@mikro-orm/postgresql'
import { library } from './tested-library.ts'

const order = new EntitySchema<{ id: string }>({
  name: 'Order',
  tableName: 'orders',
  properties: { id: { type: 'string', primary: true } },
})

export const mikroOrm = library<EntityManager>(async (url, { max, track }) => {
  const orm = track(
    await MikroORM.init({
      clientUrl: url,
      entities: [order],
      pool: { min: 0, max },
      logger: () => undefined,
    }),
  )
  return {
    storage: mikroOrmStorage,
    plain: orm.em.fork(),
    transaction: (work) => orm.em.fork().transactional(work),
    nested: (transaction, work) => transaction.transactional(work),
    insert: (transaction, id) => transaction.insert(order, { id }),
    close: () => orm.close(true),
  }
})
