import { expect, it } from '@jest/globals'
import { silentLogger as logger } from '@litebus/core'
import pg from 'pg'
import { describeWithServices } from '../../../../integration-tests/support/services/describe-with-services.ts'
import { until } from '../../../../integration-tests/support/services/index.ts'
import { statement } from '../../src/sql/statement.ts'
import { postgresStorage } from '../../src/index.ts'
import { checkSessions } from '../../src/operations/harmful-sessions.ts'

const request = { limit: 1, leaseMs: 600_000, maxAttempts: 5 }

await describeWithServices('open transactions', ['postgres'], ({ postgres }) => {
  it('a takeover ends only those whose leases are lost', async () => {
    await using database = await postgres.migratedDatabase('litebus')
    await using scope = new AsyncDisposableStack()
    const pool = scope.adopt(new pg.Pool({ connectionString: database.url }), (one) => one.end())
    const connection = { connectionString: database.url, application_name: `Bob's \\ ${'é'.repeat(70)}` }
    const first = scope.use(postgresStorage({ connection, logger }))
    const second = scope.use(postgresStorage({ connection, logger }))
    const release = Promise.withResolvers<undefined>()
    scope.defer(release.resolve.bind(undefined, undefined))
    const results: Promise<unknown>[] = [first.transaction(() => release.promise.then(() => 'committed'))]
    for (const owner of ['slow', 'of another queue', 'frozen']) {
      const store = owner === 'of another queue' ? first.outbox : first.inbox
      await store.append([
        { id: crypto.randomUUID(), contractName: 'c', contractVersion: 1, body: Buffer.from('1') },
      ])
      for (const { lease } of (await store.lease({ ...request, owner })).envelopes)
        results.push(store.completeInTransaction(lease, () => release.promise).catch(() => 'ended'))
    }
    const countOpen = async () =>
      (
        await pool.query(
          `select from pg_stat_activity where datname = current_database() and xact_start < now() - interval '1 second'`,
        )
      ).rowCount
    await until(async () => (await countOpen()) === 4)
    await pool.query(`update litebus.inbox_queue set lease_expires_at = now() where owner = 'frozen'`)
    await second.inbox.lease({ ...request, owner: 'healthy' })
    await until(async () => (await countOpen()) === 3)
    release.resolve(undefined)
    expect(await Promise.all(results)).toEqual(['committed', 'applied', 'applied', 'ended'])
  })

  it('doctor names the session that blocks others and holds back vacuum', async () => {
    await using database = await postgres.createDatabase()
    await using scope = new AsyncDisposableStack()
    const connect = async (name: string) => {
      const client = scope.adopt(
        new pg.Client({ connectionString: database.url, application_name: name }),
        (one) => one.end(),
      )
      await client.connect()
      return client
    }
    const [doctor, importer, ...waiters] = await Promise.all([
      connect('doctor'),
      connect('importer'),
      connect('a'),
      connect('b'),
    ])
    const problems = async (ms: number) => {
      const limits = { waitMs: ms, openMs: ms, laterTransactions: 1e9 }
      const findings = await checkSessions(
        async (...given) => (await statement(doctor, ...given)).rows,
        limits,
      )
      return findings.map(({ problem }) => problem).join('\n')
    }
    await importer.query('create table stock as select 1 as n')
    await importer.query('begin; update stock set n = 4711 /* secret */')
    const waiting = Promise.all(waiters.map((client) => client.query('update stock set n = 2')))
    await until(async () => (await problems(0)).includes('its locks: 2'))
    const [found, whileYoung] = [await problems(0), await problems(600_000)]
    await importer.query('rollback')
    await waiting
    expect(found.match(/blocks others.*/gu)).toEqual([
      expect.stringMatching(/process \d+, application importer/u),
    ])
    expect(found).toMatch(/holds back vacuum.*application importer/u)
    expect(found).not.toContain('secret')
    expect([whileYoung, await problems(0)]).toEqual(['', ''])
  })
})
