import { AsyncLocalStorage } from 'node:async_hooks'
import { randomUUID } from 'node:crypto'
import { afterEach, beforeEach, expect, it } from '@jest/globals'
import { createBus, sendBatch, type BusOptions } from '@litebus/bus'
import {
  defineContract,
  defineTransactionalHandler,
  silentLogger as logger,
  systemClock,
} from '@litebus/core'
import { sqlRequests } from '@litebus/core/internal'
import type { LeaseRequest } from '@litebus/core/adapter'
import { createOperations } from '@litebus/operations'
import { postgresStorage, type PostgresTransaction } from '@litebus/storage-postgres'
import pg from 'pg'
import { by } from '../../../support/operations/in-memory.ts'
import { until } from '../../../support/services/eventually.ts'
import { postgres } from '../../../support/services/index.ts'
import { requestContext } from '../../../support/services/request-context.ts'

type Handle = Parameters<typeof defineTransactionalHandler<string, PostgresTransaction>>[0]['handle']

const server = await postgres()
const job = defineContract<string>({ name: 'job', version: 1 })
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

const isEmpty = async () => (await client.query('select from litebus.inbox_queue')).rowCount === 0

/** An instance that has made a claim. It has no periodic poll, so a lost wake-up fails the test. */
async function startInstance(
  handle?: Handle,
  worker: BusOptions<PostgresTransaction>['worker'] = {},
  beforePoll?: (request: LeaseRequest) => Promise<void>,
) {
  const storage = postgresStorage({ connection: url, logger })
  const [claimed, handled] = [new Set<unknown>(), [] as string[]]
  const lease: typeof storage.inbox.lease = async (request) => {
    if (beforePoll && !request.claim) await beforePoll(request)
    const batch = await storage.inbox.lease(request)
    if (request.claim)
      for (const { message } of batch.envelopes) claimed.add(JSON.parse(Buffer.from(message.body).toString()))
    return batch
  }
  const handler = defineTransactionalHandler<string, PostgresTransaction>({
    contract: job,
    async handle(text, context) {
      await handle?.(text, context)
      handled.push(text)
    },
  })
  const bus = scope.use(
    createBus({
      storage: { ...storage, inbox: { ...storage.inbox, lease } },
      handlers: [handler],
      worker: { pollMs: 600_000, ...worker },
      logger,
    }),
  )
  await bus.start()
  /** A processor claims only after it has been idle. Returns the text of the claimed message. */
  const sendUntilClaimed = async (
    send: (text: string) => Promise<unknown> = (text) => bus.send(job, text),
  ) => {
    let text = ''
    await until(
      async () => {
        await send((text = `"ü'\\ ${randomUUID()}`))
        await until(isEmpty)
        return claimed.has(text)
      },
      { intervalMs: 100 },
    )
    return text
  }
  await sendUntilClaimed()
  return { bus, claimed, handled, sendUntilClaimed }
}

/** Returns a function that reads the senders' notifications since its last call. */
async function listen(): Promise<() => Promise<string[]>> {
  const { rows } = await client.query<{ name: string }>(
    "select substring(prosrc from 'pg_notify\\(''(.*?)''') as name from pg_proc where proname = 'inbox_append'",
  )
  const heard: string[] = []
  client.on('notification', ({ payload = '' }) => payload.startsWith('inbox') && heard.push(payload))
  await client.query(`listen "${String(rows[0]?.name)}"`)
  return () => client.query('select').then(() => heard.splice(0))
}

