import { describe, expect, it } from '@jest/globals'
import { noTelemetry, type Telemetry } from '@litebus/core'
import { bench as inboxBench, succeed } from './arrange.ts'

const away = { kind: 'failed', failure: { category: 'DEPENDENCY', code: 'ECONNREFUSED' } } as const

/** The store of the bench, presented as an outbox. */
function bench() {
  const given = inboxBench()
  const store = { ...given.storage.inbox, axis: 'outbox' } as const
  const processor: typeof given.processor = (dispatch, options) =>
    given.processor(dispatch, { store, ...options })
  return { ...given, processor }
}

describe('during an outage of the broker of an outbox', () => {
  it('at most ten messages are parked, and the rest run after the dependency recovers', async () => {
    const { add, clock, logged, processor, storage } = bench()
    await add(...Array.from({ length: 100 }, () => undefined))
    let isAway = true
    const subject = processor(() => (isAway ? away : succeed()), {
      pollMs: 60_000,
      timeoutBudget: { refillMs: 86_400_000 },
    })
    subject.start()
    for (let minute = 0; minute < 120; minute++) await clock.advance(60_000)
    expect((await storage.inbox.statusCounts()).parked).toBe(10)
    expect(logged.some((line) => line.startsWith('messages on their last attempt are retried'))).toBe(true)
    isAway = false
    await clock.advance(600_000)
    await subject.stop()
    expect(await storage.inbox.statusCounts()).toMatchObject({ awaiting: 0, retryScheduled: 0, parked: 10 })
  })

  it('a repeatedly deferred message is counted as skipped, because each deferral resets its age', async () => {
    const { add, clock, processor } = bench()
    await add(...Array.from({ length: 11 }, () => undefined))
    let skipped = 0
    const telemetry: Telemetry = {
      ...noTelemetry,
      count(_, value, attributes) {
        if (attributes?.['litebus.given_up.as'] === 'skipped') skipped += value
      },
    }
    const subject = processor(() => away, { maxAttempts: 2, telemetry })
    subject.start()
    await clock.advance(60_000)
    await subject.stop()
    expect(skipped).toBeGreaterThan(1)
  })

  it.each([
    [1, 6],
    [25_000, 3],
  ])(
    'extra runs wait for the backoff, or for a longer retryAfterMs: %i ms gives %i runs',
    async (retryAfterMs, runs) => {
      const { add, clock, processor } = bench()
      await add(undefined, undefined)
      let dispatches = 0
      const subject = processor(
        () => {
          dispatches += 1
          return { ...away, retryAfterMs }
        },
        { maxAttempts: 2, timeoutBudget: { max: 1 }, backoff: { jitter: 'none' } },
      )
      subject.start()
      await clock.advance(60_000)
      await subject.stop()
      // The first message uses up the budget.
      expect(dispatches - 2).toBe(runs)
    },
  )

  it('every message is dead-lettered after its last attempt if the timeout budget is off', async () => {
    const { add, clock, processor, storage } = bench()
    await add(...Array.from({ length: 20 }, () => undefined))
    const subject = processor(() => away, { timeoutBudget: false, maxAttempts: 2 })
    subject.start()
    await clock.advance(60_000)
    await subject.stop()
    expect((await storage.inbox.statusCounts()).parked).toBe(20)
  })
})
