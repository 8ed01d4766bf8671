import { fork } from 'node:child_process'
import { once } from 'node:events'
import { fileURLToPath } from 'node:url'
import { expect, it } from '@jest/globals'
import { silentLogger } from '@litebus/core'
import pg from 'pg'
import { invoicingBus, order } from '../../../fixtures/workers/invoicing.ts'
import { onSources } from '../../../support/processes/on-sources.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { until } from '../../../support/services/index.ts'
import { switchingLogins } from '../../../support/services/switching-logins.ts'

const program = fileURLToPath(new URL('../../../fixtures/workers/freezing-worker.ts', import.meta.url))
const orders = Array.from({ length: 28 }, (_, n) => n)
const patience = { timeoutMs: 60_000 }

await describeWithServices(
  'a frozen instance',
  ['postgres', 'startPgbouncer'],
  ({ postgres, startPgbouncer }) => {
    it.each<{ kind: 'handler' | 'step'; isPooled: boolean; isBlocked: boolean; setsRole?: true }>([
      { kind: 'handler', isPooled: false, isBlocked: false },
      { kind: 'step', isPooled: false, isBlocked: false },
      { kind: 'handler', isPooled: false, isBlocked: false, setsRole: true },
      // All handlers of the healthy one already wait for locks when the leases expire.
      { kind: 'handler', isPooled: true, isBlocked: true },
    ])(
      'loses its transactions with its leases, and each order runs once: %j',
      async ({ kind, isPooled, isBlocked, setsRole }) => {
        await using database = await postgres.migratedDatabase('litebus')
        await using scope = new AsyncDisposableStack()
        const pool = scope.adopt(new pg.Pool({ connectionString: database.url }), (one) => one.end())
        const count = async (rows: string) => (await pool.query(`select from ${rows}`)).rowCount
        const sessions = 'pg_stat_activity where datname = current_database()'
        await pool.query(
          'create table invoice (n integer); create table account as select generate_series(0, 7) as id',
        )
        const direct = setsRole
          ? scope.use(await switchingLogins(pool, database.url, 1)).urls[0]
          : database.url
        const connection = isPooled ? scope.use(await startPgbouncer(database.url)).url : String(direct)
        const healthy = scope.use(invoicingBus({ connection, kind }))
        const frozen = scope.adopt(
          fork(program, [JSON.stringify({ connection, kind })], { execArgv: onSources }),
          (child) => void child.kill('SIGKILL'),
        )
        let open = 0
        frozen.on('message', () => (open += 1))
        await until(() => open === 8, patience)
        frozen.kill('SIGSTOP')
        const startHealthy = async () => {
          await healthy.start()
          await healthy.sendBatch(
            order,
            orders.slice(8).map((message) => ({ message })),
          )
        }
        if (isBlocked) {
          await startHealthy()
          await until(async () => (await count(`${sessions} and wait_event_type = 'Lock'`)) === 8, patience)
        }
        await pool.query(
          'update litebus.inbox_queue set lease_expires_at = now() where seq in (select seq from litebus.inbox_queue order by seq limit 8)',
        )
        if (!isBlocked) await startHealthy()
        await until(async () => (await count('litebus.inbox_done')) === orders.length, patience)

        frozen.kill('SIGCONT')
        frozen.send('continue')
        expect(await once(frozen, 'exit')).toEqual([0, null])
        expect((await pool.query('select n from invoice order by n')).rows).toEqual(
          orders.map((n) => ({ n })),
        )
      },
      180_000,
    )

    it('is reported by an instance whose login cannot see its transactions', async () => {
      await using database = await postgres.migratedDatabase('litebus')
      await using scope = new AsyncDisposableStack()
      const pool = scope.adopt(new pg.Pool({ connectionString: database.url }), (one) => one.end())
      await pool.query(
        'create table invoice (n integer); create table account as select generate_series(0, 7) as id',
      )
      const [connection = '', other = ''] = scope.use(await switchingLogins(pool, database.url, 2)).urls
      const warnings: string[] = []
      const logger = { ...silentLogger, warn: (text: string) => void warnings.push(text) }
      const healthy = scope.use(invoicingBus({ connection: other, kind: 'handler', logger }))
      const frozen = scope.adopt(
        fork(program, [JSON.stringify({ connection, kind: 'handler' })], { execArgv: onSources }),
        (child) => void child.kill('SIGKILL'),
      )
      let open = 0
      frozen.on('message', () => (open += 1))
      await until(() => open === 8, patience)
      frozen.kill('SIGSTOP')
      await pool.query('update litebus.inbox_queue set lease_expires_at = now()')
      await healthy.start()

      await until(() => warnings.some((text) => text.includes('cannot see or end them')), patience)
      expect(warnings.join()).not.toContain('was ended')
    }, 180_000)
  },
)
