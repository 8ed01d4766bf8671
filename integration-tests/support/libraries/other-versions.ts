import { createRequire } from 'node:module'
import { join } from 'node:path'
import { mikroOrmStorage, type MikroOrmTransaction } from '@litebus/storage-postgres/mikro-orm'
import { sequelizeStorage, type SequelizeTransaction } from '@litebus/storage-postgres/sequelize'
import type pg from 'pg'
import type * as TypeOrm from 'typeorm'
import { cachedPackage } from '../services/cached-packages.ts'
import { library, type TestedLibrary } from './tested-library.ts'
import { typeorm } from './typeorm.ts'

/* As far as tests use them: their types are those of another version than the one that is installed. */
interface MikroOrm {
  readonly em: { fork(): MikroManager }
  close(force: boolean): Promise<void>
}
interface MikroManager extends MikroOrmTransaction {
  transactional(work: (manager: MikroManager) => Promise<void>): Promise<void>
  execute(text: string, values: readonly string[]): Promise<unknown>
}
interface MikroModule {
  readonly MikroORM: { init(options: object): Promise<MikroOrm> }
}
interface Sequelize {
  transaction(options: object, work: (transaction: SequelizeTransaction) => Promise<void>): Promise<void>
  query(text: string, options: object): Promise<unknown>
  close(): Promise<void>
}
interface SequelizeModule {
  readonly Sequelize: new (options: object) => Sequelize
}

/** Gives what a package that was installed apart can load: its own files, and what came with it. */
async function load(name: string, version: string): Promise<(module: string) => unknown> {
  const require = createRequire(join(await cachedPackage(name, version), 'package.json'))
  return (module) => require(module) as unknown
}

const mikroOrm6 = library<MikroManager>(async (url, { max, track }) => {
  const moduleOf = await load('@mikro-orm/postgresql', '6.6.16')
  const { MikroORM } = moduleOf('@mikro-orm/postgresql') as MikroModule
  const orm = await MikroORM.init({
    clientUrl: url,
    entities: [],
    discovery: { warnWhenNoEntities: false },
    pool: { min: 0, max },
    logger: () => undefined,
  })
  track(orm.em)
  return {
    storage: mikroOrmStorage,
    driver: moduleOf('pg') as typeof pg,
    plain: orm.em.fork(),
    transaction: (work) => orm.em.fork().transactional(work),
    nested: (transaction, work) => transaction.transactional(work),
    insert: (transaction, id) => transaction.execute('insert into orders (id) values (?)', [id]),
    close: () => orm.close(true),
  }
})

const sequelize7 = library<SequelizeTransaction>(async (url, { max, track }) => {
  const moduleOf = await load('@sequelize/postgres', '7.0.0-alpha.48')
  const { Sequelize } = moduleOf('@sequelize/core') as SequelizeModule
  const { PostgresDialect } = moduleOf('@sequelize/postgres') as { readonly PostgresDialect: unknown }
  const db = track(new Sequelize({ dialect: PostgresDialect, url, logging: false, pool: { max } }))
  return {
    storage: sequelizeStorage,
    driver: moduleOf('pg') as typeof pg,
    plain: db,
    transaction: (work) => db.transaction({}, work),
    nested: (transaction, work) => db.transaction({ transaction, nestMode: 'savepoint' }, work),
    insert: (transaction, id) => db.query('insert into orders (id) values ($1)', { bind: [id], transaction }),
    close: () => db.close(),
  }
})

const typeorm03 = typeorm(async () => (await load('typeorm', '0.3.31'))('typeorm') as typeof TypeOrm)

/** Widely used or upcoming versions, besides those installed for the tests. */
export const otherVersions: readonly TestedLibrary[] = [
  { name: 'MikroORM 6', open: mikroOrm6 },
  { name: 'TypeORM 0.3', open: typeorm03 },
  { name: 'Sequelize 7', open: sequelize7 },
]
