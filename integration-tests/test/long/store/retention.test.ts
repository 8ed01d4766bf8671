import { setTimeout as delay } from 'node:timers/promises'
import { expect, it } from '@jest/globals'
import { defineContract, defineHandler, silentLogger } from '@litebus/core'
import { createInbox, createInboxProcessor, type InboxProcessorOptions } from '@litebus/inbox'
import { postgresStorage, type PostgresTransaction } from '@litebus/storage-postgres'
import pg from 'pg'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'

const tick = defineContract<{ readonly n: number }>({ name: 'tick', version: 1 })
const long = defineContract<{ readonly n: number }>({ name: 'long', version: 1 })
const contracts = [tick, long]
const perSecond = 1000
const withoutMs = 60_000
const withMs = 600_000
const keptMs = 30_000
const lookMs = 15_000

interface Look {
  readonly rows: number
  readonly bytes: number
}

await describeWithServices('retention beside processors', ['startPostgresNode'], ({ startPostgresNode }) => {
  it(
    'levels off the size of a store at 1000 messages a second, and costs less than a tenth of the throughput',
    async () => {
      await using scope = new AsyncDisposableStack()
      // Vacuum reclaims the space of deleted rows; servers tuned for tests may have it turned off.
      const { url } = scope.use(await startPostgresNode({ settings: { autovacuum: 'on' } }))
      const pool = new pg.Pool({ connectionString: url, max: 20 })
      scope.defer(() => pool.end())
      const storage = scope.use(postgresStorage({ pool, logger: silentLogger }))
      await storage.schema.migrate()
      const inbox = createInbox({ store: storage.inbox, contracts })
      let handled = 0
      const { promise: isOver, resolve: end } = Promise.withResolvers<undefined>()
      const handlers = [
        defineHandler({ contract: tick, handle: () => void (handled += 1) }),
        defineHandler({ contract: long, handle: () => isOver }),
      ]
      const look = async (): Promise<Look> => {
        const { rows } = await pool.query<{ rows: string; bytes: string }>(
          `select (select count(*) from litebus.inbox_message) as rows, sum(pg_total_relation_size(oid)) as bytes
          from pg_class where relnamespace = 'litebus'::regnamespace and relkind = 'r'`,
        )
        return { rows: Number(rows[0]?.rows), bytes: Number(rows[0]?.bytes) }
      }

      /** Accepts and handles messages for a while; returns the rate per second and samples of the store's size. */
      const load = async (
        forMs: number,
        retention: NonNullable<InboxProcessorOptions<PostgresTransaction>['retention']>,
        atLast: () => Promise<void> = () => Promise.resolve(),
      ): Promise<{ readonly throughput: number; readonly looks: readonly Look[] }> => {
        const worker = createInboxProcessor({
          store: storage.inbox,
          handlers,
          retention,
          logger: silentLogger,
        })
        worker.start()
        const [before, startedAt, looks] = [handled, performance.now(), [] as Look[]]
        const passed = (): number => performance.now() - startedAt
        for (let second = 1; passed() < forMs; second += 1) {
          const batch = Array.from({ length: perSecond }, (_, n) => ({ contract: tick, message: { n } }))
          await inbox.acceptBatch(batch)
          if ((second * 1000) % lookMs === 0) looks.push(await look())
          await delay(Math.max(0, second * 1000 - passed()))
        }
        const throughput = (handled - before) / (passed() / 1000)
        await atLast()
        await worker.stop({ graceMs: 60_000 })
        return { throughput, looks }
      }

      const without = await load(withoutMs, false)
      const invisible = await inbox.accept(tick, { n: -1 }, { visibility: { afterMs: 2 * withMs } })
      const leased = await inbox.accept(long, { n: -1 })
      const states = async (): Promise<readonly unknown[]> =>
        Promise.all(
          [invisible, leased].map(async ({ id }) => {
            const { state, payload } = (await storage.inbox.get(id)) ?? {}
            return { state, payload }
          }),
        )
      let atLast: unknown
      const beside = await load(withMs, { retentionMs: keptMs, dedupRetentionMs: keptMs }, async () => {
        atLast = await states()
        end(undefined)
      })
      expect(atLast).toEqual([
        { state: 'awaiting', payload: 'stored' },
        { state: 'leased', payload: 'stored' },
      ])
      expect(beside.throughput / without.throughput).toBeGreaterThan(0.9)
      // The samples of the second third span several retention rounds, as do those of the last third.
      const third = Math.floor(beside.looks.length / 3)
      for (const what of ['rows', 'bytes'] as const) {
        const sizes = beside.looks.map((each) => each[what])
        const before = Math.max(...sizes.slice(third, 2 * third))
        expect(Math.max(...sizes.slice(2 * third))).toBeLessThan(1.25 * before)
      }
    },
    2 * (withoutMs + withMs),
  )
})
