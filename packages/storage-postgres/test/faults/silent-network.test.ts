import { afterAll, beforeAll, describe, expect, it } from '@jest/globals'
import pg from 'pg'
import { systemClock, type Clock } from '@litebus/core'
import { uuidV7 } from '@litebus/core/internal'
import type { NewMessage } from '@litebus/core/adapter'
import {
  eventually,
  startTcpProxy,
  type TcpProxy,
} from '../../../../integration-tests/support/services/index.ts'
import { watchSockets } from '../../../../integration-tests/support/services/watch-sockets.ts'
import { postgresStorage, type PostgresStorage } from '../../src/index.ts'
import { databaseUrl, dropSchema, freshSchema } from '../postgres-fixture.ts'

const schema = freshSchema()
const request = { owner: 'w', limit: 10, leaseMs: 60_000, maxAttempts: 3 }
const limitMs = 15_000
const message = (): NewMessage => ({
  id: uuidV7(),
  contractName: 'a',
  contractVersion: 1,
  body: Buffer.from('{}'),
})
const unavailable = { code: 'STORE_UNAVAILABLE' }

beforeAll(async () => {
  await using storage = postgresStorage({ connection: databaseUrl(), schema, listen: false })
  await storage.schema.migrate()
})

afterAll(() => dropSchema(schema))

interface Line extends AsyncDisposable {
  readonly proxy: TcpProxy
  readonly pool: pg.Pool
  readonly storage: PostgresStorage
  /** How many times faster new timers of the storage run. Raised only while no response can arrive. */
  readonly timers: { speed: number }
}

/** A storage whose every byte goes through a proxy. */
async function openLine(max = 2, statementTimeoutMs = limitMs): Promise<Line> {
  const scope = new AsyncDisposableStack()
  const proxy = scope.use(await startTcpProxy({ port: Number(new URL(databaseUrl()).port) }))
  const pool = new pg.Pool({ connectionString: proxy.through(databaseUrl()), max })
  pool.on('error', () => undefined)
  scope.defer(() => pool.end())
  const timers = { speed: 1 }
  const clock: Clock = {
    ...systemClock,
    schedule: (delayMs, callback) => systemClock.schedule(delayMs / timers.speed, callback),
  }
  const limits = { connectTimeoutMs: limitMs, statementTimeoutMs }
  const storage = scope.use(postgresStorage({ pool, schema, listen: false, clock, ...limits }))
  await storage.inbox.probe()
  return { proxy, pool, storage, timers, [Symbol.asyncDispose]: () => scope.disposeAsync() }
}

describe('a network that silently drops packets', () => {
  it('fails every operation of the store as unavailable, the probe too, instead of holding it for ever', async () => {
    await using line = await openLine()
    const { inbox } = line.storage
    await inbox.append([message()])
    const leases = (await inbox.lease(request)).envelopes.map(({ lease }) => lease)
    line.proxy.stall()
    line.timers.speed = 15
    using sockets = watchSockets(line.proxy.port)
    await expect(inbox.renew(leases, 60_000)).rejects.toMatchObject(unavailable)
    await expect(inbox.settle(leases.map((lease) => ({ kind: 'succeeded', lease })))).rejects.toMatchObject(
      unavailable,
    )
    await expect(inbox.probe()).rejects.toMatchObject(unavailable)
    await expect(inbox.lease(request)).rejects.toMatchObject(unavailable)
    await expect(inbox.append([message()])).rejects.toMatchObject(unavailable)
    // Each of the two connections may have a cancel request beside it.
    expect(sockets.most).toBeLessThanOrEqual(4)
    line.proxy.resume()
    line.proxy.cut()
  })

  it('times out the lookup of one message as quickly as the settle before it', async () => {
    await using line = await openLine()
    line.proxy.stall()
    line.timers.speed = 15
    await expect(line.storage.inbox.get(uuidV7())).rejects.toThrow(`within ${String(limitMs)} ms`)
    line.proxy.resume()
    line.proxy.cut()
  })

  it('is recovered from on a new connection while the old one stays dead', async () => {
    await using line = await openLine(1)
    const { inbox } = line.storage
    line.proxy.stallOpen()
    line.timers.speed = 15
    await expect(inbox.append([message()])).rejects.toMatchObject(unavailable)
    line.timers.speed = 1
    const [result] = await inbox.append([message()])
    expect(result?.status).toBe('inserted')
  })

  it('does not end what a handler does in its transaction', async () => {
    await using line = await openLine(2, 4000)
    const { inbox } = line.storage
    await inbox.append([message()])
    const [leased] = (await inbox.lease(request)).envelopes
    if (leased === undefined) throw new Error('expected a message')
    const result = await inbox.completeInTransaction(leased.lease, async (transaction) => {
      await transaction.query('select pg_sleep(5)')
    })
    expect(result).toBe('applied')
  })

  it('closes the connection of an aborted transaction', async () => {
    await using line = await openLine(1)
    const { inbox } = line.storage
    await inbox.append([message()])
    const [leased] = (await inbox.lease(request)).envelopes
    if (leased === undefined) throw new Error('expected a message')
    const givenUp = new AbortController()
    const completing = inbox.completeInTransaction(
      leased.lease,
      async (transaction) => {
        line.proxy.stallOpen()
        setImmediate(() => {
          givenUp.abort()
        })
        await transaction.query('select 1')
      },
      { signal: givenUp.signal },
    )
    await expect(completing).rejects.toBeDefined()
    await eventually(
      async () => {
        expect(await inbox.settle([{ kind: 'succeeded', lease: leased.lease }])).toEqual(['applied'])
      },
      { expectation: 'the only connection to be free again' },
    )
  })
})

describe('a connection that dies between the pool and the store', () => {
  it('does not crash the process: an error listener is attached at checkout', async () => {
    const pool = new pg.Pool({ connectionString: databaseUrl(), max: 1 })
    const unheard: unknown[] = []
    pool.on('acquire', (client) => {
      process.nextTick(() => {
        try {
          client.emit('error', new Error('the connection died'))
        } catch (error) {
          unheard.push(error)
        }
      })
    })
    await using storage = postgresStorage({ pool, schema, listen: false })
    await storage.inbox.append([message()])
    await pool.end()
    expect(unheard).toEqual([])
  })

  it('does not crash the process when it dies idle in the pool of the application', async () => {
    const pool = new pg.Pool({ connectionString: databaseUrl(), max: 1 })
    await using storage = postgresStorage({ pool, schema, listen: false })
    await storage.inbox.probe()
    expect(() => pool.emit('error', new Error('the connection died'), undefined as never)).not.toThrow()
    await pool.end()
  })
})

describe('transactions', () => {
  it('keep their connection if the handler throws an error that is not a database error', async () => {
    const pool = new pg.Pool({ connectionString: databaseUrl(), max: 1 })
    await using storage = postgresStorage({ pool, schema, listen: false })
    await storage.inbox.append([message()])
    const [leased] = (await storage.inbox.lease(request)).envelopes
    if (leased === undefined) throw new Error('expected a message')
    let removed = 0
    pool.on('remove', () => (removed += 1))
    const fault = new Error('the shop is closed')
    await expect(storage.inbox.completeInTransaction(leased.lease, () => Promise.reject(fault))).rejects.toBe(
      fault,
    )
    await storage.inbox.probe()
    expect(removed).toBe(0)
    await pool.end()
  })
})
