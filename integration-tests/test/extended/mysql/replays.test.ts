/* What the shared tests of replays cannot show: how the steps on MySQL meet open transactions, locks and long histories. */
import { expect, test } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineContract, defineHandler, silentLogger as logger } from '@litebus/core'
import { uuidV7 } from '@litebus/core/internal'
import { createOperations } from '@litebus/operations'
import { mysqlStorage } from '@litebus/storage-mysql'
import { describeMysql } from '../../../support/services/mysql/describe-mysql.ts'

const by = { actor: 'ada', reason: 'lost' }
const moved = defineContract<string>({ name: 'moved', version: 1 })
const handlerOf = (group: string, got: string[] = []) =>
  defineHandler({ contract: moved, group, handle: (text) => void got.push(text) })

await describeMysql('a replay', (server) => {
  test.each([
    ['commits', ['other', 'new']],
    ['rolls back', ['other', 'old']],
  ])('waits for an open transaction with a newer event, which %s', async (end, expected) => {
    await using database = await server.migratedDatabase()
    const open = () => mysqlStorage({ connection: database.url, isolation: 'read committed' })
    {
      await using first = createBus({ storage: open(), handlers: [handlerOf('mail')], logger })
      await first.start()
      await first.publish(moved, 'other', { orderingKey: 'other' })
      await first.publish(moved, 'old', { orderingKey: 'k' })
    }
    const got: string[] = []
    const handlers = [handlerOf('mail'), handlerOf('search', got)]
    await using bus = createBus({ storage: open(), handlers, logger })
    await bus.start()
    const operations = createOperations({ storage: bus.storage })
    let id = ''
    const sending = bus.transaction(async (transaction) => {
      await bus.publish(moved, 'new', { orderingKey: 'k', transaction })
      ;({ id } = await operations.replay({
        ...by,
        group: 'search',
        newestOnly: [['moved']],
        idleTimeoutMs: 1,
      }))
      while (got.length === 0) await operations.resumeReplay(id, { idleTimeoutMs: 1 })
      expect(await operations.resumeReplay(id, { idleTimeoutMs: 200 })).toMatchObject({
        queued: 1,
        isFinished: false,
      })
      if (end === 'rolls back') throw new RangeError(end)
    })
    await sending.catch((error: unknown) => {
      if (!(error instanceof RangeError)) throw error
    })
    expect(await operations.resumeReplay(id)).toMatchObject({ isFinished: true })
    await bus.drain()
    expect(got).toEqual(expected)
  })

  test('of a long history gives a running relay the newest message of each key once', async () => {
    await using database = await server.migratedDatabase()
    await using storage = mysqlStorage({ connection: database.url, isolation: 'read committed' })
    const history = Array.from({ length: 2300 }, (_, n) => ({
      ...{ id: uuidV7(), contractName: 'moved', contractVersion: 1, body: new Uint8Array([1]) },
      ...{ topic: 'stream:orders', orderingKey: n < 2200 ? `key ${String(n % 200)}` : 'hot' },
    }))
    const published: string[] = []
    async function relay(): Promise<number> {
      const { envelopes } = await storage.outbox.lease({
        owner: 'w',
        limit: 500,
        leaseMs: 600_000,
        maxAttempts: 9,
        maxPerKey: 20,
      })
      await storage.outbox.settle(envelopes.map(({ lease }) => ({ kind: 'succeeded', lease })))
      published.push(...envelopes.map(({ message }) => message.id))
      return envelopes.length
    }
    await storage.outbox.append(history)
    while (published.length < history.length) await relay()
    published.length = 0
    const operations = createOperations({ storage })
    const filter = { newestOnly: [['moved']] }
    expect(await operations.planReplay(filter)).toMatchObject({
      retained: { count: 201 },
      omitted: [{ count: 2099 }],
    })
    const replay = operations.replay({ ...by, toAll: true, ...filter, ratePerSecond: 500 })
    while (published.length < 201) await Promise.race([relay(), replay])
    expect(await replay).toMatchObject({ queued: 201, isFinished: true })
    expect(published.sort()).toEqual(
      [...history.slice(2000, 2200), ...history.slice(-1)].map(({ id }) => id).sort(),
    )
  })
})
