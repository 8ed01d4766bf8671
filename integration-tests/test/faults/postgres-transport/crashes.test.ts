import { expect, it } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { postgresStorage } from '@litebus/storage-postgres'
import { postgresTransport } from '@litebus/transport-postgres'
import { startWorker, type WorkerProcess } from '../../../support/processes/worker-process.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { until } from '../../../support/services/index.ts'
import { startTcpProxy } from '../../../support/services/tcp-proxy.ts'
import { openServices, placed } from '../../../support/transports/postgres-services.ts'

const events = process.env['LITEBUS_LONG'] === '1' ? 10_000 : 4000
const keys = 50
const victims = ['billing', 'orders', 'shipping', 'billing']
const patience = { timeoutMs: 400_000 }

await describeWithServices(
  'the PostgreSQL transport behind PgBouncer',
  ['postgres', 'startPgbouncer'],
  ({ startPgbouncer }) => {
    it('takes events to two services once and in key order, through kills and cut connections', async () => {
      await using scope = await openServices()
      const { url, pool } = scope
      const pooler = scope.use(await startPgbouncer(url))
      const proxy = scope.use(await startTcpProxy({ port: Number(new URL(pooler.url).port) }))
      await pool.query('create table handled (id serial, service text, n integer)')
      const running = new Map<string, WorkerProcess>()
      const start = async (service: string): Promise<void> => {
        const env = { SERVICE: service, DATABASE_URL: url, POOLER_URL: proxy.through(pooler.url) }
        running.set(service, scope.use(await startWorker('postgres-service', env)))
      }
      await Promise.all(['orders', 'billing', 'billing', 'shipping'].map(start))
      // It only writes to the outbox.
      const transport = postgresTransport({ pool })
      const sender = scope.use(
        createBus({ service: 'orders', storage: postgresStorage({ pool }), transport, publishes: [placed] }),
      )
      await sender.prepare()
      const count = async (rows: string): Promise<number> =>
        Number((await pool.query<{ count: string }>(`select count(*) from ${rows}`)).rows[0]?.count)

      const all = Array.from({ length: events }, (_, n) => n)
      const share = events / victims.length
      for (const [round, victim] of victims.entries()) {
        const from = round * share
        const inbox = `litebus_${victim === 'orders' ? 'billing' : victim}.inbox_message`
        await sender.transaction(async (transaction) => {
          for (const n of all.slice(from, from + share))
            await sender.publish(placed, n, { transaction, orderingKey: String(n % keys) })
        })
        await until(async () => (await count(inbox)) > from, patience)
        await running.get(victim)?.kill()
        proxy.cut()
        await start(victim)
        await until(async () => (await count(inbox)) > from + share / 2, patience)
        proxy.cut()
      }

      const slowly = { ...patience, intervalMs: 500 }
      for (const table of [
        'litebus_orders.outbox',
        '"litebus-transport".transport_outbox',
        'litebus_billing.inbox',
        'litebus_shipping.inbox',
      ])
        await until(async () => (await count(`${table}_queue`)) === 0, {
          ...slowly,
          expectation: `an empty ${table}`,
        })
      const byKey = (numbers: readonly number[]): number[] =>
        numbers.toSorted((a, b) => (a % keys) - (b % keys))
      for (const service of ['billing', 'shipping']) {
        const { rows } = await pool.query<{ n: number }>(
          'select n from handled where service = $1 order by id',
          [service],
        )
        expect(byKey(rows.map(({ n }) => n))).toEqual(byKey(all))
      }
    }, 900_000)
  },
)
