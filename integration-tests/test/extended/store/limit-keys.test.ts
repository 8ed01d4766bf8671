/* What the buckets and holds of keys cost, and how MySQL shares them with release 3.0. */
import { Socket } from 'node:net'
import { join } from 'node:path'
import { describe, expect, it, jest } from '@jest/globals'
import { silentLogger as logger, type InboxStore } from '@litebus/core'
import type { LeasedEnvelope } from '@litebus/core/adapter'
import { unknownPlan, uuidV7 } from '@litebus/core/internal'
import type { mysqlStorage } from '@litebus/storage-mysql'
import { checkOutForThisProcess, releases } from '../../../support/compatibility/release-checkout.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { until } from '../../../support/services/index.ts'
import { testDatabase } from '../../../support/storages/test-database.ts'
import { storageKinds } from '../../../support/storages/tested-storages.ts'

const hourMs = 3_600_000
const quota = 10
const request = {
  ...{ owner: 'worker', limit: 500, leaseMs: hourMs, maxAttempts: 5 },
  tenantLimits: { rateLimit: { max: quota, perMs: 1000 * hourMs, burst: quota } },
}

const messageOf = (limitKey: string) => ({
  id: uuidV7(),
  idIsNew: true,
  contractName: 'mail',
  contractVersion: 1,
  body: Buffer.from('1'),
  limitKey,
})

/** Stores a message for each key, and handles up to `limit` of all that wait. */
async function serve(inbox: InboxStore, keys: readonly string[], limit = request.limit): Promise<number> {
  if (keys.length > 0) await inbox.append(keys.map(messageOf))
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

async function bytesOf(work: () => Promise<unknown>): Promise<number> {
  using sent = jest.spyOn(Socket.prototype, 'write')
  using received = jest.spyOn(Socket.prototype, 'push')
  await work()
  return [...sent.mock.calls, ...received.mock.calls].reduce((sum, [bytes]) => sum + String(bytes).length, 0)
}

/** Leaves each of these keys with a message that waits for the end of a hold. */
async function leaveWaiting(inbox: InboxStore, keys: readonly string[]): Promise<void> {
  for (const key of keys) await inbox.limits.hold('default', key, hourMs)
  expect(await serve(inbox, keys, 8)).toBe(0)
}
const named = (count: number, name: string): string[] =>
  Array.from({ length: count }, (_, n) => `${name} ${String(n)}`)

describe.each(storageKinds.filter((kind) => kind !== 'memory'))(
  'beside keys with waiting messages on %s',
  (kind) => {
    it('a message of a free key costs the same traffic, whether 100 or 1,100 wait', async () => {
      await using database = await testDatabase(kind)
      const { inbox } = database.openTables()
      const bytesBeside = async (keys: readonly string[]): Promise<number> => {
        await leaveWaiting(inbox, keys)
        // The least leaves out what the store reads once a second.
        let least = Infinity
        for (let n = 0; n < 5; n++)
          least = Math.min(
            least,
            await bytesOf(async () => {
              expect(await serve(inbox, [uuidV7()], 8)).toBe(1)
            }),
          )
        return least
      }
      const few = await bytesBeside(named(100, 'early'))
      expect(await bytesBeside(named(1000, 'late'))).toBeLessThan(1.5 * few)
    })

    it('free keys take turns, and a released message returns', async () => {
      await using database = await testDatabase(kind)
      const { inbox } = database.openTables()
      await leaveWaiting(inbox, named(100, 'held'))
      const free = named(20, 'free')
      await inbox.append(free.flatMap((key) => times(3, key)).map(messageOf))
      const leased: LeasedEnvelope[] = []
      await until(async () => leased.push(...(await inbox.lease({ ...request, limit: 2 })).envelopes) === 60)
      expect(new Set(leased.slice(0, 30).map(({ message }) => message.limitKey))).toEqual(new Set(free))
      expect(await serve(inbox, named(20, 'held'), 8)).toBe(0)
      await inbox.release(leased.slice(0, 1).map(({ lease }) => lease))
      expect(await serve(inbox, [], 8)).toBe(1)
    })
  },
)

await describeWithServices('the buckets and holds of keys on MariaDB', ['mariadb'], () => {
  it('cost a message the same traffic beside 100 and 2,100 other keys', async () => {
    await using database = await testDatabase('MariaDB')
    const { inbox } = database.openTables()
    let users = 0
    const newKeys = (count: number) => Array.from({ length: count }, () => `user ${String(++users)}`)
    const bytesAfter = async (counts: readonly number[]): Promise<number> => {
      for (const count of counts) expect(await serve(inbox, newKeys(count))).toBe(count)
      for (const key of newKeys(counts.length * 50)) await inbox.limits.hold('default', key, hourMs)
      return bytesOf(async () => {
        for (const key of newKeys(5)) await serve(inbox, [key])
      })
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
      expect(await serve(old.inbox, times(2, 'planless'))).toBe(2)
      await inbox.append(times(quota, 'planless').map(messageOf))
      const common = {
        rateLimit: { ...request.tenantLimits.rateLimit, burst: 3 },
        overrides: () => unknownPlan,
      }
      expect((await inbox.lease({ ...request, tenantLimits: common })).envelopes).toHaveLength(3)
      expect(await serve(old.inbox, [])).toBe(quota - 2 - 3)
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
