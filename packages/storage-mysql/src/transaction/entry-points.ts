/* What an application has to write so that the storage takes the transactions of its library. Errors quote it. */
import { memberOf } from './hooks.ts'

interface EntryPoint {
  /** The function, with its arguments. */
  readonly call: string
  /** A sentence on what else is needed. */
  readonly note?: string
  /** Methods by which its transactions are recognized. A class would not do, since a library can be loaded twice. */
  readonly methods: readonly string[]
}

const entryPoints: Readonly<Record<EntryName, EntryPoint>> = {
  mysql2: {
    call: 'mysql2Storage(storage, pool)',
    note: 'Take the connection from getConnection() of that same pool object',
    methods: ['beginTransaction', 'query', 'execute'],
  },
  drizzle: { call: 'drizzleStorage(storage, db)', methods: ['selectDistinct', 'execute'] },
  kysely: {
    call: 'kyselyStorage(storage, db, pool)',
    note: 'The pool is that of its MysqlDialect',
    methods: ['selectFrom', 'executeQuery'],
  },
  knex: {
    call: 'knexStorage(storage, knex)',
    note: "Knex needs client: 'mysql2'",
    methods: ['raw', 'queryBuilder'],
  },
  typeorm: {
    call: 'typeOrmStorage(storage, dataSource)',
    note: 'TypeORM needs the driver mysql2',
    methods: ['getTreeRepository', 'query'],
  },
  sequelize: {
    call: 'sequelizeStorage(storage, sequelize)',
    note: "Sequelize needs the dialect 'mysql'",
    methods: ['afterCommit', 'rollback'],
  },
  'mikro-orm': { call: 'mikroOrmStorage(storage, orm)', methods: ['getTransactionContext', 'flush'] },
  prisma: {
    call: 'prismaStorage(storage, prisma, adapter)',
    note: 'Call it before the first query and before $connect()',
    methods: ['$executeRawUnsafe'],
  },
}

/** The name of an entry point, such as `drizzle` for `@litebus/storage-mysql/drizzle`. */
export type EntryName =
  'mysql2' | 'drizzle' | 'kysely' | 'knex' | 'typeorm' | 'sequelize' | 'mikro-orm' | 'prisma'

/** The advice to use an entry point. */
export function handOver(name: EntryName): string {
  const { call, note } = entryPoints[name]
  const advice = `give the bus the result of ${call}, from @litebus/storage-mysql/${name}`
  return note === undefined ? advice : `${advice}. ${note}`
}

/** The entry point for the library to which a value belongs, if there is one. */
export function entryFor(handle: unknown): EntryName | undefined {
  return (Object.keys(entryPoints) as EntryName[]).find((name) =>
    entryPoints[name].methods.every((method) => typeof memberOf(handle, method) === 'function'),
  )
}
