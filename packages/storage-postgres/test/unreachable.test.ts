import { describe, expect, it, jest } from '@jest/globals'
import { manualClock } from '@litebus/conformance'
import { silentLogger } from '@litebus/core'
import { freePort } from '../../../integration-tests/support/services/free-port.ts'
import { postgresStorage } from '../src/index.ts'

const schema = 'unreachable'
const request = { owner: 'w', limit: 10, leaseMs: 60_000, maxAttempts: 3 }
const unavailable = { code: 'STORE_UNAVAILABLE' }

describe('a storage', () => {
  it.each(['127.0.0.1', 'localhost'])('names the address on %s where no database answers', async (host) => {
    const port = await freePort()
    await using storage = postgresStorage({
      connection: `postgres://${host}:${String(port)}/a`,
      listen: false,
    })
    await expect(storage.schema.migrate()).rejects.toMatchObject({
      code: 'STORE_UNAVAILABLE',
      message: expect.stringMatching(String.raw`\(ECONNREFUSED \S+:${String(port)}\)`) as unknown,
    })
  })
})

describe('faults of the database', () => {
  it('are reported as the store being unavailable, with the cause', async () => {
    await using storage = postgresStorage({
      connection: 'postgres://postgres@127.0.0.1:1/none',
      schema,
      listen: false,
    })
    await expect(storage.inbox.probe()).rejects.toMatchObject({
      code: 'STORE_UNAVAILABLE',
      cause: expect.anything() as unknown,
    })
  })
})

describe('a network that silently drops packets', () => {
  it('is logged once, within five seconds of the start', async () => {
    const clock = manualClock()
    const told: string[] = []
    const logger = { ...silentLogger, warn: (text: string) => told.push(text) }
    const pool = { connect: () => undefined }
    const storage = postgresStorage({ pool, schema, listen: false, clock, logger })
    const attempts = Promise.allSettled([storage.schema.migrate(), storage.inbox.lease(request)])
    await clock.advance(5000)
    expect(told).toEqual([expect.stringContaining('PostgreSQL does not answer yet')])
    await clock.advance(5000)
    expect(await attempts).toMatchObject([{ reason: unavailable }, { reason: unavailable }])
    expect(told).toHaveLength(1)
  })

  it('is waited for by a migration with `wait`, which logs once and ends when the storage is closed', async () => {
    const clock = manualClock()
    const told: string[] = []
    const logger = { ...silentLogger, warn: (text: string) => told.push(text) }
    const connect = jest.fn()
    const storage = postgresStorage({ pool: { connect }, schema, listen: false, clock, logger })
    const attempts = Promise.allSettled([storage.schema.migrate({ wait: true })])
    for (let second = 0; second < 23; second += 1) await clock.advance(1000)
    expect(connect).toHaveBeenCalledTimes(2)
    await storage.close()
    expect(await attempts).toMatchObject([{ reason: unavailable }])
    expect(told).toHaveLength(1)
  })
})
