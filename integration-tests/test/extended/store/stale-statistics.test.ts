/*
 * If ANALYZE meets a table that has pages but no live row, the planner expects one row however the table grows. A plan that
 * reads a whole index then looks cheap, although an open transaction keeps every dead row in that index.
 */
import { expect, it } from '@jest/globals'
import { createBus, defineWorkflow, scheduleRecurring, sendSignal } from '@litebus/bus'
import { defineContract, defineHandler, defineJob, silentLogger as logger } from '@litebus/core'
import { postgresStorage } from '@litebus/storage-postgres'
import { memoryBroker, memoryTransport } from '@litebus/transport-memory'
import pg from 'pg'
import { postgres } from '../../../support/services/index.ts'

const task = defineJob<string>({ name: 'task', version: 1 })
const order = defineJob<string>({ name: 'order', version: 1 })
const approval = defineContract<string>({ name: 'approval', version: 1 })
const placed = defineContract<string>({ name: 'placed', version: 1, stream: 'orders' })
const day = 86_400_000
const handlers = [
  defineHandler({ contract: task, handle: () => undefined }),
  defineWorkflow({
    contract: order,
    onCancel: 'throw',
    onWait: 'holdKey',
    async handle(key, { step, receive, run }) {
      await step('reserve', () => undefined)
      await receive('approval', approval, { timeoutMs: 1000 * day })
      await run('ship', task, key)
    },
  }),
]

/** The pages that each everyday call reads, after many jobs have run beside an open transaction. */
async function pagesOfCalls(isAnalyzed: boolean): Promise<Map<string, number>> {
  await using scope = new AsyncDisposableStack()
  const { url } = scope.use(await (await postgres()).migratedDatabase())
  const pool = scope.adopt(new pg.Pool({ connectionString: url, max: 3, idleTimeoutMillis: 0 }), (one) =>
    one.end(),
  )
  const report = scope.adopt(new pg.Client(url), (one) => one.end())
  await report.connect()
  const storage = postgresStorage({ pool, schema: 'litebus', listen: false, logger })
  const transport = memoryTransport({ broker: memoryBroker() })
  // It is not started, so it sends statements only during a call.
  const bus = scope.use(
    createBus({ service: 'shop', storage, transport, handlers, publishes: [placed], logger }),
  )
  const drain = () => bus.runOnce({ timeoutMs: 120_000 })
  let last = 0
  const nextKey = () => `key-${String((last += 1))}`

  async function fill(rounds: number) {
    for (let round = 0; round < rounds; round++) {
      await bus.transaction(async () => {
        for (let n = 0; n < 100; n++) await bus.send(task, '', { uniqueKey: nextKey() })
        for (let n = 0; n < 100; n++) await bus.send(task, '', { orderingKey: nextKey() })
        for (let n = 0; n < 100; n++) await bus.publish(placed, '')
      })
      await drain()
    }
  }
  async function pagesSoFar(): Promise<number> {
    const clients = await Promise.all(Array.from({ length: pool.totalCount }, () => pool.connect()))
    for (const client of clients)
      await client.query('select pg_stat_force_next_flush()').finally(() => {
        client.release()
      })
    const { rows } = await pool.query<{ sum: string }>(`select sum(heap_blks_hit + heap_blks_read
      + coalesce(idx_blks_hit + idx_blks_read, 0)) from pg_statio_user_tables`)
    return Number(rows[0]?.sum)
  }

  const { rows: tables } = await pool.query<{ name: string }>(
    "select 'litebus.' || tablename as name from pg_tables where schemaname = 'litebus'",
  )
  for (const { name } of tables) await pool.query(`alter table ${name} set (autovacuum_enabled = false)`)
  await fill(1)
  await pool.query('delete from litebus.timer; delete from litebus.timer_firing')
  for (const store of [storage.inbox, storage.outbox]) await store.purge({}, { all: true })
  if (isAnalyzed) await pool.query('analyze')
  await report.query('begin isolation level repeatable read; select 1')
  await fill(12)

  const pages = new Map<string, number>()
  async function measure<T>(name: string, call: () => Promise<T>): Promise<T> {
    const before = await pagesSoFar()
    const result = await call()
    // The first call can pay for a plan or for a scan that later calls skip.
    pages.set(name, Math.min(pages.get(name) ?? Infinity, (await pagesSoFar()) - before))
    return result
  }
  for (let round = 0; round < 3; round++) {
    const key = nextKey()
    const once = { idempotency: { key }, orderingKey: key }
    const { id } = await measure('send', () => bus.send(task, '', once))
    await measure('duplicate', () => bus.send(task, '', once))
    await measure('status of a waiting job', () => bus.jobOf(task, id).status())
    await measure('run of a job', drain)
    await measure('status of an ended job', () => bus.jobOf(task, id).status())
    await measure('status by key', () => bus.jobOf(task, { idempotencyKey: key }).status())
    await measure('publish', () => bus.publish(placed, ''))
    await measure('relay', drain)
    await measure('unique send', () => bus.send(task, '', { uniqueKey: key }))
    await measure('run of a unique job', drain)
    await measure('timer', () => bus.schedule(task, '', { key: `${key} later`, afterMs: day }))
    await measure('cancel of a timer', () => bus.cancel(task, { key: `${key} later` }))
    await measure('debounced job', () =>
      bus.schedule(task, '', { key: `${key} now`, afterMs: 0, maxWaitMs: 1 }),
    )
    await measure('run of a debounced job', drain)
    await measure('recurring timer', () =>
      scheduleRecurring(bus, task, '', { key: `${key} daily`, missed: 'once', everyMs: day }),
    )
    await pool.query('update litebus.timer set due_at = now() where key = $1', [`${key} daily`])
    await measure('tick of a recurring timer', drain)
    const delayed = await measure('delayed send', () => bus.send(task, '', { afterMs: day }))
    await measure('cancel of a job', () => bus.jobOf(task, delayed.id).cancel())
    const workflow = await bus.send(order, key)
    await measure('first run of a workflow', drain)
    await measure('signal', () => sendSignal(bus, approval, '', { job: order, id: workflow.id }))
    await measure('rest of a workflow, with a child', drain)
    expect(await bus.jobOf(order, workflow.id).status()).toMatchObject({ state: 'succeeded' })
  }
  return pages
}

it('no everyday call reads many more pages if the statistics say that the tables are empty', async () => {
  const usual = await pagesOfCalls(false)
  const stale = await pagesOfCalls(true)
  const calls = [...usual].map(([name, pages]) => ({ name, usual: pages, stale: Number(stale.get(name)) }))
  expect(calls.filter((call) => call.usual === 0 || call.stale > 2 * call.usual)).toEqual([])
}, 300_000)
