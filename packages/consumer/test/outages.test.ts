import { describe, expect, it } from '@jest/globals'
import { defineHandler, type RetryProfile } from '@litebus/core'
import type { ConsumerOptions } from '../src/index.ts'
import { bench, orderPlaced } from './arrange.ts'

const hour = 3_600_000
const dead = { deadLetterDestination: 'orders.dead' }
const failWith = (status: number): never => {
  throw Object.assign(new Error('failed'), { status })
}

describe.each<RetryProfile>([
  { mode: 'inline' },
  { mode: 'retryDestination', retryDestination: 'orders', ordering: 'allowReorder' },
])('a consumer with the mode $mode', (profile) => {
  it('waits out an outage of an hour', async () => {
    const { clock, consumer, order, waiting, logged } = bench()
    let isDown = true
    await using subject = consumer(() => (isDown ? failWith(503) : undefined), {
      retry: { ...profile, ...dead },
    })
    order('a', 'b', 'c')
    await subject.start()
    await clock.advance(hour)
    isDown = false
    await clock.advance(hour)
    expect([subject.counts().acked, waiting('orders.dead').length]).toEqual([3, 0])
    expect(logged.some(({ message }) => message.includes('waiting out an outage'))).toBe(true)
  })

  it('waits as long as a thrown answer asks', async () => {
    const { clock, consumer, order, seen } = bench()
    const cause = new Response(null, { status: 429, headers: { 'retry-after': '20' } })
    await using subject = consumer(() => Promise.reject<undefined>(new Error('failed', { cause })), {
      retry: { ...profile, ...dead },
    })
    order('a')
    await subject.start()
    await clock.advance(19_000)
    expect(seen).toHaveLength(1)
    await clock.advance(2000)
    expect(seen).toHaveLength(2)
  })

  it.each([
    [503, {}, 30],
    [500, {}, 10],
    [503, { maxAttempts: 3 }, 3],
    [503, { maxAttempts: 12 }, 12],
  ])('gives up on a lasting %i with %j after %i attempts', async (status, written, attempts) => {
    const { clock, consumer, order, waiting, seen } = bench()
    await using subject = consumer(() => failWith(status), { retry: { ...profile, ...written, ...dead } })
    order('a')
    await subject.start()
    await clock.advance(30 * hour)
    expect([seen.length, waiting('orders.dead').length]).toEqual([attempts, 1])
  })
})

it.each<[RetryProfile, number, number]>([
  [{}, 503, 1],
  [{}, 500, 1],
  [{ mode: 'none' }, 503, 1],
  [{ maxAttempts: 1 }, 503, 1],
])(
  'a consumer with the profile %j gives a %i %i attempts, and goes on',
  async (profile, status, attempts) => {
    const { clock, consumer, order, waiting, seen } = bench()
    await using subject = consumer(({ id }) => (id === 'good' ? undefined : failWith(status)), {
      retry: { ...profile, ...dead },
    })
    order('bad', 'good')
    await subject.start()
    await clock.advance(hour / 6)
    expect([seen.length, waiting('orders.dead').length, subject.counts().acked]).toEqual([attempts + 1, 1, 1])
  },
)

describe('a consumer whose messages all become dead letters in an outage', () => {
  async function arrange(options: Partial<ConsumerOptions> = {}, status = 503) {
    const world = bench()
    const dependency = { isDown: true }
    const subject = world.consumer(() => (dependency.isDown ? failWith(status) : undefined), options)
    world.order(...Array.from({ length: 50 }, (_, index) => String(index)))
    await subject.start()
    await world.clock.advance(8000)
    return { ...world, dependency, subject, [Symbol.asyncDispose]: () => subject[Symbol.asyncDispose]() }
  }

  it.each<[RetryProfile, number, number]>([
    [{}, 1, 1],
    [{}, 4, 1],
    [{ mode: 'none' }, 1, 1],
    [{ mode: 'inline', maxAttempts: 3, backoff: { initialDelayMs: 10 } }, 1, 3],
  ])(
    'slows down until a success, with %j and a concurrency of %i',
    async (profile, concurrency, attempts) => {
      await using world = await arrange({ retry: { ...profile, ...dead }, concurrency })
      const lost = world.waiting('orders.dead').length
      expect(lost).toBeLessThanOrEqual(10 + concurrency)
      expect(world.seen).toHaveLength(lost * attempts)
      world.dependency.isDown = false
      await world.clock.advance(8000)
      expect([world.subject.counts().acked, world.waiting('orders.dead').length]).toEqual([50 - lost, lost])
      expect(world.logged.filter(({ message }) => message.includes('slows down'))).toHaveLength(1)
    },
  )

  it('keeps its pace for other failures', async () => {
    await using world = await arrange({}, 500)
    expect(world.waiting('orders.dead')).toHaveLength(50)
  })

  it('stops at once, and returns the messages that have not run', async () => {
    await using world = await arrange()
    await world.subject.stop()
    expect([world.seen.length, world.waiting('orders').length]).toEqual([8, 42])
  })

  it('lets no delivery wait beyond the hold limit', async () => {
    await using world = await arrange({ holdLimitMs: 2000 })
    const before = world.seen.length
    await world.clock.advance(2000)
    expect(world.seen.length).toBeGreaterThan(before)
  })
})

it('a consumer does not retry the final errors of its handler, even if they look like an outage', async () => {
  const { clock, consumer, order, waiting } = bench()
  let runs = 0
  const handlers = [
    defineHandler({
      contract: orderPlaced,
      finalErrors: { gone: (error) => (error as { status: number }).status === 503 },
      handle: () => (runs++, failWith(503)),
    }),
  ]
  await using subject = consumer(() => undefined, { handlers, retry: { mode: 'inline', ...dead } })
  order('a')
  await subject.start()
  await clock.advance(hour)
  expect([runs, JSON.stringify(waiting('orders.dead').map(({ headers }) => headers))]).toEqual([
    1,
    expect.stringContaining('"GONE"'),
  ])
})
