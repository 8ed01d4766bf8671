import { expect, test } from '@jest/globals'
import { mysqlStorage } from '@litebus/storage-mysql'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { measureHistory } from '../../../support/storages/mysql-history.ts'

await describeWithServices('a long history', ['startMysqlNode'], ({ startMysqlNode }) => {
  test.each(['MySQL', 'MariaDB'] as const)(
    'adds nothing to the rows that %s reads for an overview, a page or a search',
    async (flavour) => {
      await using node = await startMysqlNode({ flavour })
      await node.ctl(['CREATE DATABASE shop'])
      const url = node.url.replace(/mysql$/, 'shop')
      await using storage = mysqlStorage({ connection: url })
      await storage.schema.migrate()
      const short = await measureHistory(url, 6000)
      const long = await measureHistory(url, 18_000)
      // A scan would read at least 12,000 rows more. The ends of a binary search and of a minute vary by some hundreds.
      const growing = Object.keys(long).filter(
        (question) => Number(long[question]?.rowsRead) - Number(short[question]?.rowsRead) > 1500,
      )
      expect(growing).toEqual([])
      expect(long['jobs of a tenant']?.rowsRead).toBeLessThan(1000)
      expect(
        Object.fromEntries(Object.entries(long).map(([question, { items }]) => [question, items])),
      ).toMatchObject({
        'list by a common group': 50,
        'list by a rare group': 20,
        'list by a rare contract': 20,
        'list by tenant': 50,
        'jobs of a tenant': 12,
        'list by a hot key': 50,
        'list by a rare key': 20,
        'list of cancelled messages': 3,
        'list stored in the last seconds': 10,
        'list stored long ago': 30,
        'list stored in a past period': 10,
        'list handled in the last seconds': 10,
        'list handled long ago': 30,
        'list handled in a past period': 10,
        trace: 5,
        'search by id': 1,
        'search by idempotency key': 1,
        'search by a rare ordering key': 20,
        'search by a hot ordering key': 50,
        'erasure of a tenant': 50,
        'erasure of a key in a tenant': 20,
        'erasure of a correlation': 5,
        'erasure of an id': 1,
      })
    },
    300_000,
  )
})
