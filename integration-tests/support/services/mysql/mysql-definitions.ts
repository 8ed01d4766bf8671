import { startContainer } from '../container-engine.ts'
import type { RunningService, ServiceDefinition } from '../service-definition.ts'
import { queryMysql } from './query-mysql.ts'
import { findMysqlServer, startMysqlNode, type MysqlFlavour } from './start-mysql-node.ts'

/** Several test files share the server, and together they can exceed the default of 151. */
const maxConnections = '500'

/** A server on which every space is a database of its own. A space's `schema` is the prefix of the tables that it has. */
function mysqlDatabases(url: string, end: () => Promise<void>): RunningService {
  return {
    url,
    async openSpace(name, tablePrefix) {
      await queryMysql(url, `CREATE DATABASE ${name}`)
      const own = new URL(url)
      own.pathname = `/${name}`
      if (tablePrefix !== undefined) {
        const { mysqlStorage } = await import('@litebus/storage-mysql')
        await using storage = mysqlStorage({ connection: own.href, tablePrefix })
        await storage.schema.migrate()
      }
      return { url: own.href, prefix: '', [Symbol.asyncDispose]: () => dropDatabase(url, name) }
    },
    [Symbol.asyncDispose]: end,
  }
}

/** A session that a test has left in a transaction would make the drop wait. */
async function dropDatabase(url: string, name: string): Promise<void> {
  const sessions = await queryMysql(url, 'SELECT id AS id FROM information_schema.processlist WHERE db = ?', [
    name,
  ])
  for (const { id } of sessions) await queryMysql(url, 'KILL ?', [id]).catch(() => undefined)
  await queryMysql(url, `DROP DATABASE IF EXISTS ${name}`)
}

function definitionOf(flavour: MysqlFlavour, image: string, installation: string): ServiceDefinition {
  const variable = `${flavour.toUpperCase()}_URL`
  return {
    id: flavour.toLowerCase(),
    title: flavour,
    variable,
    howToGet: `set ${variable}, start Docker, or install ${installation}`,
    probe: async (url) => void (await queryMysql(url, 'SELECT 1')),
    attach: (url) => Promise.resolve(mysqlDatabases(url, () => Promise.resolve())),
    prefersContainer: true,
    async startContainer() {
      const container = await startContainer({
        image,
        port: 3306,
        environment: { MYSQL_ALLOW_EMPTY_PASSWORD: 'yes' },
        // The server that initializes the data has no port.
        readyLog: /port: 3306 /,
        readyTimes: 1,
      })
      const url = `mysql://root@${container.getHost()}:${String(container.getMappedPort(3306))}/mysql`
      await queryMysql(url, `SET GLOBAL max_connections = ${maxConnections}`)
      return mysqlDatabases(url, async () => void (await container.stop()))
    },
    async startOwn() {
      if ((await findMysqlServer(flavour)) === undefined) return undefined
      const node = await startMysqlNode({ flavour, settings: { max_connections: maxConnections } })
      return mysqlDatabases(node.url, async () => node[Symbol.asyncDispose]())
    },
  }
}

export const mysqlDefinition = definitionOf('MySQL', 'mysql:8.4', 'mysql-server (conda-forge)')
export const mariadbDefinition = definitionOf('MariaDB', 'mariadb:10.11', 'mariadb-server (Debian)')
