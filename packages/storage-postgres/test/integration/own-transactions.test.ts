import { afterAll, expect, it, jest } from '@jest/globals'
import pg from 'pg'
import { manualClock } from '@litebus/conformance'
import { systemClock } from '@litebus/core'
import { uuidV7 } from '@litebus/core/internal'
import type { NewMessage } from '@litebus/core/adapter'
import { createTimerQueue } from '../../../../integration-tests/support/time/timer-queue.ts'
import { eventually } from '../../../../integration-tests/support/services/index.ts'
import { postgresStorage, type PostgresStorageOptions } from '../../src/index.ts'
import { poolWith } from '../pool-with.ts'
import { databaseUrl, migratedSchema as schema } from '../postgres-fixture.ts'

const storage = postgresStorage({ connection: databaseUrl(), schema, listen: false })
const { inbox } = storage
const request = { owner: 'w', limit: 10, leaseMs: 60_000, maxAttempts: 3 }
const message = (over: Partial<NewMessage> = {}): NewMessage => ({
  id: uuidV7(),
  contractName: 'a',
  contractVersion: 1,
  body: Buffer.from('{}'),
  ...over,
})

afterAll(async () => {
  await storage.close()
})

/** A pool whose only client drops all statements from the first match on, without the server noticing a disconnect. */
function vanishingPool(client: pg.Client, last: RegExp): NonNullable<PostgresStorageOptions['pool']> {
  let hasVanished = false
  const query = (statement: { readonly text: string }): Promise<unknown> => {
    hasVanished ||= last.test(statement.text)
    return hasVanished ? new Promise(() => undefined) : client.query(statement)
  }
  const vanishing = { query, on: () => undefined, off: () => undefined, release: () => undefined }
  return {
    connect: (callback) => {
      callback(undefined, vanishing as never)
    },
  }
}

it('frees the keys of a requeue whose machine vanished between two statements', async () => {
  const waits = message({ orderingKey: 'k' })
  await inbox.append([message({ orderingKey: 'k' })])
  const [first] = (await inbox.lease(request)).envelopes
  if (first === undefined) throw new Error('expected a message')
  await inbox.settle([{ kind: 'deadLettered', lease: first.lease, category: 'VALIDATION', code: 'NO' }])
  await inbox.append([waits])

  const client = new pg.Client({ connectionString: databaseUrl() })
  client.on('error', () => undefined)
  await client.connect()
  const pool = vanishingPool(client, /delete from/u)
  const vanished = postgresStorage({ pool, schema, listen: false, maintenanceTimeoutMs: 300 })
  await expect(vanished.inbox.requeue({ states: ['parked'] })).rejects.toMatchObject({
    code: 'STORE_UNAVAILABLE',
  })
  await eventually(
    async () => {
      const { envelopes } = await inbox.lease({ ...request, onKeyDeadLetter: 'skip' })
      expect(envelopes.map((envelope) => envelope.message.id)).toEqual([waits.id])
    },
    { expectation: 'the key to be leased again' },
  )
  await client.end().catch(() => undefined)
})

it('frees the message and the key of handlers whose machine vanished before their commits', async () => {
  const written = message()
  await inbox.append([written])
  const [leased] = (await inbox.lease({ ...request, leaseMs: 100 })).envelopes
  if (leased === undefined) throw new Error('expected a message')
  const { generation } = await storage.dedup.claim('vanished', 100)
  await using scope = new AsyncDisposableStack()
  const vanishing = async (): Promise<typeof storage> => {
    const client = scope.adopt(new pg.Client({ connectionString: databaseUrl() }), (one) => one.end())
    client.on('error', () => undefined)
    await client.connect()
    const pool = vanishingPool(client, /commit$/u)
    return postgresStorage({ pool, schema, listen: false, statementTimeoutMs: 300 })
  }
  const [worker, consumer] = [await vanishing(), await vanishing()]
  const work = (): Promise<void> => Promise.resolve()
  const ends = await Promise.allSettled([
    worker.inbox.completeInTransaction(leased.lease, work),
    consumer.dedup.completeInTransaction({ key: 'vanished', generation }, work),
  ])
  expect(ends).toMatchObject([{ status: 'rejected' }, { status: 'rejected' }])
  const patience = { expectation: 'others to get it' }
  await eventually(async () => {
    const { envelopes } = await inbox.lease({ ...request, leaseMs: 500, tenants: [''] })
    await inbox.settle(envelopes.map(({ lease }) => ({ kind: 'succeeded', lease })))
    expect((await inbox.get(written.id))?.state).toBe('succeeded')
  }, patience)
  await eventually(async () => {
    expect((await storage.dedup.claim('vanished', 100)).state).toBe('claimed')
  }, patience)
})

