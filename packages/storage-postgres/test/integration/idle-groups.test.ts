import { afterAll, expect, it, jest } from '@jest/globals'
import pg from 'pg'
import { manualClock } from '@litebus/conformance'
import { uuidV7 } from '@litebus/core/internal'
import { postgresStorage } from '../../src/index.ts'
import { databaseUrl, migratedSchema as schema } from '../postgres-fixture.ts'

const open = () => postgresStorage({ connection: databaseUrl(), schema, listen: false })
const [storage, other] = [open(), open()]
const request = { limit: 10, leaseMs: 500, maxAttempts: 10 }

afterAll(async () => {
  await Promise.all([storage.close(), other.close()])
})

/** One wait and one poll of each group, as their processors do. */
const poll = (groups: readonly string[]) =>
  Promise.all(
    groups.map(async (group) => {
      await storage.inbox.waitForWork(new AbortController().signal, 100, group)
      return storage.inbox.lease({ ...request, owner: group, group })
    }),
  )

it('twenty idle groups poll with one statement, and read their pauses with another', async () => {
  const groups = Array.from({ length: 20 }, (_, index) => `idle-${String(index)}`)
  await poll(groups)
  using query = jest.spyOn(pg.Client.prototype, 'query')
  await poll(groups)
  await Promise.all(groups.map((group) => storage.control.desiredState(group)))
  expect(query).toHaveBeenCalledTimes(2)
})

it('without notifications, the next poll of an idle group finds every kind of work', async () => {
  const groups = ['default', 'keyed', 'released', 'delayed', 'empty']
  await poll(groups)
  const message = () => ({ id: uuidV7(), contractName: 'job', contractVersion: 1, body: Buffer.from('{}') })
  await other.inbox.append([message(), { ...message(), group: 'keyed', orderingKey: 'order-7' }])
  for (const [group, delayMs] of [
    ['released', 0],
    ['delayed', 3_600_000],
  ] as const) {
    await other.inbox.append([{ ...message(), group }])
    const { envelopes } = await other.inbox.lease({ ...request, owner: 'other', group })
    await other.inbox.release(
      envelopes.map(({ lease }) => lease),
      { delayMs },
    )
  }
  const batches = await poll(groups)
  expect(batches.map(({ envelopes }) => envelopes.length)).toEqual([1, 1, 1, 0, 0])
  expect(batches[3]?.nextDueInMs).toBeGreaterThan(3_000_000)
})

it('a group is not idle until two seconds after its last message', async () => {
  const group = 'busy'
  const clock = manualClock()
  await using own = postgresStorage({ connection: databaseUrl(), schema, listen: false, clock })
  const lease = () => own.inbox.lease({ ...request, owner: group, group })
  const isIdleAfter = async (ms: number) => {
    await clock.advance(ms)
    await lease()
    const waiting = own.inbox.waitForWork(new AbortController().signal, 1, group)
    await clock.advance(1)
    await waiting
    return (await lease()).isGroupIdle
  }
  await other.inbox.append([
    { id: uuidV7(), group, contractName: 'job', contractVersion: 1, body: Buffer.from('{}') },
  ])
  await own.inbox.settle((await lease()).envelopes.map((one) => ({ kind: 'succeeded', lease: one.lease })))
  expect([await isIdleAfter(1000), await isIdleAfter(1000)]).toEqual([undefined, true])
})

it('a group is not idle while it has a row, even one that the filter excludes', async () => {
  const group = 'unhandled'
  const isIdle = async () => {
    await storage.inbox.waitForWork(new AbortController().signal, 1, group)
    return (await storage.inbox.lease({ ...request, owner: group, group, contracts: ['known'] })).isGroupIdle
  }
  await isIdle()
  expect(await isIdle()).toBe(true)
  await other.inbox.append([
    { id: uuidV7(), group, contractName: 'unknown', contractVersion: 1, body: Buffer.from('{}') },
  ])
  expect(await isIdle()).toBeUndefined()
})
