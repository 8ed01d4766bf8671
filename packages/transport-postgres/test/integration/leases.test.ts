import { randomUUID } from 'node:crypto'
import { afterAll, beforeAll, expect, it } from '@jest/globals'
import { silentLogger, wireHeaders } from '@litebus/core'
import type { Delivery, OutboundMessage, SubscribeOptions } from '@litebus/core/adapter'
import pg from 'pg'
import { postgres, until } from '../../../../integration-tests/support/services/index.ts'
import {
  databaseClock,
  type DatabaseClock,
} from '../../../../integration-tests/support/services/postgres/database-clock.ts'
import { startTcpProxy } from '../../../../integration-tests/support/services/tcp-proxy.ts'
import { postgresTransport, type PostgresTransportOptions } from '../../src/index.ts'
import { groupOf } from '../../src/rows.ts'

const resources = new AsyncDisposableStack()
let url: string
let pool: pg.Pool
let clock: DatabaseClock

beforeAll(async () => {
  url = resources.use(await (await postgres()).createDatabase()).url
  clock = resources.use(await databaseClock(url))
  pool = new pg.Pool({ connectionString: url, options: '-c search_path="litebus-transport"' })
  resources.defer(() => pool.end())
})
afterAll(() => resources.disposeAsync())

function startProxy() {
  const { hostname: host, port } = new URL(url)
  return startTcpProxy({ host, port: Number(port || 5432) })
}

async function openQueue(name: string = randomUUID()) {
  const scope = new AsyncDisposableStack()
  const admin = scope.use(postgresTransport({ pool }))
  await admin.queues.create(name)
  return Object.assign(scope, {
    name,
    admin,
    publish: (ids: string, more: Partial<OutboundMessage> = {}) =>
      admin.publisher.publish(
        ids.split(' ').map((messageId) => ({
          destination: name,
          messageId,
          orderingKey: 'k',
          body: Buffer.from('1'),
          headers: {},
          ...more,
        })),
      ),
    async read(options: PostgresTransportOptions = {}, request: Partial<SubscribeOptions> = {}) {
      const transport = scope.use(
        postgresTransport({ connection: url, pollMs: 100, logger: silentLogger, ...options }),
      )
      const deliveries: Delivery[] = []
      const subscription = await transport.consumer.subscribe(
        { source: name, maxInFlight: 10, ...request },
        (one) => deliveries.push(one),
      )
      const next = async (): Promise<Delivery> => {
        for (;;) {
          await until(() => deliveries.length > 0)
          const delivery = deliveries.shift()
          if (delivery !== undefined) return delivery
        }
      }
      const acceptNext = async (count: number): Promise<string> => {
        const ids = []
        while (ids.length < count) {
          const delivery = await next()
          if ((await delivery.accept()) === 'settled') ids.push(delivery.message.messageId)
        }
        return ids.join(' ')
      }
      return { subscription, next, acceptNext }
    },
  })
}

it('takes the rest of a run back with a message that is returned in its middle', async () => {
  await using queue = await openQueue()
  await queue.publish('1 2 3 4')
  const { next, acceptNext } = await queue.read()
  const [first, second, third, fourth] = [await next(), await next(), await next(), await next()]
  const results = [first.accept(), second.returnToQueue(), third.accept(), fourth.returnToQueue()]
  expect(await Promise.all(results)).toEqual(['settled', 'settled', 'revoked', 'settled'])
  expect(third.isLost?.()).toBe(true)
  expect(await acceptNext(3)).toBe('2 3 4')
})

it('gives a second reader the same key of another tenant, however long the key is', async () => {
  await using queue = await openQueue()
  const orderingKey = 'k\0'.repeat(2000)
  await queue.publish('a1 a2', { orderingKey, headers: { [wireHeaders.tenantId]: 'a' } })
  await (await queue.read({}, { maxInFlight: 1 })).next()
  await queue.publish('b1', { orderingKey, headers: { [wireHeaders.tenantId]: 'b' } })
  expect((await (await queue.read()).next()).message).toMatchObject({ messageId: 'b1', orderingKey })
})

it('renews a lease, and revokes its delivery when the store has ended it', async () => {
  await using queue = await openQueue()
  await queue.publish('1')
  const { next, acceptNext } = await queue.read({ leaseMs: 40_000, clock }, { maxInFlight: 1 })
  const delivery = await next()
  const change = (sql: string) => pool.query(`${sql} group_name = $1`, [groupOf(queue.name)])
  await change("update transport_outbox_queue set lease_expires_at = '3000-01-01' where")
  await clock.advance(10_000)
  await until(
    async () =>
      (await change("select from transport_outbox_queue where lease_expires_at < '3000-01-01' and"))
        .rowCount === 1,
  )
  expect(delivery.isLost?.()).toBe(false)

  // No number of lost leases makes a dead letter.
  await change(
    "update transport_outbox_queue set owner = 'other', attempts = 5000, lease_expires_at = now() where",
  )
  await clock.advance(10_000)
  expect(await acceptNext(1)).toBe('1')
  expect(await delivery.accept()).toBe('revoked')
})

