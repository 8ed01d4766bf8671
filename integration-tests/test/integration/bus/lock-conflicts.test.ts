import { once } from 'node:events'
import { expect, it } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineHandler, defineJob, silentLogger as logger } from '@litebus/core'
import { postgresStorage } from '@litebus/storage-postgres'
import pg from 'pg'
import { postgres } from '../../../support/services/index.ts'

const server = await postgres()
const job = defineJob<string, string>({ name: 'job', version: 1 })

it('detects a cancellation without writing to the rows of other running jobs', async () => {
  await using scope = new AsyncDisposableStack()
  const { url } = scope.use(await server.migratedDatabase())
  const client = scope.adopt(new pg.Client(url), (one) => one.end())
  await client.connect()
  const [bothRun, aborted, end] = [0, 1, 2].map(() => Promise.withResolvers<unknown>())
  let running = 0
  const handler = defineHandler({
    contract: job,
    async handle(text, { signal }) {
      if (++running === 2) bothRun?.resolve(true)
      if (text === 'cancelled') aborted?.resolve(await once(signal, 'abort'))
      else await end?.promise
      return text
    },
  })
  const bus = scope.use(
    createBus({ storage: postgresStorage({ connection: url }), handlers: [handler], logger }),
  )
  scope.defer(() => end?.resolve(true))
  await bus.start()
  await bus.send(job, 'other')
  const { id } = await bus.send(job, 'cancelled')
  await bothRun?.promise
  const version = async () =>
    (await client.query<object>('select xmin from litebus.inbox_queue order by seq limit 1')).rows
  const before = await version()
  await bus.jobOf(job, id).cancel()
  await aborted?.promise
  expect(await version()).toEqual(before)
})

it('lets only a part of the pool wait for the locks of timers that start', async () => {
  await using scope = new AsyncDisposableStack()
  const { url } = scope.use(await server.migratedDatabase())
  const pool = scope.adopt(new pg.Pool({ connectionString: url }), (one) => one.end())
  await pool.query(`create or replace function litebus.timer_start(p_ids uuid[], p_wait_ms integer default 250)
    returns text language sql as 'select json_build_array(p_wait_ms)::text'`)
  const { inbox } = scope.use(postgresStorage({ pool }))
  const timeouts = await Promise.all(
    Array.from({ length: 20 }, async () => Number(await inbox.startTimers([]))),
  )
  expect(new Set(timeouts)).toEqual(new Set([250, 20]))
  expect(timeouts.filter((ms) => ms === 250).length).toBeLessThanOrEqual(5)
})
