import { expect, it } from '@jest/globals'
import { until } from '../../../../integration-tests/support/services/eventually.ts'
import { describeMysql } from '../../../../integration-tests/support/services/mysql/describe-mysql.ts'
import { queryMysql } from '../../../../integration-tests/support/services/mysql/query-mysql.ts'
import {
  mysqlShop,
  shipOrder,
  shopPrefix,
} from '../../../../integration-tests/support/storages/mysql-shop.ts'
import { openSession } from '../sessions.ts'

await describeMysql('a handler that swallows a deadlock', (server) => {
  it('commits nothing, and runs again', async () => {
    await using database = await server.migratedDatabase(shopPrefix)
    await queryMysql(
      database.url,
      'CREATE TABLE stock (id INT PRIMARY KEY, n INT); INSERT INTO stock VALUES (1, 0), (2, 0); CREATE TABLE effect (what TEXT)',
    )
    using other = await openSession(database.url)
    await other.query('BEGIN')
    // InnoDB rolls back the transaction that has written less.
    await other.query('INSERT INTO effect VALUES ?', [Array.from({ length: 50 }, () => ['ballast'])])
    await other.query('UPDATE stock SET n = 1 WHERE id = 1')
    const swallowed: unknown[] = []
    let runs = 0
    await using shop = mysqlShop(
      { connection: database.url },
      {
        async ship(_, { transaction }) {
          const run = String((runs += 1))
          const attempt = (sql: string) =>
            transaction.query(sql).catch((error: unknown) => swallowed.push(error))
          await attempt(`INSERT INTO effect VALUES ('before ${run}')`)
          if (run === '1') {
            await attempt('UPDATE stock SET n = 2 WHERE id = 2')
            await Promise.all([
              other.query('UPDATE stock SET n = 1 WHERE id = 2'),
              attempt('UPDATE stock SET n = 2 WHERE id = 1'),
            ])
            await other.query('ROLLBACK')
          }
          await attempt(`INSERT INTO effect VALUES ('after ${run}')`)
        },
      },
    )
    await shop.bus.start()
    await shop.bus.send(shipOrder, { id: '1' })
    const effects = async () =>
      (await queryMysql(database.url, 'SELECT what FROM effect')).map(({ what }) => what)
    await until(async () => (await effects()).length > 0)
    expect(swallowed[0]).toMatchObject({ errno: 1213 })
    expect(await effects()).toEqual(['before 2', 'after 2'])
  })
})
