import { describe, expect, it } from '@jest/globals'
import { StoreUnavailableError } from '@litebus/core'
import { bench, gate, succeed } from './arrange.ts'

const none = (count: number): undefined[] => Array.from({ length: count }, () => undefined)

describe('releasing messages', () => {
  it('is retried until the leases expire, so that an outage of store and destination uses no attempt', async () => {
    const { add, clock, processor, seen, storage } = bench()
    await add(...none(20))
    let faults = 3
    const store: typeof storage.inbox = {
      ...storage.inbox,
      release: (leases, options) =>
        faults-- > 0
          ? Promise.reject(new StoreUnavailableError('a moment'))
          : storage.inbox.release(leases, options),
    }
    const subject = processor(() => (seen.length <= 20 ? { kind: 'unavailable', delayMs: 10 } : succeed()), {
      store,
      concurrency: 20,
    })
    subject.start()
    for (let round = 0; round < 20; round += 1) await clock.advance(100)
    expect(seen).toHaveLength(40)
    expect(seen.every(({ attempt, suspect }) => attempt === 1 && !suspect)).toBe(true)
    await subject.stop()
  })

  it('is retried during a stop, and reported if it keeps failing', async () => {
    const { add, clock, processor, storage, stateOf } = bench()
    const [first = '', second = ''] = await add(undefined, undefined)
    const end = gate()
    let down = true
    const store: typeof storage.inbox = {
      ...storage.inbox,
      release: (leases, options) =>
        down ? Promise.reject(new StoreUnavailableError('a moment')) : storage.inbox.release(leases, options),
    }
    const subject = processor(() => end.promise.then(succeed), { store, concurrency: 1 })
    subject.start()
    await clock.advance(1)
    const stopped = subject.stop()
    end.open()
    await clock.advance(500)
    down = false
    await clock.advance(2000)
    expect(await stopped).toMatchObject({ graceful: true, unresolved: [] })
    expect([await stateOf(first), await stateOf(second)]).toEqual(['succeeded', 'awaiting'])
  })

  it('delays a stop only briefly when the store is unavailable and no handler runs', async () => {
    const { add, clock, processor, storage } = bench()
    await add(...none(10))
    const end = gate()
    const store: typeof storage.inbox = {
      ...storage.inbox,
      release: () => Promise.reject(new StoreUnavailableError('down')),
    }
    const subject = processor(() => end.promise.then(succeed), { store, concurrency: 1 })
    subject.start()
    await clock.advance(1)
    end.open()
    const stopped = subject.stop({ graceMs: 30_000 })
    await clock.advance(5000)
    const { elapsedMs, unresolved } = await stopped
    expect(elapsedMs).toBeLessThanOrEqual(5000)
    // They are still leased, and the report says so.
    expect(unresolved).toHaveLength(2)
  })

  it('delays a stop barely beyond its grace period when outcomes cannot be persisted', async () => {
    const { add, clock, processor, storage } = bench()
    await add(undefined)
    const store: typeof storage.inbox = {
      ...storage.inbox,
      settle: () => Promise.reject(new StoreUnavailableError('down')),
    }
    const subject = processor(succeed, { store, leaseMs: 600_000 })
    subject.start()
    await clock.advance(100)
    const stopped = subject.stop({ graceMs: 10_000, abortWaitMs: 30_000 })
    for (let waitedMs = 0; waitedMs < 40_000; waitedMs += 1000) await clock.advance(1000)
    expect((await stopped).elapsedMs).toBeLessThanOrEqual(14_000)
  })

  it('is not blocked by a failing settle, nor is a later success', async () => {
    const { add, clock, processor, storage, stateOf } = bench()
    const [failing = '', unavailable = ''] = await add(undefined, undefined)
    const store: typeof storage.inbox = {
      ...storage.inbox,
      settle: (outcomes) =>
        outcomes.some(({ kind }) => kind !== 'succeeded')
          ? Promise.reject(new StoreUnavailableError('locked'))
          : storage.inbox.settle(outcomes),
    }
    const subject = processor(
      ({ message }) => {
        if (message.id === failing) return Promise.reject(new Error('mine'))
        return message.id === unavailable ? { kind: 'unavailable', delayMs: 60_000 } : succeed()
      },
      { store },
    )
    subject.start()
    await clock.advance(100)
    const [later = ''] = await add(undefined)
    await clock.advance(1000)
    expect([await stateOf(unavailable), await stateOf(later)]).toEqual(['awaiting', 'succeeded'])
    const stopped = subject.stop({ graceMs: 0, abortWaitMs: 1 })
    await clock.advance(10)
    expect((await stopped).unresolved).toHaveLength(1)
  })
})

describe('an invalid delay', () => {
  it.each([Number.NaN, '5' as never, -1, Number.POSITIVE_INFINITY])(
    'is clamped before it reaches the store: %p',
    async (delay) => {
      const { add, clock, processor, storage } = bench()
      await add(undefined, undefined)
      const delays: (number | undefined)[] = []
      const store: typeof storage.inbox = {
        ...storage.inbox,
        settle(outcomes) {
          delays.push(...outcomes.map((outcome) => (outcome.kind === 'retry' ? outcome.delayMs : undefined)))
          return storage.inbox.settle(outcomes)
        },
        release(leases, options) {
          delays.push(options?.delayMs)
          return storage.inbox.release(leases, options)
        },
      }
      let dispatches = 0
      const pass = processor(
        () =>
          ++dispatches === 1
            ? { kind: 'unavailable', delayMs: delay }
            : { kind: 'failed', failure: { category: 'THROTTLED', code: 'X' }, retryAfterMs: delay },
        { store, backoff: { jitter: 'none', initialDelayMs: 700 } },
      ).processPending()
      await clock.advance(1)
      await pass
      const expected = delay === -1 ? 0 : delay === Number.POSITIVE_INFINITY ? 100 * 365 * 86_400_000 : 700
      expect(delays).toEqual([expected, expected])
    },
  )
})
