import { describe, expect, it } from '@jest/globals'
import { createBus, partitionedStorage, type BusStorage } from '@litebus/bus'
import { manualClock } from '@litebus/conformance'
import { defineContract, defineHandler, reject, silentLogger, type BusContext } from '@litebus/core'
import { memoryStorage } from '@litebus/storage-memory'
import { postgresStorage } from '@litebus/storage-postgres'
import pg from 'pg'
import { postgres } from '../../../support/services/index.ts'

const server = await postgres()
const [close, pay] = [
  defineContract<string>({ name: 'close', version: 1 }),
  defineContract<string>({ name: 'pay', version: 1 }),
]
const dayMs = 86_400_000
const calls: Record<string, (context: BusContext) => Promise<unknown>> = {
  send: ({ send }) => send(pay, 'supplier', { tenantId: 'us' }),
  timer: ({ schedule }) => schedule(pay, 'supplier', { tenantId: 'us', key: 'k', afterMs: 0 }),
}

async function openPartitions(kind: string, scope: AsyncDisposableStack) {
  if (kind === 'memory') {
    const clock = manualClock()
    const stores = { eu: memoryStorage({ clock }), us: memoryStorage({ clock }) }
    return { clock, open: () => stores, pass: (days: number) => clock.advance(days * dayMs) }
  }
  const { url } = scope.use(await server.createDatabase())
  const pool = scope.adopt(new pg.Pool({ connectionString: url }), (open) => open.end())
  const store = (schema: string) => postgresStorage({ connection: url, schema, logger: silentLogger })
  return {
    open: () => ({ eu: store('eu'), us: store('us') }),
    pass: async (days: number) => {
      const back = (column: string) => `set ${column} = ${column} - interval '${String(days)} days'`
      for (const schema of ['eu', 'us'])
        await pool.query(`update ${schema}.inbox_done ${back('ended_at')};
          update ${schema}.timer_call ${back('called_at')}`)
    },
  }
}

describe.each(['memory', 'PostgreSQL'])('in %s', (kind) => {
  it.each(Object.keys(calls))('a late redrive does not repeat a %s into another partition', async (name) => {
    await using scope = new AsyncDisposableStack()
    const { open, pass, ...shared } = await openPartitions(kind, scope)
    const counts = { runs: 0, payments: 0 }
    const handlers = [
      defineHandler({ contract: pay, handle: () => void (counts.payments += 1) }),
      defineHandler({
        contract: close,
        async handle(_, context) {
          await calls[name]?.(context)
          return ++counts.runs === 1 ? reject({ code: 'ARCHIVE_REFUSES' }) : undefined
        },
      }),
    ]
    /** A bus that runs once also runs retention. */
    async function runBus(
      work: (partitions: Record<'eu' | 'us', BusStorage<unknown>>, send: () => Promise<unknown>) => unknown,
    ) {
      const partitions = open()
      const storage = partitionedStorage<unknown>({
        partitions,
        home: 'eu',
        partitionOf: (tenantId) => tenantId,
      })
      await using bus = createBus({ storage, handlers, logger: silentLogger, ...shared })
      await bus.start()
      await bus.drain()
      await work(partitions, () => bus.send(close, '', { tenantId: 'eu' }))
      await bus.drain()
    }
    await runBus((_, send) => send())
    await pass(31)
    await runBus(({ eu }) => eu.inbox.requeue({}))
    expect(counts).toEqual({ runs: 2, payments: 1 })

    await pass(31)
    await runBus(async ({ us }) => {
      expect((await us.inbox.query({})).records).toEqual([])
    })
  })
})
