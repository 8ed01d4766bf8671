import { afterAll, beforeAll, describe, expect, it } from '@jest/globals'
import { createBus, type MessageBus } from '@litebus/bus'
import { silentLogger } from '@litebus/core'
import { mysqlStorage } from '@litebus/storage-mysql'
import { mysql2Storage } from '@litebus/storage-mysql/mysql2'
import { createPool, type Pool, type PoolConnection } from 'mysql2/promise'
import { useShopDatabase } from '../../../support/mysql-libraries/shop-database.ts'
import { newName, ship } from '../../../support/mysql-libraries/shop.ts'
import { describeMysql } from '../../../support/services/mysql/describe-mysql.ts'

const update = 'update stock set n = n + 1'

/** Each program ends with a query, whose answer has to be that of a transaction without LiteBus. */
const programs: readonly (readonly string[])[] = [
  [update, 'select row_count() as count'],
  [update, 'select 1 + row_count() as count'],
  ["update stock set n = n + length('one; two')", 'select 1 + row_count() as count'],
  ["update stock set n = n + length('it\\'s; two')", 'select 1 + row_count() as count'],
  ['select sql_calc_found_rows id from stock limit 1', 'select found_rows() as count'],
  ["set @reason = 'password changed, autocommit = 1'", 'select @reason'],
  ['set @password = 1, @autocommit = 2', 'select @password'],
  ['--\nselect 1'],
  ["signal sqlstate '45000' set message_text = 'sold out'"],
  ['select missing', 'show warnings'],
  ['select missing', 'get diagnostics condition 1 @number = mysql_errno', 'select @number'],
  ['create or replace temporary table scratch (n int)', 'select count(*) from scratch'],
]

await describeMysql('the statements of the application', (server) => {
  const database = useShopDatabase(server)
  const scope = new AsyncDisposableStack()
  let [plain, pool] = [] as unknown as [Pool, Pool]
  let bus: MessageBus<PoolConnection>
  beforeAll(async () => {
    const { url } = database()
    // With room for one prepared statement, each further one also closes the previous one.
    const options = { uri: url, multipleStatements: true, maxPreparedStatements: 1 }
    const connect = () => scope.adopt(createPool(options), (one) => one.end())
    ;[plain, pool] = [connect(), connect()]
    const storage = mysql2Storage(mysqlStorage({ connection: url, isolation: 'read committed' }), pool)
    bus = scope.use(createBus({ storage, sends: [ship], logger: silentLogger }))
    await bus.start()
  })
  afterAll(() => scope.disposeAsync())

  async function inTransaction<T>(of: Pool, work: (connection: PoolConnection) => Promise<T>): Promise<T> {
    const connection = await of.getConnection()
    await connection.beginTransaction()
    return work(connection).finally(async () => {
      await connection.rollback()
      connection.release()
    })
  }

  describe.each(['query', 'execute'] as const)('with %s', (method) => {
    it.each(programs.map((program) => [program]))('get the same answers to %j', async (program) => {
      async function answersOn(connection: PoolConnection): Promise<unknown[]> {
        const answers: unknown[] = []
        for (const sql of program)
          answers.push(
            await (method === 'query' ? connection.query(sql) : connection.execute(sql)).then(
              ([result]) => (Array.isArray(result) ? result : 'done'),
              (error: unknown) => (error as { code?: string }).code,
            ),
          )
        return answers
      }
      const expected = await inTransaction(plain, answersOn)
      const afterSend = await inTransaction(pool, async (transaction) => {
        await bus.send(ship, newName(), { transaction })
        return answersOn(transaction)
      })
      expect([afterSend, await bus.transaction(answersOn)]).toEqual([expected, expected])
    })
  })

  it('cannot hide a COMMIT behind a backslash that escapes nothing', async () => {
    const name = newName()
    const working = bus.transaction(async (transaction) => {
      await transaction.query("set sql_mode = 'NO_BACKSLASH_ESCAPES'")
      await transaction.query("do '\\'; commit; begin; set sql_mode = default; do '\\\\'")
      await bus.send(ship, name)
    })
    await expect(working).rejects.toThrow('has committed or rolled back its transaction itself')
    expect((await database().stored(name)).messages).toBe(0)
  })
})
