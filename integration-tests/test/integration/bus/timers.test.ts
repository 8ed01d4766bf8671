import { randomUUID } from 'node:crypto'
import { describe, expect, it } from '@jest/globals'
import { createBus, type Schedule } from '@litebus/bus'
import { createTestBus, type TestBusOptions } from '@litebus/bus/testing'
import {
  defineBatchHandler,
  defineContract,
  defineHandler,
  defineTransactionalHandler,
  postpone,
  reject,
  retry,
  type TimerReceipt,
} from '@litebus/core'
import { postgresStorage } from '@litebus/storage-postgres'
import { eventually, postgres } from '../../../support/services/index.ts'
import { storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'

const server = await postgres()
const [hour, day] = [3_600_000, 86_400_000]
const remind = defineContract<string>({ name: 'remind', version: 1 })
const placed = defineContract<string>({ name: 'placed', version: 1, stream: 'orders' })
const recorder = (seen: string[], group = 'default') =>
  defineHandler({ contract: remind, group, handle: (text) => void seen.push(text) })
const ticking = (cron: string, more: Partial<Schedule> = {}) => [
  { contract: remind, cron, missed: 'all' as const, message: (at: Date) => at.toISOString(), ...more },
]

describe.each(storageKinds)('in %s', (kind) => {
  const testBus = async (scope: AsyncDisposableStack, options: TestBusOptions<unknown>) =>
    scope.use(await createTestBus({ ...options, ...scope.use(await testStorage(kind)).forTestBus() }))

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

  it('a retry sets a timer again that the failed attempt has cancelled', async () => {
    await using scope = new AsyncDisposableStack()
    const seen: string[] = []
    const handler = defineHandler({
      contract: placed,
      async handle(_, { schedule, cancel, attempt }) {
        await schedule(remind, String(attempt), { key: 'k', afterMs: hour })
        if (attempt === 3) return undefined
        await cancel(remind, { key: 'k' })
        return retry({ code: 'AGAIN' })
      },
    })
    const bus = await testBus(scope, { handlers: [handler, recorder(seen)] })
    await bus.deliver(placed, '')
    await bus.advance(day)
    expect(seen).toEqual(['3'])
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
    await expect(bus.cancel(remind, { key: 'good' })).rejects.toThrow('only a tenant has this key')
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

  it.each([
    ['plain', true],
    ['transactional', true],
    ['transactional', false],
    ['batch', true],
    ['batch', false],
  ] as const)(
    'a %s handler cancels the fired timer behind it in its key (commits: %p)',
    async (style, commits) => {
      await using scope = new AsyncDisposableStack()
      const [seen, outcomes] = [[] as string[], new Set<string>()]
      const plain = defineHandler({
        contract: placed,
        async handle(key, { cancel, attempt }) {
          if (attempt === 1) outcomes.add(await cancel(remind, { key }))
          return commits || attempt > 1 ? undefined : retry({ code: 'AGAIN' })
        },
      })
      const batch = defineBatchHandler({
        contract: placed,
        async handle(items) {
          const results = await Promise.all(
            items.map(async ({ message, context }) => plain.handle(message, context)),
          )
          return results[0] ?? undefined
        },
      })
      const handler = { plain, batch, transactional: { ...plain, transactional: true } }[style]
      const bus = await testBus(scope, { handlers: [handler, recorder(seen)] })
      for (const key of ['a', 'b']) {
        await bus.send(placed, key, { orderingKey: key })
        await bus.schedule(remind, key, { key, orderingKey: key, afterMs: 0 })
      }
      await bus.advance(hour)
      expect([[...outcomes], seen.sort()]).toEqual([['cancelled'], commits ? [] : ['a', 'b']])
    },
  )

  it('a fired timer can be cancelled or moved for all groups, also if it is forwarded into a batch', async () => {
    await using scope = new AsyncDisposableStack()
    const seen: string[] = []
    const batch = defineBatchHandler({
      contract: remind,
      group: 'batch',
      handle: (items) => void seen.push(...items.map(({ message }) => message)),
    })
    const bus = await testBus(scope, { handlers: [batch, recorder(seen, 'mail')] })
    for (const key of ['cancelled', 'moved', 'kept']) await bus.schedule(remind, key, { key, afterMs: 0 })
    await bus.storage.timers.fire((message) => [message], { isCancellable: true })
    expect(await bus.cancel(remind, { key: 'cancelled' })).toBe('cancelled')
    expect(await bus.schedule(remind, 'later', { key: 'moved', afterMs: hour })).toMatchObject({
      outcome: 'rescheduled',
    })
    await bus.storage.timers.prune()
    await bus.advance(day)
    expect(seen).toEqual(['kept', 'kept', 'later', 'later'])
    expect(await bus.drain()).toMatchObject({ unhandled: 0 })
  })

  it('a fired timer waits for an open cancel, and cannot be cancelled after a failed attempt', async () => {
    await using scope = new AsyncDisposableStack()
    const attempts: number[] = []
    const handler = defineTransactionalHandler({
      contract: remind,
      handle(_, { attempt }) {
        attempts.push(attempt)
        return retry({ code: 'AGAIN', afterMs: hour })
      },
    })
    const bus = await testBus(scope, { handlers: [handler] })
    await bus.schedule(remind, '', { key: 'k', afterMs: 0 })
    await bus.storage.timers.fire((message) => [message], { isCancellable: true })
    const rolledBack = bus.transaction(async () => {
      const outcome = await bus.cancel(remind, { key: 'k' })
      await bus.runUntilIdle()
      throw new Error(`${outcome} after ${String(attempts.length)} runs`)
    })
    await expect(rolledBack).rejects.toThrow('cancelled after 0 runs')
    await bus.advance(1000)
    expect([attempts, await bus.cancel(remind, { key: 'k' })]).toEqual([[1], 'alreadyStarted'])
  })

  it('the calls of a retried handler change nothing, and return their first results', async () => {
    await using scope = new AsyncDisposableStack()
    const [seen, receipts]: [string[], TimerReceipt[]] = [[], []]
    const handler = defineHandler({
      contract: placed,
      async handle(_, { schedule, cancel, attempt }) {
        await cancel(remind, { key: 'set later' })
        for (const key of ['ran', 'ran', 'cancelled', 'moved'])
          receipts.push(await schedule(remind, `${key} ${String(receipts.length)}`, { key, afterMs: hour }))
        return attempt === 1 ? retry({ code: 'AGAIN', afterMs: 2 * hour }) : undefined
      },
    })
    const bus = await testBus(scope, { handlers: [handler, recorder(seen)] })
    await bus.deliver(placed, '')
    await bus.cancel(remind, { key: 'cancelled' })
    for (const key of ['moved', 'set later'])
      await bus.schedule(remind, key, { key, afterMs: day, orderingKey: 'k' })
    await bus.storage.timers.prune()
    await bus.advance(2 * day)
    expect(seen).toEqual(['ran 1', 'moved', 'set later'])
    expect(receipts.slice(4)).toEqual(receipts.slice(0, 4).map((receipt) => ({ ...receipt, isRepeat: true })))
  })

  it('a postponed handler sets its timer again', async () => {
    await using scope = new AsyncDisposableStack()
    const seen: string[] = []
    const handler = defineHandler({
      contract: placed,
      async handle(_, { schedule }) {
        await schedule(remind, 'same', { key: 'k', afterMs: hour })
        return seen.length < 2 ? postpone({ afterMs: 2 * hour }) : undefined
      },
    })
    const bus = await testBus(scope, { handlers: [handler, recorder(seen)] })
    await bus.deliver(placed, '')
    await bus.advance(day)
    expect(seen).toHaveLength(3)
  })

  it('only the timer with a taken id becomes a dead letter, and a redrive runs it', async () => {
    await using scope = new AsyncDisposableStack()
    const seen: string[] = []
    const messageId = randomUUID()
    const bus = await testBus(scope, {
      handlers: [recorder(seen, 'mail')],
      sendMiddleware: [
        ({ message }, next) => next(message === 'twin' ? { messageId } : { idempotency: { key: 'request' } }),
      ],
    })
    for (const [n, text] of ['a', 'twin', 'twin', 'b'].entries())
      await bus.schedule(remind, text, { key: String(n), orderingKey: String(n), afterMs: 0 })
    await bus.runUntilIdle()
    expect(seen.splice(0).sort()).toEqual(['a', 'b', 'twin'])
    expect(await bus.deadLetters()).toMatchObject([
      { code: 'IDEMPOTENCY_CONFLICT', group: 'mail', message: { topic: '2' } },
    ])
    await bus.storage.inbox.requeue({ states: ['parked'] })
    await bus.advance(1000)
    expect(seen).toEqual(['twin'])
  })

  it('timers of one due time run in the order of their last calls', async () => {
    await using scope = new AsyncDisposableStack()
    const seen: string[] = []
    const bus = scope.use(
      createBus({ storage: scope.use(await testStorage(kind)).open(), handlers: [recorder(seen)] }),
    )
    await bus.prepare()
    for (const key of 'cbac') await bus.schedule(remind, key, { key, at: new Date(0), orderingKey: 'k' })
    await bus.drain()
    expect(seen.join('')).toBe('bac')
  })

  it('concurrent calls for one key see the results of each other', async () => {
    await using scope = new AsyncDisposableStack()
    const bus = await testBus(scope, { handlers: [recorder([])] })
    const set = () => bus.schedule(remind, '', { key: 'k', afterMs: hour })
    const receipts = await Promise.all([set(), set(), set()])
    expect(receipts.filter(({ outcome }) => outcome === 'scheduled')).toHaveLength(1)
    const replace = () => bus.transaction(async () => [await bus.cancel(remind, { key: 'k' }), await set()])
    for (const [outcome] of await Promise.all([replace(), replace(), replace()]))
      expect(outcome).toBe('cancelled')
  })

  it('batches that move the same timers in opposite orders do not deadlock', async () => {
    await using scope = new AsyncDisposableStack()
    let calls = 0
    const both = Promise.withResolvers<undefined>()
    const handler = defineBatchHandler({
      contract: placed,
      maxMessages: 4,
      async handle(items) {
        if (++calls === 2) both.resolve(undefined)
        await both.promise
        for (const { message: key, context } of items)
          await context.schedule(remind, key, { key, afterMs: day })
      },
    })
    const bus = await testBus(scope, { handlers: [handler, recorder([])] })
    for (const key of 'abcddcba') await bus.send(placed, key)
    expect([(await bus.drain()).unhandled, calls]).toEqual([0, 2])
  })

  it('each of 1000 timers that race with their cancel either runs or is reported as cancelled', async () => {
    await using scope = new AsyncDisposableStack()
    const seen: string[] = []
    const bus = scope.use(
      createBus({ storage: scope.use(await testStorage(kind)).open(), handlers: [recorder(seen)] }),
    )
    await bus.start()
    const outcomes = new Map<string, string>()
    for (let round = 0; round < 100; round++) {
      const keys = Array.from({ length: 10 }, (_, n) => `${String(round)}-${String(n)}`)
      await Promise.all(keys.map((key) => bus.schedule(remind, key, { key, afterMs: 0 })))
      const racers: (() => unknown)[] = keys.map(
        (key) => async () => outcomes.set(key, await bus.cancel(remind, { key })),
      )
      racers.splice(round % 10, 0, () =>
        bus.storage.timers.fire((message) => [message], { isCancellable: round % 2 === 0 }),
      )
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
    const open = scope.use(await testStorage(kind)).open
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

it('the record of a cancelled timer expires only after its message has ended', async () => {
  await using database = await server.migratedDatabase()
  const storage = postgresStorage({ connection: database.url })
  const seen: string[] = []
  await using bus = await createTestBus({ storage, handlers: [recorder(seen)] })
  const query = (text: string) => storage.transaction((client) => client.query(text))
  await bus.schedule(remind, '', { key: 'k', afterMs: 0 })
  await storage.timers.fire((message) => [message], { isCancellable: true })
  await bus.cancel(remind, { key: 'k' })
  await query("update litebus.timer_firing set fired_at = fired_at - interval '1 year'")
  await query("update litebus.inbox_message set created_at = created_at - interval '1 year'")
  await storage.timers.prune()
  await bus.runUntilIdle()
  await storage.timers.prune()
  expect([seen, (await query('select from litebus.timer_firing')).rows]).toEqual([[], []])
})
