import { afterEach, beforeEach, expect, it } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineContract, defineHandler, silentLogger as logger } from '@litebus/core'
import type { LeaseBatch } from '@litebus/core/adapter'
import { postgresStorage } from '@litebus/storage-postgres'
import { memoryBroker, memoryTransport } from '@litebus/transport-memory'
import pg from 'pg'
import { until } from '../../../support/services/eventually.ts'
import { postgres } from '../../../support/services/index.ts'

const server = await postgres()
const placed = defineContract<number>({ name: 'placed', version: 1, stream: 'orders' })
let scope: AsyncDisposableStack
let url: string
let client: pg.Client

beforeEach(async () => {
  scope = new AsyncDisposableStack()
  url = scope.use(await server.migratedDatabase()).url
  client = scope.adopt(new pg.Client(url), (one) => one.end())
  await client.connect()
})
afterEach(() => scope.disposeAsync())

const isEmpty = async () =>
  (await client.query('select from litebus.outbox_queue union all select from litebus.inbox_queue'))
    .rowCount === 0

/** An instance that handles its own events. Its relay has no periodic poll, so a lost wake-up fails the test. */
async function startInstance() {
  const storage = postgresStorage({ connection: url, schema: 'litebus', logger })
  const claims: LeaseBatch[] = []
  const handled: number[] = []
  const lease: typeof storage.outbox.lease = async (request) => {
    const batch = await storage.outbox.lease(request)
    if (request.claim && batch.envelopes.length > 0) claims.push(batch)
    return batch
  }
  const watched = { ...storage, outbox: { ...storage.outbox, lease } }
  const bus = scope.use(
    createBus({
      service: 'shop',
      storage: { ...storage, forService: () => watched },
      transport: memoryTransport({ broker: memoryBroker() }),
      publishes: [placed],
      handlers: [defineHandler({ contract: placed, handle: (n) => void handled.push(n) })],
      relay: { pollMs: 600_000 },
      logger,
    }),
  )
  await bus.start()
  /** A relay claims only after it has been idle. Returns the batch of the claimed event. */
  const untilClaimed = async (
    publish: () => Promise<unknown> = () => bus.publish(placed, 0, { orderingKey: 'key' }),
  ) => {
    claims.length = 0
    await until(
      async () => {
        await until(isEmpty)
        await publish()
        await until(async () => claims.length > 0 || (await isEmpty()), { intervalMs: 1 })
        return claims.length > 0
      },
      { intervalMs: 100 },
    )
    return claims[0]
  }
  return { bus, handled, untilClaimed }
}

it('waits for the flush of every commit, also for the claims and successes of the outbox', async () => {
  await client.query(`create table commits (change text, waits text);
    create function record() returns trigger language plpgsql as $$ begin
      insert into public.commits values (tg_table_name || ' ' || lower(tg_op), current_setting('synchronous_commit'));
      return null;
    end $$`)
  for (const table of ['outbox_queue', 'inbox_queue'])
    await client.query(`create constraint trigger record after insert or update or delete on litebus.${table}
      initially deferred for each row execute function record()`)
  await client.query(
    `alter database "${new URL(url).pathname.slice(1)}" set synchronous_commit = on; set synchronous_commit = on`,
  )
  const { bus, handled, untilClaimed } = await startInstance()
  await untilClaimed()
  await untilClaimed(() => bus.transaction(() => bus.publish(placed, 0)))
  await untilClaimed(async () => {
    await client.query('begin')
    await bus.publish(placed, 1, { transaction: client })
    await client.query('commit')
  })
  await until(async () => handled.includes(1) && (await isEmpty()))
  const { rows } = await client.query<{ change: string; waits: string }>(
    "select change, string_agg(distinct waits, ' ' order by waits) as waits from commits group by 1",
  )
  expect(Object.fromEntries(rows.map(({ change, waits }) => [change, waits]))).toEqual({
    'outbox_queue insert': 'on',
    'outbox_queue update': 'on',
    'outbox_queue delete': 'on',
    'inbox_queue insert': 'on',
    'inbox_queue update': 'on',
    'inbox_queue delete': 'on',
  })
})

it('stores the success of a claimed event without further traffic', async () => {
  const batch = await (await startInstance()).untilClaimed()
  await until(isEmpty)
  expect(batch?.settleBy?.aborted).toBe(true)
})

it('ends the wait of a success as soon as the next event of its key is committed', async () => {
  const { bus, handled, untilClaimed } = await startInstance()
  const batch = await untilClaimed()
  await bus.publish(placed, 1, { orderingKey: 'key' })
  expect(batch?.settleBy?.aborted).toBe(true)
  await until(() => handled.includes(1))
})
