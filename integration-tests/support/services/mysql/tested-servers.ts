import { installMariadb, installMysql } from './install-server.ts'
import type { MysqlFlavour } from './start-mysql-node.ts'

/** The servers that docs/reference/support.md lists, each with the function that returns its prefix. */
export const testedServers = {
  'MySQL 8.0': () => installMysql('8.0.33'),
  'MySQL 8.4': () => installMysql('8.4.2'),
  'MySQL 9.6': () => installMysql('9.6.0'),
  'MariaDB 10.11': () => installMariadb('bookworm'),
  'MariaDB 11.8': () => installMariadb('trixie'),
} satisfies Record<`${MysqlFlavour} ${string}`, () => Promise<string>>