it('refuses the id of a message for another topic, for as long as it knows the topic', async () => {
  const { outbox } = storage
  const first = message({ topic: 'a' })
  await outbox.append([first])
  await expect(outbox.append([{ ...first, topic: 'b' }])).rejects.toMatchObject({
    code: 'IDEMPOTENCY_CONFLICT',
  })
  expect(await outbox.append([first])).toMatchObject([{ status: 'existing' }])
  const { envelopes } = await outbox.lease(request)
  await outbox.settle(envelopes.map(({ lease }) => ({ kind: 'succeeded', lease })))
  expect(await outbox.runRetention({ retentionMs: 0 })).toMatchObject({ payloads: 1 })
  expect(await outbox.append([first])).toMatchObject([{ status: 'existing' }])
})

it('takes three round trips for a handler with one statement on a wrapped client, whatever the owner is called', async () => {
  await using scope = new AsyncDisposableStack()
  const pool = scope.adopt(new pg.Pool({ connectionString: databaseUrl(), max: 1 }), (own) => own.end())
  const wrapped = poolWith(pool, (statement, send) => send(statement))
  const counted = scope.use(postgresStorage({ pool: wrapped, schema, listen: false }))
  await inbox.append([message()])
  const [leased] = (await inbox.lease({ ...request, owner: String.raw`o'né \'); --` })).envelopes
  if (leased === undefined) throw new Error('expected a message')
  let roundTrips = 0
  pool.on('connect', (client) =>
    (client as unknown as pg.Client).connection.on('readyForQuery', () => (roundTrips += 1)),
  )
  await counted.inbox.probe()
  roundTrips = 0
  await counted.inbox.completeInTransaction(leased.lease, async (transaction) => {
    await transaction.query('select 1')
  })
  expect(roundTrips).toBe(3)
  expect((await inbox.get(leased.lease.id))?.state).toBe('succeeded')
})

it('keeps the result of a job out of the SQL text, which the server logs if the lease is lost', async () => {
  await using scope = new AsyncDisposableStack()
  const texts: string[] = []
  const pool = poolWith(
    scope.adopt(new pg.Pool({ connectionString: databaseUrl() }), (own) => own.end()),
    (statement, send) => {
      texts.push(statement.text)
      return send(statement)
    },
  )
  const watched = scope.use(postgresStorage({ pool, schema, listen: false }))
  await inbox.append([message()])
  const [leased] = (await inbox.lease(request)).envelopes
  if (leased === undefined) throw new Error('expected a message')
  const complete = (result: string) =>
    watched.inbox.completeInTransaction(leased.lease, () => Promise.resolve({ result }))
  expect([await complete('"secret"'), await complete('"late secret"')]).toEqual(['applied', 'leaseLost'])
  expect(texts.join()).not.toMatch(new RegExp(`secret|${Buffer.from('secret').toString('hex')}`))
  const { rows } = await storage.transaction((own) =>
    own.query(`select result from "${schema}".inbox_done where seq = $1`, [leased.lease.sequence]),
  )
  expect(rows).toEqual([{ result: '"secret"' }])
})