it('claims what the bus commits, without a notification', async () => {
  const { bus, handled, sendUntilClaimed } = await startInstance(async (text, { send }) => {
    if (text.startsWith('send ')) await send(job, text.slice(5), { orderingKey: 'key' })
  })
  const heard = await listen()
  for (const send of [
    (text: string) => bus.send(job, text, { orderingKey: 'key' }),
    (text: string) => sendBatch(bus, job, [{ message: 'other' }, { message: text }]),
    (text: string) => bus.transaction(() => bus.send(job, text)),
    (text: string) => bus.send(job, `send ${text}`, { orderingKey: 'key' }),
  ]) {
    let text = ''
    await until(async () => {
      text = await sendUntilClaimed(send)
      return (await heard()).length === 0
    })
    expect(handled.filter((one) => one === text)).toHaveLength(1)
  }
})

it("claims the row that the application's commit names, and names only one row of a transaction", async () => {
  const { bus, sendUntilClaimed } = await startInstance()
  const commit = async (...texts: string[]) => {
    await client.query('begin')
    for (const text of texts) await bus.send(job, text, { transaction: client })
    await client.query('commit')
  }
  await sendUntilClaimed(commit)
  const heard = await listen()
  await commit('a', 'b', 'c', 'd')
  expect(await heard()).toEqual([expect.stringMatching(/^inbox:default:\d+$/u), 'inbox'])
  await until(isEmpty)
})

it("starts a run after the send has returned, and outside the sender's context", async () => {
  const context = new AsyncLocalStorage<string>()
  const returned = new Set<string>()
  const seen = new Map<string, unknown>()
  const { bus, sendUntilClaimed } = await startInstance(
    (text) => void seen.set(text, [returned.has(text), context.getStore()]),
  )
  const text = await sendUntilClaimed((one) =>
    context.run('sender', () => bus.transaction(() => bus.send(job, one))).then(() => returned.add(one)),
  )
  expect(seen.get(text)).toEqual([true, undefined])
})

it('hides the context that cls-hooked keeps for a sender from a claimed handler', async () => {
  using request = requestContext()
  const seen = new Set<unknown>()
  const { bus, sendUntilClaimed } = await startInstance(() => void seen.add(request.user()))
  await sendUntilClaimed((text) =>
    request.as('ann', async () => {
      await bus.transaction(() => bus.send(job, text))
      expect(request.user()).toBe('ann')
    }),
  )
  expect([...seen]).toEqual([undefined])
})

it('leaves no lease behind if it stops while it commits a claim', async () => {
  const { bus } = await startInstance()
  let stopped: Promise<unknown> | undefined
  await bus.transaction(async (transaction) => {
    await bus.send(job, 'last')
    await transaction.query(`create table slow_commit (n integer);
      create function slow_commit() returns trigger language plpgsql as 'begin perform pg_advisory_xact_lock(7); return null; end';
      create constraint trigger slow_commit after insert on slow_commit initially deferred for each row execute function slow_commit();
      insert into slow_commit values (1)`)
    await client.query('select pg_advisory_lock(7)')
    const isCommitting = async () =>
      (await client.query("select from pg_locks where locktype = 'advisory' and objid = 7 and not granted"))
        .rowCount === 1
    stopped = until(isCommitting).then(() =>
      Promise.all([bus.stopHandlers(), client.query('select pg_advisory_unlock(7)')]),
    )
  })
  await stopped
  const { rows } = await client.query('select from litebus.inbox_queue where lease_expires_at is not null')
  expect(rows).toEqual([])
})

it.each([
  ['another isolation level', 'set transaction isolation level serializable', 'select'],
  ['a role without privileges', 'select', 'set local role pg_monitor'],
  ['a transaction that has become read-only', 'select', 'set transaction read only'],
])('commits and delivers under %s', async (_, before, after) => {
  const { bus, claimed, handled } = await startInstance()
  await bus.transaction(async (transaction) => {
    await transaction.query(before)
    await bus.send(job, 'unusual')
    await transaction.query(after)
  })
  await until(() => handled.includes('unusual'))
  expect(claimed).not.toContain('unusual')
})

