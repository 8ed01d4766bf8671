import { typeOrmStorage } from '@litebus/storage-mysql/typeorm'
import { DataSource, EntitySchema, type EntityManager } from 'typeorm'
import { library } from './tested-library.ts'

export const typeOrmOrder = new EntitySchema<{ id: number; name: string }>({
  name: 'orders',
  columns: { id: { type: 'int', primary: true, generated: true }, name: { type: 'varchar' } },
})

export const typeOrm = library<EntityManager>(
  { name: 'TypeORM', entry: 'typeOrmStorage', savepoints: 'callbacks' },
  async (url, size) => {
    const source = new DataSource({ type: 'mysql', url, poolSize: size, entities: [typeOrmOrder] })
    await source.initialize()
    return {
      storage: (storage) => typeOrmStorage(storage, source),
      plain: source.manager,
      transaction: (work) => source.transaction(work),
      nested: (manager, work) => manager.transaction(work),
      insert: async (manager, name) => (await manager.save(typeOrmOrder, { name })).id,
      run: async (manager, sql) => manager.query<unknown>(sql),
      close: () => source.destroy(),
    }
  },
)
