import { describe, expect, it } from '@jest/globals'
import { createBus, type BusStorage, type Schedule } from '@litebus/bus'
import { createTestBus, type TestBusOptions } from '@litebus/bus/testing'
import { manualClock } from '@litebus/conformance'
import {
  defineContract,
  defineHandler,
  defineTransactionalHandler,
  reject,
  retry,
  silentLogger,
} from '@litebus/core'
import { memoryStorage } from '@litebus/storage-memory'
import { postgresStorage } from '@litebus/storage-postgres'
import { eventually, postgres } from '../../../support/services/index.ts'

const server = await postgres()
const [hour, day] = [3_600_000, 86_400_000]
const remind = defineContract<string>({ name: 'remind', version: 1 })
const placed = defineContract<string>({ name: 'placed', version: 1, stream: 'orders' })
const recorder = (seen: string[], group = 'default') =>
  defineHandler({ contract: remind, group, handle: (text) => void seen.push(text) })
const ticking = (cron: string, more: Partial<Schedule> = {}) => [
  { contract: remind, cron, message: (at: Date) => at.toISOString(), ...more },
]

describe.each(['memory', 'PostgreSQL'])('in %s', (kind) => {
  /** Returns a function that opens the same storage again, as another process would. */
  async function shared(scope: AsyncDisposableStack): Promise<() => BusStorage<unknown>> {
    const memory = memoryStorage()
    if (kind === 'memory') return () => memory.another()
    const { url } = scope.use(await server.createDatabase())
    return () => postgresStorage({ connection: url })
  }
  const testBus = async (scope: AsyncDisposableStack, options: TestBusOptions<unknown>) =>
    scope.use(
      await createTestBus({ ...options, ...(kind === 'memory' ? {} : { storage: (await shared(scope))() }) }),
    )

  it('a timer holds no ordering key, can be moved, and reaches every group', async () => {
    await using scope = new AsyncDisposableStack()
    const [seen, mailed]: [string[], string[]] = [[], []]
    const bus = await testBus(scope, { handlers: [recorder(seen), recorder(mailed, 'mail')] })
    const timer = { key: "order's", orderingKey: 'k' }
    await bus.schedule(remind, 'first', { ...timer, afterMs: hour })
    expect(await bus.schedule(remind, 'moved', { ...timer, at: new Date(Date.now() + day) })).toMatchObject({
      outcome: 'rescheduled',
    })
    await bus.deliver(remind, 'now', { orderingKey: 'k' })
    await bus.advance(day - hour)
    expect(seen).toEqual(['now'])
    await bus.advance(hour)
    expect([seen, mailed]).toEqual([
      ['now', 'moved'],
      ['now', 'moved'],
    ])
  })

  it('timers that two attempts set under different keys both run', async () => {
    await using scope = new AsyncDisposableStack()
    const seen: string[] = []
    const handler = defineHandler({
      contract: placed,
      async handle(_, { schedule, attempt }) {
        await schedule(remind, 'same', { key: String(attempt), afterMs: hour })
        return attempt === 1 ? retry({ code: 'AGAIN' }) : undefined
      },
    })
    const bus = await testBus(scope, { handlers: [handler, recorder(seen)] })
    await bus.deliver(placed, '')
    await bus.advance(day)
    expect(seen).toEqual(['same', 'same'])
  })

  it('timers and publishes share the transaction and tenant of their handler', async () => {
    await using scope = new AsyncDisposableStack()
    const seen: string[] = []
    const issued = defineContract<string>({ name: 'issued', version: 1 })
    const handler = defineTransactionalHandler({
      contract: placed,
      async handle(key, { schedule, cancel, publish }) {
        await cancel(remind, { key: 'good' })
        await schedule(remind, key, { key, afterMs: day })
        await publish(issued, key)
        return key === 'good' ? undefined : reject({ code: 'NO', reason: 'no credit' })
      },
    })
    const bus = await testBus(scope, { handlers: [handler, recorder(seen)], publishes: [issued] })
    for (const key of ['good', 'bad']) await bus.deliver(placed, key, { tenantId: 'acme' })
    expect(await bus.cancel(remind, { key: 'good' })).toBe('notFound')
    await bus.advance(day)
    expect(seen).toEqual(['good'])
    expect(await bus.sent(issued)).toMatchObject([{ payload: 'good', tenantId: 'acme' }])
    expect(await bus.deadLetters()).toMatchObject([{ contract: 'placed', code: 'NO', error: 'no credit' }])
  })

  it.each([{}, { orderingKey: 'k' }])(
    'a test bus advances through all retries and ticks of a day (%p)',
    async (options) => {
      await using scope = new AsyncDisposableStack()
      const seen: string[] = []
      const failing = defineHandler({
        contract: placed,
        handle: () => retry({ code: 'BUSY', afterMs: hour }),
      })
      const minute = (new Date().getUTCMinutes() + 30) % 60
      const bus = await testBus(scope, {
        handlers: [failing, recorder(seen)],
        schedules: ticking(`${String(minute)} * * * *`),
      })
      await bus.deliver(placed, '', options)
      await bus.advance(day)
      expect(await bus.deadLetters()).toMatchObject([{ attempts: 10 }])
      expect([seen.length, new Set(seen).size]).toEqual([24, 24])
    },
  )

  it('each of 1000 timers that race with their cancel either runs or is reported as cancelled', async () => {
    await using scope = new AsyncDisposableStack()
    const seen: string[] = []
    const bus = scope.use(createBus({ storage: (await shared(scope))(), handlers: [recorder(seen)] }))
    await bus.start()
    const outcomes = new Map<string, string>()
    for (let round = 0; round < 100; round++) {
      const keys = Array.from({ length: 10 }, (_, n) => `${String(round)}-${String(n)}`)
      await Promise.all(keys.map((key) => bus.schedule(remind, key, { key, afterMs: 0 })))
      const racers: (() => unknown)[] = keys.map(
        (key) => async () => outcomes.set(key, await bus.cancel(remind, { key })),
      )
      racers.splice(round % 10, 0, () => bus.storage.timers?.fire((message) => [message]))
      await Promise.all(
        [0, 1, 2].map(async () => {
          while (racers.length > 0) await racers.shift()?.()
        }),
      )
    }
    await bus.drain()
    expect(new Set(outcomes.values())).toEqual(new Set(['cancelled', 'alreadyStarted']))
    expect(seen.toSorted()).toEqual(
      [...outcomes.keys()].filter((key) => outcomes.get(key) !== 'cancelled').sort(),
    )
  }, 120_000)

  it('three instances write one message per tick through restarts', async () => {
    await using scope = new AsyncDisposableStack()
    const open = await shared(scope)
    const seen: string[] = []
    const start = async () => {
      const bus = scope.use(
        createBus({ storage: open(), handlers: [recorder(seen)], schedules: ticking('* * * * * *') }),
      )
      await bus.start()
      return bus
    }
    const buses = await Promise.all([start(), start(), start()])
    for (const bus of buses) {
      const before = seen.length
      await bus.stop()
      await start()
      await eventually(
        () => {
          expect(seen.length).toBeGreaterThan(before)
        },
        { expectation: 'another tick' },
      )
    }
    await eventually(
      () => {
        const times = seen.toSorted().map((text) => Date.parse(text))
        expect(times).toEqual(times.map((_, n) => Math.min(...times) + n * 1000))
      },
      { expectation: 'consecutive ticks' },
    )
  })
})

