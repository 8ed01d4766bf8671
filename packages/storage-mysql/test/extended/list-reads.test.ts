/* Counts what the statements of a list read, on a server that does nothing else. */
import { describe, expect, it } from '@jest/globals'
import { uuidV7 } from '@litebus/core/internal'
import { describeWithServices } from '../../../../integration-tests/support/services/describe-with-services.ts'
import { queryMysql } from '../../../../integration-tests/support/services/mysql/query-mysql.ts'
import { mysqlStorage } from '../../src/index.ts'

const message = { idIsNew: true, contractName: 'c', contractVersion: 1, body: Buffer.from('1') }
const messages = (length: number) =>
  Array.from({ length }, (_, n) => ({ ...message, id: uuidV7(), tenantId: n % 2 === 0 ? 'a' : 'b' }))

await describeWithServices('a list', ['startMysqlNode'], ({ startMysqlNode }) => {
  describe.each(['MySQL', 'MariaDB'] as const)('on %s', (flavour) => {
    it('passes over a backlog to find succeeded messages and a processor, and counts only a part of it', async () => {
      await using node = await startMysqlNode({ flavour })
      await node.ctl(['CREATE DATABASE shop'])
      const url = node.url.replace(/mysql$/u, 'shop')
      await using storage = mysqlStorage({ connection: url })
      await storage.schema.migrate()
      const { inbox, operations } = storage
      await inbox.append(messages(4000))
      const { envelopes } = await inbox.lease({ owner: 'w', limit: 4000, leaseMs: 600_000, maxAttempts: 5 })
      const done = envelopes.slice(1)
      await inbox.settle(done.map(({ lease }) => ({ kind: 'succeeded', lease })))
      await inbox.append(messages(6000))
      const reads = async () =>
        (await queryMysql(url, "SHOW GLOBAL STATUS LIKE 'Handler_read%'")).reduce(
          (sum, row) => sum + Number(row.Value),
          0,
        )

      const before = await reads()
      const listed = await operations.work.browse('inbox', { state: 'succeeded' }, { limit: 5 })
      expect(listed.map(({ item }) => item.message.id)).toEqual(
        done
          .slice(-5)
          .map((one) => one.message.id)
          .reverse(),
      )
      expect(await operations.hasProcessor('inbox', 'default')).toBe(true)
      expect(await operations.hasProcessor('inbox', 'other')).toBe(false)
      expect(await operations.work.countAmong('inbox', {}, 100)).toEqual({ count: 100, isExact: false })
      const after = await reads()
      // Reading the counters adds to them.
      expect(after - before - ((await reads()) - after)).toBeLessThan(3000)
    }, 300_000)
  })
})
