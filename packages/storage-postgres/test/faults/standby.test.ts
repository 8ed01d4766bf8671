import { expect, it } from '@jest/globals'
import pg from 'pg'
import { silentLogger } from '@litebus/core'
import { describeWithServices } from '../../../../integration-tests/support/services/describe-with-services.ts'
import { postgresStorage } from '../../src/index.ts'

await describeWithServices('a writer that has become a standby', ['startPostgresNode'], (services) => {
  it('is an outage for every processor call, and keeps no connection of the pool', async () => {
    await using scope = new AsyncDisposableStack()
    const node = scope.use(await services.startPostgresNode())
    const pool = scope.adopt(new pg.Pool({ connectionString: node.url }), (one) => one.end())
    const storage = scope.use(postgresStorage({ pool, listen: false, logger: silentLogger }))
    await storage.schema.migrate()
    await storage.inbox.probe()
    await pool.query(`do $$ begin
      execute format('copy (select) to %L', current_setting('data_directory') || '/standby.signal'); end $$`)
    await node.restart()

    const lease = { id: 'a', sequence: '1', owner: 'w', generation: '1' }
    const calls = [
      () => storage.inbox.lease({ owner: 'w', limit: 1, leaseMs: 60_000, maxAttempts: 3 }),
      () => storage.inbox.renew([lease], 60_000),
      () => storage.inbox.settle([{ kind: 'succeeded', lease }]),
      () => storage.inbox.release([lease]),
    ]
    for (const call of calls) {
      await expect(call()).rejects.toMatchObject({ code: 'STORE_UNAVAILABLE' })
      expect(pool.totalCount).toBe(0)
    }
  })
})
