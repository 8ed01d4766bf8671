import { expect, it } from '@jest/globals'
import { uuidV7 } from '@litebus/core/internal'
import { until } from '../../../../integration-tests/support/services/eventually.ts'
import { describeMysql } from '../../../../integration-tests/support/services/mysql/describe-mysql.ts'
import { queryMysql } from '../../../../integration-tests/support/services/mysql/query-mysql.ts'
import type { Context } from '../../src/database/context.ts'
import { mysqlStorage } from '../../src/index.ts'
import { endedIn } from '../../src/operations/history.ts'
import { Line } from '../../src/schema/tables.ts'
import { namesOf } from '../../src/sql/names.ts'
import type { Row } from '../../src/sql/rows.ts'

const message = { idIsNew: true, contractName: 'c', contractVersion: 1, body: Buffer.from('1') }
const terms = { owner: 'w', limit: 1, leaseMs: 600_000, maxAttempts: 5 }

await describeMysql('the condition for ended rows', (server) => {
  it("finds a group's only success, although a poll tidies it before the condition is used", async () => {
    await using database = await server.migratedDatabase('litebus_')
    await using storage = mysqlStorage({ connection: database.url, isolation: 'read committed' })
    const { inbox } = storage
    const t = namesOf(new URL(database.url).pathname.slice(1), 'litebus_').inbox
    const read = (sql: string) => queryMysql<Row[]>(database.url, sql)
    const linesOf = async (condition: string) =>
      (await read(`SELECT line FROM ${t.queue} WHERE ${condition}`)).map(({ line }) => line)
    await inbox.append([{ ...message, id: uuidV7() }])
    for (const { lease } of (await inbox.lease(terms)).envelopes)
      await inbox.completeInTransaction(lease, () => Promise.resolve())
    expect(await linesOf('TRUE')).toEqual([Line.ended])

    const condition = await endedIn(read, { t } as Context, '0', String(Number.MAX_SAFE_INTEGER))
    await until(async () => {
      await inbox.lease(terms)
      return Number((await linesOf('TRUE'))[0]) === Line.done
    })

    expect(await linesOf(condition)).toEqual([Line.done])
  })
})
