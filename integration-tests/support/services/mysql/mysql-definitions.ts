import { startContainer } from '../container-engine.ts'
import type { ServiceDefinition } from '../service-definition.ts'
import { mysqlDatabases } from './mysql-databases.ts'
import { queryMysql } from './query-mysql.ts'
import { findMysqlServer, startMysqlNode, type MysqlFlavour } from './start-mysql-node.ts'

/** Several test files share the server, and together they can exceed the default of 151. */
const maxConnections = '500'

function definitionOf(flavour: MysqlFlavour, image: string, installation: string): ServiceDefinition {
  const variable = `${flavour.toUpperCase()}_URL`
  return {
    id: flavour.toLowerCase(),
    title: flavour,
    variable,
    howToGet: `set ${variable}, start Docker, or install ${installation}`,
    probe: async (url) => {
      await queryMysql(url, 'SELECT 1')
    },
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
      return mysqlDatabases(url, async () => {
        await container.stop()
      })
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
