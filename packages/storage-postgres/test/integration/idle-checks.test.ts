import { expect, it, jest } from '@jest/globals'
import pg from 'pg'
import { manualClock } from '@litebus/conformance'
import { silentLogger } from '@litebus/core'
import { postgresStorage } from '../../src/index.ts'
import { namesOf } from '../../src/sql/names.ts'
import { OwnerSession } from '../../src/signal/owner-session.ts'
import { sharedClient } from '../../src/signal/shared-client.ts'
import { databaseUrl, migratedDatabase, migratedSchema as schema } from '../postgres-fixture.ts'

it.each([
  [
    'a breaking migration',
    `update ${schema}.migration set version = version + 100, oldest = 100`,
    'update this package',
  ],
  ['a dropped schema', `drop schema ${schema} cascade`, 'found none: migrate first'],
  ['a sequence that is behind', `select setval('${schema}.inbox_sequence', 1, false)`, 'ahead of its table'],
  ['a read-only server', 'set default_transaction_read_only = on', 'read-only'],
  ['lost privileges', 'set role pg_read_all_data', 'a role that may write'],
])('a health check takes one statement, and still reports %s', async (_, change, fault) => {
  await using scope = new AsyncDisposableStack()
  const { url } = scope.use(await migratedDatabase())
  const pool = scope.adopt(new pg.Pool({ connectionString: url, max: 1, idleTimeoutMillis: 0 }), (one) =>
    one.end(),
  )
  const { inbox } = scope.use(postgresStorage({ pool, schema, listen: false, logger: silentLogger }))
  await inbox.append([
    { id: crypto.randomUUID(), contractName: 'job', contractVersion: 1, body: Buffer.from('{}') },
  ])
  await inbox.probe()
  using query = jest.spyOn(pg.Client.prototype, 'query')
  await inbox.probe()
  expect(query).toHaveBeenCalledTimes(1)
  await pool.query(change)
  await expect(inbox.probe()).rejects.toThrow(fault)
})

it('two storages on one listening connection share their signs of life', async () => {
  await using scope = new AsyncDisposableStack()
  const clock = manualClock()
  const answers: Promise<unknown>[] = []
  const pass = async (ms: number) => {
    await clock.advance(ms)
    await Promise.all(answers)
    await clock.advance(0)
  }
  const start = async (tablePrefix: string) => {
    const client = sharedClient(
      databaseUrl(),
      { tablePrefix, channel: 'work' },
      () => new pg.Client(databaseUrl()),
    )
    await scope
      .adopt(client, async (one) => {
        await one.leave?.()
      })
      .connect()
    const database = { run: () => Promise.resolve([]) }
    const session = new OwnerSession({
      database,
      names: namesOf(schema, ''),
      clock,
      logger: silentLogger,
      timeoutMs: 10_000,
    })
    session.leases(tablePrefix)
    await session.begin({
      query: (...statement) => (answers[answers.length] = client.query(...statement)),
      ended: new AbortController().signal,
      drop: () => undefined,
    })
    await pass(300)
    return session.guard()
  }
  const guards = [await start('storage_'), await start('transport_')]
  using query = jest.spyOn(pg.Client.prototype, 'query')
  for (let second = 0; second < 20; second += 1) await pass(1000)
  expect(query).toHaveBeenCalledTimes(20)
  expect(guards.map((guard) => guard.isValid())).toEqual([true, true])
})
