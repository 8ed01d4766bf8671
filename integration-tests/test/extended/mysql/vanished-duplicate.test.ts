import { AsyncLocalStorage } from 'node:async_hooks'
import { expect, it } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineContract, silentLogger as logger } from '@litebus/core'
import { uuidV7 } from '@litebus/core/internal'
import { mysqlStorage, type MysqlTransaction } from '@litebus/storage-mysql'
import { until } from '../../../support/services/index.ts'
import { describeMysql } from '../../../support/services/mysql/describe-mysql.ts'
import { queryMysql } from '../../../support/services/mysql/query-mysql.ts'

const work = defineContract<string>({ name: 'work', version: 1 })

await describeMysql('a repeated send', (server) => {
  it('stores its message if the duplicate that it has found is gone when it writes, as after a failover', async () => {
    await using database = await server.migratedDatabase()
    const query = (sql: string) => queryMysql(database.url, sql)
    await using storage = mysqlStorage({ connection: database.url, isolation: 'read committed' })
    const bus = createBus({ storage, sends: [work], logger })
    const append = (body: string, more: object, transaction?: MysqlTransaction) => {
      const message = {
        id: uuidV7(),
        contractName: 'work',
        contractVersion: 1,
        orderingKey: 'k',
        body: Buffer.from(body),
      }
      return storage.inbox.append([{ ...message, ...more }], {
        ordering: 'commit',
        ...(transaction && { transaction }),
      })
    }
    const send = () => append('"repeated"', { idempotency: { key: 'once', conflictMode: 'returnExisting' } })
    await send()
    const outside = AsyncLocalStorage.snapshot()

    // This transaction holds the repeat between its search for duplicates and its write.
    const { repeat } = await bus.transaction(async (transaction) => {
      await append('1', {}, transaction)
      const waiting = outside(send)
      const waits = `SELECT 1 FROM information_schema.processlist
        WHERE db = DATABASE() AND id <> CONNECTION_ID() AND (info LIKE '%litebus_cell%' OR state = 'User lock')`
      await until(async () => (await query(waits)).length > 0)
      const [{ id } = {}] = await query('SELECT HEX(id) AS id FROM litebus_inbox_key')
      await query(
        `DELETE FROM litebus_inbox_key; DELETE FROM litebus_inbox_message WHERE id = UNHEX('${String(id)}')`,
      )
      return { repeat: waiting }
    })

    expect(await repeat).toMatchObject([{ status: 'inserted' }])
    expect(await query(`SELECT 1 FROM litebus_inbox_message WHERE body = '"repeated"'`)).toHaveLength(1)
  })
})
