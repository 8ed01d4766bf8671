/* A database of either kind, for tests that need its URL or business tables. */
import { randomBytes } from 'node:crypto'
import type { BusStorage } from '@litebus/bus'
import { silentLogger, type Logger } from '@litebus/core'
import type { OperationsStorage } from '@litebus/operations'
import { postgresStorage } from '@litebus/storage-postgres'
import pg from 'pg'
import { queryMysql } from '../services/mysql/query-mysql.ts'
import { mariadb, mysql, postgres } from '../services/services.ts'

export type DatabaseKind = 'PostgreSQL' | 'MySQL' | 'MariaDB'
export type DatabaseStorage = BusStorage<unknown> &
  Required<Pick<BusStorage<unknown>, 'instances'>> &
  Required<Pick<OperationsStorage, 'operations' | 'control' | 'redriveAudit'>> &
  AsyncDisposable

/** A statement for both databases, or one for each. Its placeholders are `$1`, `$2` and so on. */
export type Statement = string | { readonly postgres: string; readonly mysql: string }

export interface DatabaseOfKind extends AsyncDisposable {
  readonly url: string
  /** The options with which the CLI selects the tables. */
  readonly flags: readonly string[]
  /** The name of one of these tables in SQL. */
  readonly table: (name: string) => string
  /** Opens a storage with default options, as an instance of a service does. */
  readonly open: (options?: { readonly connection?: string; readonly logger?: Logger }) => DatabaseStorage
  /** Opens a storage on the tables without a bus. The database closes it. */
  readonly openTables: () => DatabaseStorage
  readonly query: <Row = Record<string, unknown>>(statement: Statement, values?: unknown[]) => Promise<Row[]>
  /** Runs a statement in the transaction of a handler. */
  readonly queryIn: (transaction: unknown, statement: Statement, values?: unknown[]) => Promise<void>
  /** Makes a service the owner of the tables, as its first start does. */
  readonly assignTo: (service: string) => Promise<unknown>
  /** Creates a login that may read or also write the tables, and returns its name and URL. */
  readonly createLogin: (rights: 'read' | 'write') => Promise<{ readonly name: string; readonly url: string }>
}

/**
 * Creates a database with the tables at `place`: the name of a schema on PostgreSQL, and with an underscore, the table
 * prefix on MySQL. `litebus_shop` is thus the default place of the service `shop` on both.
 */
export function testDatabase(
  kind: DatabaseKind,
  place = 'litebus',
  { isMigrated = true } = {},
): Promise<DatabaseOfKind> {
  return kind === 'PostgreSQL' ? onPostgres(place, isMigrated) : onMysql(kind, `${place}_`, isMigrated)
}

function newLogin(url: string) {
  const name = `role_${randomBytes(6).toString('hex')}`
  return { name, url: Object.assign(new URL(url), { username: name, password: 'unguessable' }).href }
}

async function onPostgres(schema: string, isMigrated: boolean): Promise<DatabaseOfKind> {
  const scope = new AsyncDisposableStack()
  const server = await postgres()
  const { url } = scope.use(await (isMigrated ? server.migratedDatabase(schema) : server.createDatabase()))
  const pool = scope.adopt(new pg.Pool({ connectionString: url, max: 2 }), (one) => one.end())
  const run = async <Row>(on: unknown, statement: Statement, values?: unknown[]) =>
    (await (on as pg.Pool).query(typeof statement === 'string' ? statement : statement.postgres, values))
      .rows as Row[]
  return {
    url,
    flags: ['--database', url, '--schema', schema],
    table: (name) => `${schema}.${name}`,
    open: (options) => postgresStorage({ connection: url, ...options }),
    openTables: () =>
      scope.use(postgresStorage({ connection: url, schema, listen: false, logger: silentLogger })),
    query: (statement, values) => run(pool, statement, values),
    queryIn: async (...call) => {
      await run(...call)
    },
    assignTo: (service) => run(pool, `insert into ${schema}.service (name) values ($1)`, [service]),
    createLogin: (rights) => createPostgresRole(scope, pool, { url, schema, grants: postgresGrants[rights] }),
    [Symbol.asyncDispose]: () => scope.disposeAsync(),
  }
}

/** Creates a role with some grants on a schema, until the scope ends. */
export async function createPostgresRole(
  scope: AsyncDisposableStack,
  admin: Pick<pg.Pool, 'query'>,
  {
    url,
    schema,
    grants,
  }: { readonly url: string; readonly schema: string; readonly grants: readonly string[] },
) {
  const login = newLogin(url)
  await admin.query(`create role ${login.name} login password 'unguessable'`)
  scope.defer(async () => {
    await admin.query(`drop owned by ${login.name}; drop role ${login.name}`)
  })
  for (const grant of grants) await admin.query(`grant ${grant} schema ${schema} to ${login.name}`)
  return login
}

/** The grants that the manual gives for a role that only inspects, and for an application or operator. */
export const postgresGrants = {
  read: ['usage on', 'select on all tables in'],
  write: ['usage on', 'select, insert, update, delete on all tables in', 'usage, select on all sequences in'],
}
const mysqlGrants = { read: 'SELECT', write: 'SELECT, INSERT, UPDATE, DELETE' }

/** The arguments of `query` in `mysql2`, whose placeholders have no numbers. */
function forMysql(statement: Statement, values: readonly unknown[] = []): [string, unknown[]] {
  const ordered: unknown[] = []
  const text = (typeof statement === 'string' ? statement : statement.mysql).replaceAll(
    /\$(\d+)/gu,
    (_, n) => {
      ordered.push(values[Number(n) - 1])
      return '?'
    },
  )
  return [text, ordered]
}

async function onMysql(
  kind: 'MySQL' | 'MariaDB',
  tablePrefix: string,
  isMigrated: boolean,
): Promise<DatabaseOfKind> {
  const { mysqlStorage } = await import('@litebus/storage-mysql')
  const scope = new AsyncDisposableStack()
  const server = await (kind === 'MySQL' ? mysql() : mariadb())
  const { url } = scope.use(
    await (isMigrated ? server.migratedDatabase(tablePrefix) : server.createDatabase()),
  )
  return {
    url,
    flags: ['--database', url, '--table-prefix', tablePrefix],
    table: (name) => `${tablePrefix}${name}`,
    open: (options) => mysqlStorage({ connection: url, isolation: 'read committed', ...options }),
    openTables: () =>
      scope.use(
        mysqlStorage({ connection: url, tablePrefix, logger: silentLogger, isolation: 'read committed' }),
      ),
    query: (statement, values) => queryMysql(url, ...forMysql(statement, values)),
    async queryIn(transaction, statement, values) {
      await (transaction as { query(text: string, values: unknown[]): Promise<unknown> }).query(
        ...forMysql(statement, values),
      )
    },
    assignTo: (service) => queryMysql(url, `INSERT INTO ${tablePrefix}service VALUES (1, ?)`, [service]),
    async createLogin(rights) {
      const login = newLogin(url)
      const database = new URL(url).pathname.slice(1)
      await queryMysql(
        url,
        `CREATE USER ${login.name} IDENTIFIED BY 'unguessable'; GRANT ${mysqlGrants[rights]} ON ${database}.* TO ${login.name}`,
      )
      scope.defer(async () => {
        await queryMysql(url, `DROP USER ${login.name}`)
      })
      return { ...login, url: `${login.url}?allowPublicKeyRetrieval=true` }
    },
    [Symbol.asyncDispose]: () => scope.disposeAsync(),
  }
}