it.each([
  ['its session', { leaseMs: 600_000, ownerTimeoutMs: 2000 }],
  ['its leases', { leaseMs: 600_000, listen: false }],
] as const)(
  'revokes the deliveries of a reader that cannot renew %s, and another takes over',
  async (_, options) => {
    await using queue = await openQueue()
    const proxy = queue.use(await startProxy())
    let revocations = 0
    await queue.publish('1 2')
    const first = await queue.read(
      { ...options, connection: proxy.through(url), clock },
      { onRevoked: () => (revocations += 1) },
    )
    const delivery = await first.next()
    const registered =
      'select from transport_owner join transport_outbox_queue using (owner) where group_name = $1'
    await until(
      async () => 'listen' in options || (await pool.query(registered, [groupOf(queue.name)])).rowCount !== 0,
    )
    proxy.refuse()
    proxy.cut()
    // A process measures the timeout of its session in real time, so a stall can have revoked earlier deliveries.
    if ('listen' in options) await clock.advance(options.leaseMs)
    await until(() => revocations > 0 && delivery.isLost?.() === true)
    expect(await delivery.accept()).toBe('revoked')
    expect(await (await queue.read()).acceptNext(2)).toBe('1 2')
  },
)

it('reports an ack as settled if only its response was lost', async () => {
  await using queue = await openQueue()
  const proxy = queue.use(await startProxy())
  await queue.publish('1')
  const connection = { connectionString: proxy.through(url), idleTimeoutMillis: 0 }
  const delivery = await (await queue.read({ connection, listen: false }, { maxInFlight: 1 })).next()
  proxy.loseAnswers()
  const result = delivery.accept()
  await until(async () =>
    (await queue.admin.queues.list()).some(({ name, messages }) => name === queue.name && messages === 0),
  )
  proxy.cut()
  expect(await result).toBe('settled')
})

it('keeps the order of dead letters that a redrive has read in part', async () => {
  await using queue = await openQueue()
  await queue.publish('1 2 3 4')
  const { next } = await queue.read()
  for (let count = 0; count < 4; count += 1) await (await next()).discard({ reason: 'REFUSED' })
  const source = `${queue.name}.dead`
  const redrive = await queue.read({}, { source, maxInFlight: 2, holdsMany: true })
  await redrive.next()
  await redrive.subscription.stop({ budgetMs: 0 })
  expect(await (await queue.read({}, { source })).acceptNext(4)).toBe('1 2 3 4')
})

it.each(['purge', 'remove'] as const)(
  'fails a %s until the leases of a killed reader have expired',
  async (kind) => {
    await using queue = await openQueue()
    const proxy = queue.use(await startProxy())
    await queue.publish('1 2')
    const options = { connection: proxy.through(url), listen: false, leaseMs: 600_000 } as const
    const { next, subscription } = await queue.read(options, { maxInFlight: 1 })
    await next()
    proxy.refuse()
    proxy.cut()
    await subscription.stop({ budgetMs: 0 })
    await pool.query('delete from transport_instance')
    await expect(queue.admin.queues[kind](queue.name)).rejects.toThrow('a reader still holds')
    await pool.query('update transport_outbox_queue set lease_expires_at = now() where group_name = $1', [
      groupOf(queue.name),
    ])
    expect(await queue.admin.queues[kind](queue.name)).toBe(1)
  },
)

it('deletes acked rows, and only those', async () => {
  await using queue = await openQueue()
  await queue.publish('1 2')
  await (await queue.read()).acceptNext(1)
  // As if a minute had passed since the last run.
  await pool.query('delete from transport_chore')
  await queue.read()
  const stored = () =>
    pool.query('select from transport_outbox_message where contract_name = $1', [queue.name])
  await until(async () => (await stored()).rowCount === 1, { timeoutMs: 150_000 })
  expect(await queue.admin.queues.list()).toContainEqual(
    expect.objectContaining({ name: queue.name, messages: 1 }),
  )
}, 180_000)

it('stores a message in the format that other releases read', async () => {
  await using queue = await openQueue('billing.commands')
  await queue.publish('1')
  const { rows } = await pool.query(
    'select ordering_key, metadata::json from transport_outbox_message where contract_name = $1',
    [queue.name],
  )
  expect(rows).toEqual([
    {
      ordering_key: 'CNzV-awDOW59WjK4F0hnpt',
      metadata: {
        group: 'a6ffb618ac2da4ce154f',
        topic: '{"messageId":"1","orderingKey":"k"}',
        headers: {},
        contentType: 'application/json',
      },
    },
  ])
})

it('does not take a message that violates a constraint for a refusal by its queue', async () => {
  await using queue = await openQueue()
  await pool.query(`alter table transport_outbox_message add check (body <> 'forbidden')`)
  expect(await queue.publish('a', { body: Buffer.from('forbidden') })).toMatchObject([
    { status: 'ambiguous' },
  ])
})
