/* A backlog that is too long to be counted: the counts are estimates, but stay exact for the work beside it. */
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { run } from '../../../../packages/cli/src/index.ts'
import { defineContract, defineHandler, silentLogger as logger } from '@litebus/core'
import { createOperations } from '@litebus/operations'
import { testDatabase, type DatabaseOfKind } from '../../../support/storages/test-database.ts'
import { databaseKind } from '../../../support/storages/tested-storages.ts'

const bulk = defineContract<number>({ name: 'bulk', version: 1 })
const rare = defineContract<number>({ name: 'rare', version: 1 })
const mail = defineContract<number>({ name: 'mail', version: 1 })
const backlog = 60_000

describe(`a backlog of ${String(backlog)} messages on ${databaseKind}`, () => {
  const scope = new AsyncDisposableStack()
  let database: DatabaseOfKind
  let storage: ReturnType<DatabaseOfKind['openTables']>

  beforeAll(async () => {
    database = scope.use(await testDatabase(databaseKind))
    storage = database.openTables()
    const handlers = [
      ...[bulk, rare].map((contract) => defineHandler({ contract, handle: () => undefined })),
      defineHandler({ contract: mail, group: 'mails', handle: () => undefined }),
    ]
    await using bus = createBus({ storage: database.open(), handlers, logger })
    for (let sent = 0; sent < backlog; sent += 10_000)
      await bus.sendBatch(
        bulk,
        Array.from({ length: 10_000 }, (_, message) => ({ message })),
      )
    for (const n of [1, 2, 3]) {
      await bus.send(rare, n, { tenantId: 'small' })
      await bus.send(mail, n, { orderingKey: 'one' })
    }
    await storage.inbox.lease({ owner: 'worker', limit: 7, leaseMs: 3_600_000, maxAttempts: 3 })
  }, 600_000)
  afterAll(() => scope.disposeAsync())

  const expectAbout = (count: number | undefined): void => {
    expect(count).toBeGreaterThan(0.8 * backlog)
    expect(count).toBeLessThan(1.2 * backlog)
  }

  it('is estimated in the overview and the gauges, with every running message', async () => {
    const { inbox, outbox } = await createOperations({ storage }).overview()
    expect(inbox).toMatchObject({ leased: 7, retryScheduled: 0, isEstimate: true })
    expectAbout(inbox.awaiting)
    expect(outbox).toEqual({ awaiting: 0, leased: 0, retryScheduled: 0, parked: 0, keysBlocked: 0 })
    expect(await storage.inbox.queueStatistics()).toMatchObject({ leased: 7 })
  })

  it('is counted exactly for a caller that does not accept an estimate', async () => {
    const { awaiting, isEstimate } = await storage.inbox.statusCounts()
    expect([awaiting, isEstimate]).toEqual([backlog + 6 - 7, undefined])
  })

  it('leaves the counts of a small group exact', async () => {
    const [large, small] = await createOperations({ storage }).groups('inbox')
    expect(large).toMatchObject({ group: 'default', leased: 7, isEstimate: true })
    expectAbout(large?.awaiting)
    expect(small).toMatchObject({ group: 'mails', awaiting: 3, leased: 0 })
    expect(small).not.toHaveProperty('isEstimate')
    expect(await storage.operations.backlogs('inbox')).toMatchObject([
      { group: 'default', hasProcessor: true, isEstimate: true },
      { group: 'mails', due: 3, hasProcessor: false },
    ])
  })

  it('is sampled for the history', async () => {
    await storage.operations.work.record('inbox')
    const points = await storage.operations.work.history('inbox', { from: new Date(0), stepMs: 60_000 })
    expectAbout(points.at(-1)?.backlog)
  })

  it('hides no group from the search for stalls', async () => {
    const front = await storage.operations.work.front('inbox')
    expect(front.map(({ message }) => message.contractName)).toEqual(['bulk', 'mail'])
  })

  it.each([
    [{ contract: 'rare' }, 'rare'],
    [{ group: 'mails' }, 'mail'],
    [{ tenant: 'small' }, 'rare'],
    [{ group: 'default', contract: 'rare' }, 'rare'],
  ])('hides no message from the pages of %j', async (filter, contract) => {
    const operations = createOperations({ storage })
    const first = await operations.messages({ ...filter, limit: 2 })
    const second = await operations.messages({ ...filter, limit: 2, after: first.next })
    const messages = [...first.items, ...second.items].map(({ message }) => message)
    expect(messages.map(({ contractName }) => contractName)).toEqual([contract, contract, contract])
    expect(new Set(messages.map(({ id }) => id)).size).toBe(3)
  })

  it('is shown with "about" by litebus status', async () => {
    const lines: string[] = []
    await run(['status', ...database.flags], {
      out: (text) => void lines.push(text),
      err: () => undefined,
      isInteractive: false,
      columns: 120,
      ask: () => Promise.resolve(undefined),
      env: {},
      version: '1',
    })
    expect(lines.join('\n')).toMatch(/^inbox +about \d\d000 /mu)
  })
})
