import { mysqlStorage } from '@litebus/storage-mysql'
import { typeOrmStorage } from '@litebus/storage-mysql/typeorm'
import { DataSource } from 'typeorm'

export type TypeOrm = Awaited<ReturnType<typeof openTypeOrm>>

/** TypeORM with its storage, for the tests of packages that depend on neither. */
export async function openTypeOrm(url: string) {
  const dataSource = await new DataSource({ type: 'mysql', url }).initialize()
  const storage = typeOrmStorage(mysqlStorage({ connection: url, isolation: 'read committed' }), dataSource)
  return {
    dataSource,
    storage,
    [Symbol.asyncDispose]: () => storage.close().then(() => dataSource.destroy()),
  }
}
