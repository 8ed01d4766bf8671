/* What the buckets and holds of keys cost, and how MySQL shares them with release 3.0. */
import { Socket } from 'node:net'
import { join } from 'node:path'
import { expect, it, jest } from '@jest/globals'
import { silentLogger as logger, type InboxStore } from '@litebus/core'
import { uuidV7 } from '@litebus/core/internal'
import type { mysqlStorage } from '@litebus/storage-mysql'
import { checkOutForThisProcess, releases } from '../../../support/compatibility/release-checkout.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { until } from '../../../support/services/index.ts'
import { testDatabase } from '../../../support/storages/test-database.ts'

const hourMs = 3_600_000
const quota = 10
const request = {
  ...{ owner: 'worker', limit: 500, leaseMs: hourMs, maxAttempts: 5 },
  tenantLimits: { rateLimit: { max: quota, perMs: 1000 * hourMs, burst: quota } },
}

/** Stores a message for each key, and handles up to `limit` of all that wait. */
async function serve(inbox: InboxStore, keys: readonly string[], limit = request.limit): Promise<number> {
  const message = { idIsNew: true, contractName: 'mail', contractVersion: 1, body: Buffer.from('1') }
  if (keys.length > 0) await inbox.append(keys.map((limitKey) => ({ ...message, id: uuidV7(), limitKey })))
  let served = 0
  for (let more = true; more && served < limit;) {
    const batch = await inbox.lease({ ...request, limit: limit - served })
    await inbox.settle(batch.envelopes.map(({ lease }) => ({ kind: 'succeeded', lease })))
    served += batch.envelopes.length
    more = batch.more
  }
  return served
}
const times = (count: number, key: string): string[] => Array.from({ length: count }, () => key)

await describeWithServices('the buckets and holds of keys on MariaDB', ['mariadb'], () => {
  it('cost a message the same traffic beside 100 and 2,100 other keys', async () => {
    await using database = await testDatabase('MariaDB')
    const { inbox } = database.openTables()
    let users = 0
    const newKeys = (count: number) => Array.from({ length: count }, () => `user ${String(++users)}`)
    const bytesAfter = async (counts: readonly number[]): Promise<number> => {
      for (const count of counts) expect(await serve(inbox, newKeys(count))).toBe(count)
      for (const key of newKeys(counts.length * 50)) await inbox.limits.hold('default', key, hourMs)
      using sent = jest.spyOn(Socket.prototype, 'write')
      using received = jest.spyOn(Socket.prototype, 'push')
      for (const key of newKeys(5)) await serve(inbox, [key])
      return [...sent.mock.calls, ...received.mock.calls].reduce(
        (sum, [bytes]) => sum + String(bytes).length,
        0,
      )
    }
    const few = await bytesAfter([100])
    expect(await bytesAfter([500, 500, 500, 500])).toBeLessThan(1.5 * few)
  })

  it('let a free key pass more waiting keys than one call examines', async () => {
    await using database = await testDatabase('MariaDB')
    const { inbox } = database.openTables()
    const held = Array.from({ length: 400 }, (_, n) => `held ${String(n)}`)
    for (const key of held) await inbox.limits.hold('default', key, hourMs)
    expect(await serve(inbox, [...held, ...times(3, 'the free one')], 8)).toBe(3)
    await inbox.limits.endHolds('default')
    expect(await serve(inbox, [], 8)).toBe(8)
  })

  it('are shared with a running instance of release 3.0, and outlast it', async () => {
    await using database = await testDatabase('MariaDB')
    const { folder } = await checkOutForThisProcess(releases.fourteenth)
    const released = (await import(join(folder, 'packages/storage-mysql/src/index.ts'))) as {
      readonly mysqlStorage: typeof mysqlStorage
    }
    const { inbox } = database.openTables()
    {
      await using old = released.mysqlStorage({
        connection: database.url,
        isolation: 'read committed',
        logger,
      })
      expect(await serve(old.inbox, [...times(3, 'shared'), ...times(4, 'early')])).toBe(7)
      await old.inbox.limits.hold('default', 'held by old', hourMs)
      expect(await serve(inbox, [...times(3, 'shared'), 'held by old'])).toBe(3)
      await inbox.limits.hold('default', 'held by new', hourMs)
      expect(await serve(old.inbox, [...times(quota, 'shared'), 'held by new'])).toBe(4)
    }
    const lists = `SELECT 1 FROM ${database.table('cell')} WHERE doc LIKE '%"early"%"shared"%' OR doc LIKE '%"shared"%"early"%' OR doc LIKE '%held by%'`
    expect(await database.query(lists)).toHaveLength(2)
    await database.query(`UPDATE ${database.table('session')} SET alive_until = 0`)
    // The server frees the lock of the old session a moment after its connection has ended.
    await until(
      async () => (await serve(inbox, [uuidV7()])) === 1 && (await database.query(lists)).length === 0,
    )
    expect(await serve(inbox, times(quota, 'early'))).toBe(6)
  })
})