it('accepts a response that arrived while the event loop was blocked beyond the statement timeout', async () => {
  await using scope = new AsyncDisposableStack()
  const statementTimeoutMs = 60_000
  let blockedMs = 0
  const timers = createTimerQueue(() => blockedMs)
  const clock = { ...systemClock, schedule: timers.schedule }
  // As after a blocked event loop, the timers run first, and the response is read later in the same turn.
  const block = jest.fn((read: () => void) => {
    setImmediate(read)
    for (; blockedMs <= 2 * statementTimeoutMs; blockedMs += 1000) timers.fireDue()
  })
  const pool = poolWith(
    scope.adopt(new pg.Pool({ connectionString: databaseUrl() }), (own) => own.end()),
    async (statement, send) => {
      const response = await send(statement)
      if (statement.text.includes("set_config('litebus.endings'")) await new Promise<void>(block)
      return response
    },
  )
  const blocked = scope.use(postgresStorage({ pool, schema, listen: false, statementTimeoutMs, clock }))
  await inbox.append([message()])
  const [leased] = (await inbox.lease(request)).envelopes
  if (leased === undefined) throw new Error('expected a message')
  expect(
    await blocked.inbox.completeInTransaction(leased.lease, () => Promise.resolve({ result: '1' })),
  ).toBe('applied')
  expect(block).toHaveBeenCalledTimes(1)
})

it('sets no idle timeout between the statements of a handler', async () => {
  await inbox.append([message()])
  const [leased] = (await inbox.lease(request)).envelopes
  if (leased === undefined) throw new Error('expected a message')
  const limits: unknown[] = []
  await inbox.completeInTransaction(leased.lease, async (transaction) => {
    limits.push(...(await transaction.query('show idle_in_transaction_session_timeout')).rows)
  })
  expect(limits).toEqual([{ idle_in_transaction_session_timeout: '0' }])
})

it('renews leases, leases and settles while more handlers want a transaction than the pool has connections', async () => {
  // As text, like a variable of the environment.
  const pool = new pg.Pool({ connectionString: databaseUrl(), max: '3' as never })
  const small = postgresStorage({ pool, schema, listen: false, connectTimeoutMs: 10_000 })
  await inbox.append(Array.from({ length: 7 }, () => message()))
  const { envelopes } = await inbox.lease({ ...request, limit: 6 })
  const leases = envelopes.map(({ lease }) => lease)
  const running = Promise.withResolvers<undefined>()
  const goOn = Promise.withResolvers<undefined>()
  let started = 0
  const settled = leases.map((lease) =>
    small.inbox.completeInTransaction(lease, async () => {
      started += 1
      if (started === 2) running.resolve(undefined)
      await goOn.promise
    }),
  )
  await running.promise
  expect(await small.inbox.renew(leases, 60_000)).toEqual(leases.map(() => 'renewed'))
  const [another] = (await small.inbox.lease(request)).envelopes
  if (another === undefined) throw new Error('expected a message')
  expect(await small.inbox.settle([{ kind: 'succeeded', lease: another.lease }])).toEqual(['applied'])
  expect(started).toBe(2)
  goOn.resolve(undefined)
  expect(await Promise.all(settled)).toEqual(leases.map(() => 'applied'))
  await small.close()
  await pool.end()
})

it('passes the slot of an aborted handler to the next one, even if it never ends', async () => {
  const pool = new pg.Pool({ connectionString: databaseUrl(), max: 2 })
  const small = postgresStorage({ pool, schema, listen: false })
  await inbox.append([message(), message(), message()])
  const { envelopes } = await inbox.lease(request)
  const [first, second, third] = envelopes.map(({ lease }) => lease)
  if (first === undefined || second === undefined || third === undefined) {
    throw new Error('expected three messages')
  }
  const givenUp = new AbortController()
  const { signal } = givenUp
  const started: string[] = []
  const running = Promise.withResolvers<undefined>()
  const endless = small.inbox.completeInTransaction(
    first,
    () => {
      started.push('first')
      running.resolve(undefined)
      return new Promise(() => undefined)
    },
    { signal },
  )
  await running.promise
  const waiting = small.inbox.completeInTransaction(
    second,
    () => {
      started.push('second')
      return Promise.resolve()
    },
    { signal },
  )
  const next = small.inbox.completeInTransaction(third, () => Promise.resolve())
  givenUp.abort(new Error('given up'))
  await expect(endless).rejects.toThrow('given up')
  await expect(waiting).rejects.toThrow('given up')
  expect(await next).toBe('applied')
  expect(started).toEqual(['first'])
  await small.close()
  await pool.end()
})

