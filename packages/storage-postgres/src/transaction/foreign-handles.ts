/** An object of unknown type. */
export type Handle = Readonly<Record<PropertyKey, unknown>>

/** A library whose transactions are no clients of `pg`. */
interface Library {
  readonly name: string
  /** Detects its objects by their members, not by `instanceof`: several copies of the library may be loaded. */
  readonly isOf: (handle: Handle) => boolean
  /** What to pass instead, for the error message. */
  readonly instead: string
}

/** Advice that names the stores for a library's transactions. */
const storesOf = (name: string, entry: string): string =>
  `its transaction to the stores of ${name}(storage), from @litebus/storage-postgres/${entry}`

const libraries: readonly Library[] = [
  {
    name: 'an EntityManager of TypeORM',
    isOf: (handle) => handle['@instanceof'] === Symbol.for('EntityManager'),
    instead: storesOf('typeOrmStorage', 'typeorm'),
  },
  {
    name: 'a DataSource of TypeORM',
    isOf: (handle) => handle['@instanceof'] === Symbol.for('DataSource'),
    instead: storesOf('typeOrmStorage', 'typeorm'),
  },
  {
    name: 'a QueryRunner of TypeORM',
    isOf: (handle) => 'isTransactionActive' in handle && has(handle, 'startTransaction', 'connect'),
    instead: storesOf('typeOrmStorage', 'typeorm'),
  },
  {
    name: 'a Knex object',
    isOf: (handle) => typeof handle === 'function' && has(handle, 'raw', 'transaction'),
    instead: storesOf('knexStorage', 'knex'),
  },
  {
    name: 'a Transaction of Sequelize',
    isOf: (handle) => 'sequelize' in handle && has(handle, 'commit', 'rollback'),
    instead: storesOf('sequelizeStorage', 'sequelize'),
  },
  {
    name: 'a Sequelize object',
    isOf: (handle) => has(handle, 'getQueryInterface', 'transaction'),
    instead: storesOf('sequelizeStorage', 'sequelize'),
  },
  {
    name: 'a Drizzle object',
    isOf: isDrizzle,
    instead: storesOf('drizzleStorage', 'drizzle'),
  },
  {
    name: 'a Kysely object',
    isOf: (handle) => has(handle, 'executeQuery', 'selectFrom'),
    instead: storesOf('kyselyStorage', 'kysely'),
  },
  {
    name: 'a Prisma client',
    isOf: (handle) => has(handle, '$queryRawUnsafe'),
    instead: storesOf('prismaStorage', 'prisma'),
  },
  {
    name: 'an EntityManager of MikroORM',
    isOf: (handle) => has(handle, 'getTransactionContext', 'isInTransaction'),
    instead: storesOf('mikroOrmStorage', 'mikro-orm'),
  },
  {
    name: 'a postgres.js object',
    isOf: isPostgresJs,
    instead: storesOf('postgresJsStorage', 'postgres-js'),
  },
  {
    name: 'a pool',
    isOf: (handle) => 'totalCount' in handle && has(handle, 'connect'),
    instead: 'a client of it, from await pool.connect(), on which BEGIN was run',
  },
]

/**
 * Explains why a handle that fails `isClientOfPg` cannot be used, and what to pass instead. Many libraries also have a `query` method,
 * which would write the message and then fail on the result format.
 */
export function handleFault(handle: unknown): string | undefined {
  if ((typeof handle !== 'object' && typeof handle !== 'function') || handle === null) {
    return `expected a client of pg as transaction, found ${handle === null ? 'null' : typeof handle}`
  }
  const known = handle as Handle
  const library = libraries.find(({ isOf }) => isOf(known))
  if (library !== undefined) {
    return `expected a client of pg as transaction, found ${library.name}: pass ${library.instead}`
  }
  return has(known, 'query')
    ? undefined
    : 'expected a client of pg as transaction, found another value: pass the client on which BEGIN was run'
}

/** Names a value for an error message, by its library where that is known. */
export function describeHandle(value: unknown): string {
  if (value === null) return 'null'
  if (typeof value !== 'object' && typeof value !== 'function') return typeof value
  return libraries.find(({ isOf }) => isOf(value as Handle))?.name ?? 'another object'
}

/** Recognizes a database or transaction of Drizzle by its class, or else by its dialect, since `withReplicas` returns a plain object. */
export function isDrizzle(handle: Handle): boolean {
  const hasEntityKind = ({ constructor }: object): boolean =>
    typeof constructor === 'function' && Symbol.for('drizzle:entityKind') in constructor
  return has(handle, 'execute') && (hasEntityKind(handle) || hasEntityKind(Object(handle.dialect) as object))
}

/** Recognizes the `sql` of postgres.js, or one of its transactions. Behind a proxy, it need not be a function. */
export function isPostgresJs(handle: Handle): boolean {
  return has(handle, 'unsafe')
}

/** Whether an object has all these methods. */
export function has(handle: Handle, ...methods: readonly string[]): boolean {
  return methods.every((method) => typeof handle[method] === 'function')
}
