import { spread } from '../../spread.ts'
import { describeWithServices } from '../describe-with-services.ts'
import type { MysqlService } from '../services.ts'
import type { MysqlFlavour } from './start-mysql-node.ts'

/** Describes the same tests on MySQL and on MariaDB. A case runs on one of them. */
export async function describeMysql(
  title: string,
  define: (server: MysqlService, flavour: MysqlFlavour) => void,
): Promise<void> {
  spread(['MySQL', 'MariaDB'])
  await describeWithServices(`${title} on MySQL`, ['mysql'], ({ mysql }) => {
    define(mysql, 'MySQL')
  })
  await describeWithServices(`${title} on MariaDB`, ['mariadb'], ({ mariadb }) => {
    define(mariadb, 'MariaDB')
  })
}