it('waits no longer for a handler slot than for a connection', async () => {
  const pool = new pg.Pool({ connectionString: databaseUrl(), max: 2 })
  const clock = manualClock()
  const small = postgresStorage({ pool, schema, listen: false, connectTimeoutMs: 2000, clock })
  await inbox.append([message(), message()])
  const { envelopes } = await inbox.lease(request)
  const [first, second] = envelopes.map(({ lease }) => lease)
  if (first === undefined || second === undefined) throw new Error('expected two messages')
  const goOn = Promise.withResolvers<undefined>()
  const started = Promise.withResolvers<undefined>()
  const running = small.inbox.completeInTransaction(first, async () => {
    started.resolve(undefined)
    await goOn.promise
  })
  await started.promise
  const complete = () => small.inbox.completeInTransaction(second, () => Promise.resolve())
  await Promise.all([
    expect(complete()).rejects.toMatchObject({ code: 'STORE_UNAVAILABLE' }),
    clock.advance(2000),
  ])
  goOn.resolve(undefined)
  expect(await running).toBe('applied')
  expect(await complete()).toBe('applied')
  await small.close()
  await pool.end()
})

it('counts pending rows without a second connection for a caller who holds the last one', async () => {
  const pool = new pg.Pool({ connectionString: databaseUrl(), max: 1 })
  await using limited = postgresStorage({
    pool,
    schema,
    listen: false,
    maxPendingRows: 1000,
    connectTimeoutMs: 300,
  })
  const client = await pool.connect()
  await client.query('begin')
  const [result] = await limited.outbox.append([message()], { transaction: client })
  await client.query('rollback')
  client.release()
  await pool.end()
  expect(result?.status).toBe('inserted')
})

it('finds a message that is due at a time although its writer was held up beyond that time', async () => {
  await using processor = postgresStorage({ connection: databaseUrl(), schema, listen: false })
  const operator = new pg.Client({ connectionString: databaseUrl() })
  await operator.connect()
  const { rows } = await operator.query<{ definition: string }>(
    `select pg_get_functiondef(p.oid) as definition from pg_proc p
    join pg_namespace n on n.oid = p.pronamespace where n.nspname = $1 and p.proname = 'inbox_append_one_full'
    order by p.pronargs desc`,
    [schema],
  )
  const hold = `if p_contract = 'held' then perform pg_advisory_xact_lock(4242); end if; insert into`
  await operator.query((rows[0]?.definition ?? '').replace('insert into', hold))
  await operator.query('select pg_advisory_lock(4242)')

  const round = async (): Promise<string[]> => {
    await inbox.append([message(), message({ visibility: { afterMs: 1 } })])
    const { envelopes } = await processor.inbox.lease({ ...request, limit: 100, leaseMs: 500 })
    await processor.inbox.settle(envelopes.map(({ lease }) => ({ kind: 'succeeded', lease })))
    return envelopes.map((envelope) => envelope.message.id)
  }
  const at = new Date(Date.now() + 100)
  const held = message({ contractName: 'held', visibility: { at } })
  const writing = inbox.append([held])
  // Several sweeps after the message would have been due: every scan for due messages has passed it.
  for (const passedMs = at.getTime() + 900; Date.now() < passedMs;) await round()
  await operator.query('select pg_advisory_unlock(4242)')
  await writing
  await eventually(
    async () => {
      expect(await round()).toContain(held.id)
    },
    { expectation: 'the message to be found', intervalMs: 5 },
  )
  await operator.end()
})

it('is unavailable while its limit of pending rows is reached, and refuses only a batch that never fits', async () => {
  await storage.outbox.purge({}, { all: true })
  await using limited = postgresStorage({
    connection: databaseUrl(),
    schema,
    listen: false,
    maxPendingRows: 2,
  })
  await limited.outbox.append([message(), message()])
  await expect(limited.outbox.append([message()])).rejects.toMatchObject({ code: 'STORE_UNAVAILABLE' })
  await expect(limited.outbox.append([message(), message(), message()])).rejects.toMatchObject({
    code: 'INBOX_STORAGE_REFUSED',
  })
  await storage.outbox.purge({}, { all: true })
  await eventually(() => limited.outbox.append([message()]), {
    expectation: 'the rows to be counted anew',
  })
})
