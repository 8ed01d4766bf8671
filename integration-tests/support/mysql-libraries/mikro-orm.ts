import { mikroOrmStorage } from '@litebus/storage-mysql/mikro-orm'
import { EntitySchema, MikroORM, type EntityManager } from '@mikro-orm/mysql'
import { ignore, library } from './tested-library.ts'

export const mikroOrmOrder = new EntitySchema<{ id: number; name: string }>({
  name: 'Order',
  tableName: 'orders',
  properties: { id: { type: 'number', primary: true, autoincrement: true }, name: { type: 'string' } },
})

export const mikroOrm = library<EntityManager>(
  { name: 'MikroORM', entry: 'mikroOrmStorage', savepoints: 'callbacks' },
  async (url, size) => {
    const orm = await MikroORM.init({
      clientUrl: url,
      entities: [mikroOrmOrder],
      pool: { min: 0, max: size },
      logger: ignore,
    })
    return {
      storage: (storage) => mikroOrmStorage(storage, orm),
      plain: orm.em.fork(),
      transaction: (work) => orm.em.fork().transactional(work),
      nested: (em, work) => em.transactional(work),
      insert: (em, name) => em.insert(mikroOrmOrder, { name }),
      run: (em, sql) => em.execute(sql, [], 'run'),
      close: () => orm.close(true),
    }
  },
)