it('claims nothing of a contract between reading its pause and the next poll', async () => {
  const gate = Promise.withResolvers<undefined>()
  let knowsPause = false
  const { bus, handled } = await startInstance(undefined, {}, async ({ group, paused }) => {
    if (paused === undefined || group === sqlRequests.group) return
    knowsPause = true
    await gate.promise
  })
  scope.defer(gate.resolve.bind(undefined, undefined))
  const operations = createOperations({ storage: bus.storage })
  await operations.pause({ contract: job.name, ...by })
  await until(() => knowsPause)
  const { id } = await bus.send(job, 'held')
  gate.resolve(undefined)
  await bus.drain()
  expect(handled).not.toContain('held')
  expect(await bus.storage.inbox.get(id)).toMatchObject({ state: 'awaiting', attempts: 0 })
})

it('sends and delivers if the function is missing', async () => {
  const { bus, handled } = await startInstance()
  await client.query('drop function litebus.inbox_claim')
  expect(await bus.send(job, 'unclaimed')).toMatchObject({ outcome: 'sent' })
  await until(() => handled.includes('unclaimed'))
})

it('runs nothing of a commit that fails after its claim', async () => {
  const { bus, handled, sendUntilClaimed } = await startInstance()
  await client.query('create table seats (n integer unique initially deferred)')
  const booking = bus.transaction(async (transaction) => {
    await transaction.query('insert into seats values (1), (1)')
    await bus.send(job, 'undone')
  })
  await expect(booking).rejects.toMatchObject({ code: '23505' })
  await sendUntilClaimed()
  expect(handled).not.toContain('undone')
})

it('runs the row that has arrived behind a claimed one, and a delayed follow-up', async () => {
  const gate = Promise.withResolvers<undefined>()
  const { bus, handled } = await startInstance(async (text, { send }) => {
    if (text === 'first') await gate.promise
    if (text === 'parent') await send(job, 'delayed', { afterMs: 600 })
  })
  await bus.send(job, 'parent')
  await until(() => handled.includes('delayed'))
  for (const text of ['first', 'second']) await bus.send(job, text, { orderingKey: 'key' })
  await until(
    async () =>
      (await client.query('select from litebus.inbox_queue where is_anchor or lease_expires_at is not null'))
        .rowCount === 2,
  )
  gate.resolve(undefined)
  await until(isEmpty)
  expect(handled.slice(-2)).toEqual(['first', 'second'])
})

it('gives a key whose rows are claimed a scan position, and records its runs there', async () => {
  const { bus, sendUntilClaimed } = await startInstance()
  await client.query(
    "select setval('litebus.inbox_sequence', min(n) - 1) from generate_series(1000::bigint, 9000) n where hashint8(n) & 127 = 0",
  )
  await sendUntilClaimed((text) => bus.send(job, text, { orderingKey: 'key' }))
  const { rows } = await client.query(
    'select run_to = (select max(seq) from litebus.inbox_done) as is_latest from litebus.inbox_lane',
  )
  expect(rows).toEqual([{ is_latest: true }])
})

it('does not let a stream of claimed messages starve a retry', async () => {
  const { bus, claimed, handled } = await startInstance(
    (text, { attempt }) => {
      if (text === 'retried' && attempt === 1) throw new Error('once')
    },
    { pollMs: 1000, backoff: { initialDelayMs: 3_600_000, maxDelayMs: 3_600_000, jitter: 'none' } },
  )
  await bus.send(job, 'retried')
  await until(
    async () => (await client.query('select from litebus.inbox_queue where due_at > now()')).rowCount === 1,
  )
  const streamUntil = (isDone: () => boolean, intervalMs: number) =>
    until(() => bus.send(job, randomUUID()).then(isDone), { intervalMs })
  const before = claimed.size
  await streamUntil(() => claimed.size > before, 100)
  // Nothing signals this, as with the retry of another instance.
  await client.query('update litebus.inbox_queue set due_at = now() where due_at > now()')
  await streamUntil(() => handled.includes('retried'), 5)
  expect(handled).toContain('retried')
})