describe('a schedule', () => {
  function cluster(startAt: string) {
    const clock = manualClock(Date.parse(startAt))
    const storage = memoryStorage({ clock })
    const seen: string[] = []
    /** Runs one instance per list of schedules for some time. */
    const run = async (ms: number, instances: readonly Schedule[][], handler = recorder(seen)) => {
      const buses = instances.map((schedules) =>
        createBus({
          storage: { inbox: storage.another().inbox, outbox: storage.outbox, timers: storage.timers },
          handlers: [handler],
          schedules,
          clock,
          logger: silentLogger,
          worker: { pollMs: hour, retention: false },
        }),
      )
      await Promise.all(buses.map((bus) => bus.start()))
      await clock.advance(ms)
      await Promise.all(buses.map((bus) => bus.stop()))
    }
    return { clock, seen, run }
  }

  it.each([
    ['2027-03-27T00:00Z', ['03-27T01:30', '03-28T01:00', '03-29T00:30']],
    ['2027-10-30T00:00Z', ['10-30T00:30', '10-31T00:30', '11-01T01:30']],
  ])(
    'runs once a day across the clock change after %s, on three restarting instances',
    async (startAt, ticks) => {
      const { seen, run } = cluster(startAt)
      const nightly = ticking('30 2 * * *', { timeZone: 'Europe/Berlin' })
      for (const hours of [24.7, 0.4, 0.6, 25]) await run(hours * hour, [nightly, nightly, nightly])
      expect(seen.map((time) => time.slice(5, 16))).toEqual(ticks)
    },
  )

  it.each([
    ['once', ['01', '05']],
    ['skip', ['05']],
  ] as const)('with missed: %s catches up accordingly', async (missed, hours) => {
    const { clock, seen, run } = cluster('2027-01-01T00:30Z')
    await run(1000, [ticking('0 * * * *', { missed })])
    await clock.advance(4 * hour)
    await run(hour, [ticking('0 * * * *', { missed })])
    expect(seen.map((time) => time.slice(11, 13))).toEqual(hours)
  })

  it('follows the expressions of all running releases, and ends when it is removed', async () => {
    const { seen, run } = cluster('2027-01-01T00:30Z')
    await run(6 * hour, [ticking('0 */2 * * *'), ticking('0 */3 * * *')])
    await run(4 * hour, [ticking('0 */3 * * *')])
    await run(4 * hour, [[]])
    expect(seen.map((time) => time.slice(11, 13))).toEqual(['02', '03', '04', '06', '09'])
  })

  it('with overlap: skip omits ticks while the previous message is not done', async () => {
    const { seen, run } = cluster('2027-01-01T00:30Z')
    const slow = defineHandler({
      contract: remind,
      handle: (time, { attempt }) =>
        attempt === 1 ? retry({ code: 'SLOW', afterMs: 1.5 * hour }) : void seen.push(time),
    })
    await run(5 * hour, [ticking('0 * * * *', { overlap: 'skip' })], slow)
    expect(seen.map((time) => time.slice(11, 13))).toEqual(['01', '03'])
  })

  it.each([
    [ticking('every day'), 'cron expression'],
    [ticking('0 3 * * *', { timeZone: 'Berlin' }), 'IANA time zone'],
    [ticking('0 0 31 2 *'), 'next tick'],
    [ticking('0 3 * * *', { contract: placed }), 'handler of placed'],
    [[...ticking('0 3 * * *'), ...ticking('0 4 * * *')], 'give each a name'],
  ])('is refused if it is invalid (%#)', (schedules, fault) => {
    expect(() => createBus({ storage: memoryStorage(), handlers: [recorder([])], schedules })).toThrow(fault)
  })
})
