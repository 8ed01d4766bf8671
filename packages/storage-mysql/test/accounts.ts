import { randomUUID } from 'node:crypto'
import { queryMysql } from '../../../integration-tests/support/services/mysql/query-mysql.ts'

/** Creates an account without rights. `url` logs in with it to the database of `adminUrl`. */
export async function createAccount(adminUrl: string, terms = '') {
  const user = `lb_${randomUUID().slice(0, 8)}`
  const password = 'first-secret'
  const database = new URL(adminUrl).pathname.slice(1)
  await queryMysql(adminUrl, `CREATE USER ${user} IDENTIFIED BY '${password}' ${terms}`)
  // Without TLS, MySQL needs this setting for the first login of an account.
  const search = '?allowPublicKeyRetrieval=true'
  return {
    ...{ user, password, url: Object.assign(new URL(adminUrl), { username: user, password, search }).href },
    grant: (rights: string, tables: readonly string[] = ['*']) =>
      queryMysql(
        adminUrl,
        tables.map((table) => `GRANT ${rights} ON ${database}.${table} TO ${user}`).join(';'),
      ),
    [Symbol.asyncDispose]: async () => {
      await queryMysql(adminUrl, `DROP USER ${user}`)
    },
  }
}
