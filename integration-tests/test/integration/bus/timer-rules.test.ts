import { randomUUID } from 'node:crypto'
import { describe, expect, it } from '@jest/globals'
import { createBus, scheduleRecurring } from '@litebus/bus'
import { createTestBus, type TestBusOptions } from '@litebus/bus/testing'
import {
  defineContract,
  defineHandler,
  defineTransactionalHandler,
  reject,
  retry,
  silentLogger as logger,
} from '@litebus/core'
import { createOperations } from '@litebus/operations'
import { postgresStorage } from '@litebus/storage-postgres'
import { eventually, postgres } from '../../../support/services/index.ts'
import { storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'

const server = await postgres()
const hour = 3_600_000
const key = 'k'
const job = defineContract<string>({ name: 'job', version: 1 })
const recorder = (seen: string[]) => defineHandler({ contract: job, handle: (text) => void seen.push(text) })

describe.each(storageKinds)('in %s', (kind) => {
  const testBus = async (
    scope: AsyncDisposableStack,
    ...handlers: Required<TestBusOptions<unknown>>['handlers']
  ) => scope.use(await createTestBus({ handlers, ...scope.use(await testStorage(kind)).forTestBus() }))

  it('a timer that keeps moving fires once per maximum wait, with the latest payload', async () => {
    await using scope = new AsyncDisposableStack()
    const seen: string[] = []
    const bus = await testBus(scope, recorder(seen))
    for (const text of 'abcdefg') {
      await bus.schedule(job, text, { key, afterMs: 2 * hour, maxWaitMs: 2.5 * hour })
      await bus.advance(hour)
    }
    expect(seen).toEqual(['c', 'f'])
  })

  it('triggers behind an unfinished unique job leave one successor', async () => {
    await using scope = new AsyncDisposableStack()
    const seen: string[] = []
    const bus = await testBus(
      scope,
      defineHandler({
        contract: job,
        handle: (text) => (seen.push(text) === 1 ? retry({ code: 'AGAIN', afterMs: hour }) : undefined),
      }),
    )
    const ids = new Set<string>()
    for (const text of 'abcde') {
      ids.add((await bus.schedule(job, text, { key: key.repeat(512), afterMs: 0, unique: true })).id)
      await bus.advance(10)
    }
    await bus.advance(2 * hour)
    expect([seen, ids.size]).toEqual([['a', 'a', 'e'], 2])
  })

  it('a series outlives a dead letter, and ends for the tenant whose tick cancels it', async () => {
    await using scope = new AsyncDisposableStack()
    const seen: string[] = []
    const bus = await testBus(
      scope,
      defineTransactionalHandler({
        contract: job,
        async handle(_, { tenantId, headers, cancel }) {
          seen.push(`${String(tenantId)} ${String(headers['scheduled-at']?.slice(11, 19))}`)
          if (tenantId === 'a') return reject({ code: 'BROKEN' })
          await cancel(job, { key })
          return undefined
        },
      }),
    )
    await bus.advance(24 * hour - (bus.now().getTime() % (24 * hour)))
    for (const tenantId of 'ab')
      await scheduleRecurring(bus, job, '', {
        key,
        tenantId,
        missed: 'once',
        cron: '0 9 * * *',
        timeZone: 'Asia/Kolkata',
      })
    await bus.advance(72 * hour)
    expect(seen.sort()).toEqual(['a 03:30:00', 'a 03:30:00', 'a 03:30:00', 'b 03:30:00'])
  })

  it('a series follows its transaction, keeps its phase when replaced, and obeys an operator', async () => {
    await using scope = new AsyncDisposableStack()
    const seen: string[] = []
    const bus = await testBus(scope, recorder(seen))
    const set = (text: string) =>
      scheduleRecurring(bus, job, text, { key, missed: 'once', everyMs: 2 * hour })
    await set('first')
    await bus.advance(3 * hour)
    expect(await set('second')).toEqual({ outcome: 'rescheduled' })
    await expect(
      bus.transaction(() => set('third').then(() => Promise.reject(new Error('undo')))),
    ).rejects.toThrow('undo')
    await bus.advance(1.5 * hour)
    const operations = createOperations({
      storage: bus.storage,
      logger,
      principal: 'on-call',
      credentials: { application: ['app'] },
    })
    expect((await operations.timers()).items).toMatchObject([{ key, recurrence: 'every 7200000 ms' }])
    await operations.act(
      { action: 'cancelTimer', contract: 'job', key },
      { actor: 'on-call', reason: 'test' },
    )
    await bus.advance(9 * hour)
    expect(seen).toEqual(['first', 'second'])
  })

  it('missed ticks become one message, and an unreadable series stays without stopping others', async () => {
    await using scope = new AsyncDisposableStack()
    const seen: string[] = []
    const bus = await testBus(scope, recorder(seen))
    const tickAt = Date.now() - 9.5 * hour
    for (const recurrence of ['* * * * * Mars/Olympus', 'every 3600000 ms'])
      await bus.storage.timers.set({
        key: recurrence,
        message: { id: randomUUID(), contractName: 'job', contractVersion: 1, body: Buffer.from('"late"') },
        due: { at: new Date(tickAt) },
        series: { recurrence, tickAt },
      })
    await bus.runUntilIdle()
    expect(seen).toEqual(['late'])
    expect(await bus.storage.timers.countPending()).toEqual(new Map([['job', 2]]))
  })

  it('a deadlock of two transactions that move timers is reported as one', async () => {
    await using scope = new AsyncDisposableStack()
    const bus = await testBus(scope, recorder([]))
    const move = (name: string) => bus.schedule(job, '', { key: name, afterMs: hour })
    const locked = { a: Promise.withResolvers<unknown>(), b: Promise.withResolvers<unknown>() }
    const cross = (own: 'a' | 'b', other: 'a' | 'b') =>
      bus
        .transaction(async () => {
          locked[own].resolve(await move(own))
          await locked[other].promise
          await move(other)
        })
        .catch((error: unknown) => error)
    const error = (await Promise.all([cross('a', 'b'), cross('b', 'a')])).find(Boolean)
    expect(String(error)).toContain('a deadlock with another transaction')
    expect(bus.storage.inbox.explainError(error)).toEqual({
      condition: 'deadlock',
      code: kind === 'MySQL' || kind === 'MariaDB' ? 'MYSQL_1213' : 'SQLSTATE_40P01',
    })
  })
})

it('a unique job runs although overlapping transactions keep triggering it', async () => {
  await using scope = new AsyncDisposableStack()
  const seen: string[] = []
  const storage = postgresStorage({ connection: scope.use(await server.migratedDatabase()).url, logger })
  const bus = scope.use(createBus({ storage, handlers: [recorder(seen)], logger }))
  await bus.start()
  const triggers = Array.from({ length: 3 }, async () => {
    while (!scope.disposed)
      await bus.transaction(async (transaction) => {
        await bus.schedule(job, 'ran', { key, afterMs: 0, unique: true })
        await transaction.query('select pg_sleep(0.05)')
      })
  })
  scope.defer(async () => {
    await Promise.all(triggers)
  })
  await eventually(
    () => {
      expect(seen.length).toBeGreaterThan(2)
    },
    { expectation: 'three runs' },
  )
})

it.each([
  ['schedule', { afterMs: 1, maxWaitMs: -1 }, 'maxWaitMs of a timer of job'],
  ['schedule', { maxWaitMs: 1 }, 'either at or afterMs'],
  ['schedule', { unique: 'yes' }, 'true or false'],
  ['scheduleRecurring', {}, 'either cron'],
  ['scheduleRecurring', { everyMs: hour, timeZone: 'UTC' }, 'either cron'],
  ['scheduleRecurring', { everyMs: 999 }, 'from 1000'],
  ['scheduleRecurring', { everyMs: hour, overlap: true }, "'wait', 'allow' or 'skip'"],
  ['scheduleRecurring', { everyMs: hour }, "expected missed for schedule job, found none; set missed: 'all'"],
  ['scheduleRecurring', { everyMs: hour, missed: 'each' }, "'all', 'once' or 'skip', found each"],
  ['scheduleRecurring', { cron: 5 }, 'found number'],
  ['scheduleRecurring', { cron: '61 * * * *' }, 'expected a cron expression'],
  ['scheduleRecurring', { cron: '0 0 30 2 *' }, 'a next tick'],
  ['scheduleRecurring', { cron: '* * * * *', timeZone: 'Mars/Olympus' }, 'IANA time zone'],
] as const)('%s refuses %j', async (method, options, text) => {
  await using bus = await createTestBus({ handlers: [recorder([])] })
  const given = { key, ...options } as never
  await expect(
    method === 'schedule' ? bus.schedule(job, '', given) : scheduleRecurring(bus, job, '', given),
  ).rejects.toThrow(text)
})