it('spreads slow jobs that one instance sends over all instances', async () => {
  const gate = Promise.withResolvers<undefined>()
  const running = [0, 0, 0]
  const start = (index: number) =>
    startInstance(
      async (text) => {
        if (text !== 'slow') return
        running[index] = Number(running[index]) + 1
        await gate.promise
      },
      { concurrency: 3, pollMs: 1000 },
    )
  await start(0)
  await start(1)
  const { bus } = await start(2)
  scope.defer(gate.resolve.bind(undefined, undefined))
  for (let sent = 0; sent < 9; sent += 1) await bus.send(job, 'slow')
  await until(() => running.reduce((sum, count) => sum + count) === 9)
  expect(running).toEqual([3, 3, 3])
})

it('leaves the message of a script, which may exit at once, to all instances', async () => {
  const storage = postgresStorage({ connection: url, logger, clock: { ...systemClock, monotonic: () => 0 } })
  let [isWatched, claims] = [false, 0]
  const lease: typeof storage.inbox.lease = async (request) => {
    if (request.claim) claims += 1
    const batch = await storage.inbox.lease(request)
    isWatched ||=
      request.offer !== undefined && batch.isWatched === true && request.group !== sqlRequests.group
    return batch
  }
  const handlers = [defineTransactionalHandler({ contract: job, handle: () => undefined })]
  const bus = scope.use(
    createBus({ storage: { ...storage, inbox: { ...storage.inbox, lease } }, handlers, logger }),
  )
  await bus.start()
  await until(() => isWatched)
  await bus.send(job, 'first')
  expect(claims).toBe(0)
})

it('leases only by polling with leaseOnWrite: false, and its requests are plain data', async () => {
  const storage = postgresStorage({ connection: url, logger, leaseOnWrite: false })
  const requests: LeaseRequest[] = []
  const lease: typeof storage.inbox.lease = (request) => {
    requests.push(request)
    return storage.inbox.lease(request)
  }
  const handlers = [defineTransactionalHandler({ contract: job, handle: () => undefined })]
  const bus = scope.use(
    createBus({ storage: { ...storage, inbox: { ...storage.inbox, lease } }, handlers, logger }),
  )
  await bus.start()
  const heard = await listen()
  for (let sent = 0; sent < 3; sent += 1)
    await until(async () => {
      await bus.send(job, 'polled')
      await until(isEmpty)
      return (await heard()).length > 0
    })
  expect(requests.filter(({ offer, claim }) => offer ?? claim)).toEqual([])
})

it('notifies the other instances of a claimed row that a stop releases', async () => {
  const { bus } = await startInstance()
  const heard = await listen()
  await bus.send(job, 'last')
  await bus.stop()
  expect(await heard()).not.toEqual([])
})

it.each([false, true])(
  'sends while maintenance locks the dead letters (transaction: %s)',
  async (inTransaction) => {
    const { bus, handled } = await startInstance()
    const send = () => bus.send(job, 'keyed', { orderingKey: 'key' })
    await client.query('begin; lock litebus.inbox_dead')
    scope.adopt(client, async (one) => {
      await one.query('rollback')
    })
    const sent = (inTransaction ? bus.transaction(send) : send()).finally(() => client.query('commit'))
    expect(await sent).toMatchObject({ outcome: 'sent' })
    await until(() => handled.includes('keyed'))
  },
)

it('does not repeat a write that has timed out', async () => {
  const { bus } = await startInstance()
  await client.query(`create sequence writes;
    create function time_out() returns trigger language plpgsql
      as $$ begin perform nextval('writes'); raise lock_not_available; end $$;
    create trigger time_out before insert on litebus.inbox_message execute function time_out()`)
  await expect(bus.send(job, 'late')).rejects.toMatchObject({ code: 'STORE_UNAVAILABLE' })
  expect((await client.query('select last_value from writes')).rows).toEqual([{ last_value: '1' }])
})
