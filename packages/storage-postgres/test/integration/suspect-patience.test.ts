import { expect, it } from '@jest/globals'
import { manualClock } from '@litebus/conformance'
import { uuidV7 } from '@litebus/core/internal'
import { databaseClock } from '../../../../integration-tests/support/services/postgres/database-clock.ts'
import { postgresStorage } from '../../src/index.ts'
import { messagesOf } from '../gated-lease.ts'
import { migratedDatabase, migratedSchema as schema } from '../postgres-fixture.ts'

const request = { owner: 'worker', limit: 10, leaseMs: 600_000, maxAttempts: 2 } as const
const aMessage = () => ({ id: uuidV7(), contractName: 'a', contractVersion: 1, body: Buffer.from('{}') })

it('waits for held leases, and blocks other leases for at most suspectPatienceMs', async () => {
  await using database = await migratedDatabase()
  const clock = manualClock()
  await using storage = postgresStorage({
    connection: database.url,
    schema,
    listen: false,
    suspectPatienceMs: 60_000,
    clock,
  })
  const { inbox, outbox } = storage
  const look = async (store: typeof outbox): Promise<number> => (await store.lease(request)).envelopes.length
  await outbox.append([aMessage()])
  expect(await look(outbox)).toBe(1)
  await inbox.append([aMessage()])
  await inbox.lease({ ...request, leaseMs: 1 })
  await outbox.append([aMessage()])
  // The lease expires by the database's clock, and is checked periodically.
  while ((await inbox.lease(request)).withheld !== true) await clock.advance(100)
  await clock.advance(29_999)
  expect(await look(inbox)).toBe(0)
  await clock.advance(1)
  expect(await look(inbox)).toBe(1)
  await clock.advance(29_999)
  expect(await look(outbox)).toBe(0)
  await clock.advance(1)
  expect(await look(outbox)).toBe(1)
})

it.each([
  [
    ['a', 'a', 'b'],
    [true, true, false],
  ],
  [
    [undefined, undefined],
    [true, false],
  ],
])('detects the last suspect of %j', async (keys, more) => {
  await using database = await migratedDatabase()
  await using clock = await databaseClock(database.url)
  await using storage = postgresStorage({ connection: database.url, schema, listen: false, clock })
  const { inbox } = storage
  await inbox.append(keys.flatMap((key) => messagesOf(key, 1)))
  expect((await inbox.lease(request)).envelopes).toHaveLength(keys.length)
  await clock.advance(request.leaseMs)
  const told: boolean[] = []
  while (told.length < keys.length) {
    const { envelopes, withheld = false } = await inbox.lease(request)
    const [envelope] = envelopes
    if (envelope === undefined) continue
    expect([envelopes.length, envelope.suspect]).toEqual([1, true])
    told.push(withheld)
    await inbox.settle([{ kind: 'succeeded', lease: envelope.lease }])
  }
  expect(told).toEqual(more)
})
