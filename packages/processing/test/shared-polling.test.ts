import { describe, expect, it } from '@jest/globals'
import { manualClock } from '@litebus/conformance'
import { sleep } from '@litebus/core/adapter'
import type { MemoryTransaction } from '@litebus/storage-memory'
import type { ProcessorOptions } from '../src/index.ts'
import { benchOn, succeed } from './arrange.ts'

/** Processors that share their polling, each on a store of its own. */
function fleet() {
  const clock = manualClock()
  const sharedPolling = {}
  const scope = new AsyncDisposableStack()
  const join = (
    tookMs: number,
    options: Partial<ProcessorOptions<MemoryTransaction>> = {},
    change: object = {},
  ) => {
    const { storage, processor, add, seen } = benchOn(clock)
    /** The time between the end of each lease call and the start of the next. */
    const gaps: number[] = []
    const state = { endedAt: NaN, hasTraffic: false }
    const store: typeof storage.inbox = {
      ...storage.inbox,
      leaseFeatures: { ...storage.inbox.leaseFeatures, isWatched: true },
      waitForWork: (signal, ms) => sleep(clock, ms, signal),
      async lease(request) {
        gaps.push(clock.monotonic() - state.endedAt)
        if (state.hasTraffic) await add(undefined)
        await sleep(clock, tookMs)
        state.endedAt = clock.monotonic()
        return { ...(await storage.inbox.lease(request)), ...change }
      },
    }
    const subject = processor(succeed, { ...options, store }, { sharedPolling })
    scope.defer(async () => {
      await Promise.all([subject.stop(), clock.advance(1000)])
    })
    return {
      add,
      seen,
      gaps,
      state,
      /** With traffic, each lease call finds one new message. */
      start(hasTraffic = true) {
        state.hasTraffic = hasTraffic
        subject.start()
        return this
      },
    }
  }
  return { clock, join, [Symbol.asyncDispose]: () => scope.disposeAsync() }
}

describe('a processor with sharedPolling', () => {
  it.each([
    { busy: 0, tookMs: 4, restMs: 0 },
    { busy: 1, tookMs: 4, restMs: 4 },
    { busy: 7, tookMs: 4, restMs: 28 },
    { busy: 7, tookMs: 20, restMs: 50 },
  ])('rests $restMs ms after a call of $tookMs ms, beside $busy busy ones', async (given) => {
    await using f = fleet()
    f.join(given.tookMs).start(false)
    for (let n = 0; n < given.busy; n += 1) f.join(given.tookMs).start()
    const { gaps } = f.join(given.tookMs).start()
    await f.clock.advance(500)
    expect(new Set(gaps.slice(-3))).toEqual(new Set([given.restMs]))
  })

  it('no longer rests when the others have run out of work', async () => {
    await using f = fleet()
    const other = f.join(4).start()
    const { gaps } = f.join(4).start()
    await f.clock.advance(100)
    other.state.hasTraffic = false
    await f.clock.advance(200)
    expect(gaps.at(-1)).toBe(0)
  })

  it.each([
    ['without keys', undefined, false, {}],
    ['of one key', 'k', false, {}],
    ['of one key, among new messages', 'k', true, {}],
    ['of one key, leased one at a time', 'k', false, { maxAttempts: 1 }],
  ])('works off a backlog %s as fast as alone', async (_, key, hasTraffic, options) => {
    const handledBeside = async (busy: number): Promise<number> => {
      await using f = fleet()
      for (let n = 0; n < busy; n += 1) f.join(4).start()
      const own = f.join(4, options)
      await own.add(...Array.from({ length: 2000 }, () => key))
      own.start(hasTraffic)
      await f.clock.advance(60)
      return own.seen.length
    }
    const alone = await handledBeside(0)
    expect(alone).toBeGreaterThan(3)
    expect(await handledBeside(7)).toBe(alone)
  })

  it.each([
    ['says nothing about its keys', { keysAreCaughtUp: undefined }],
    ['holds messages back for tenantLimits', { hasLimitedTenants: true }],
    ['holds messages back for a suspect', { withheld: true }],
  ])('does not rest on a store that %s', async (_, change) => {
    await using f = fleet()
    f.join(4).start()
    const { gaps } = f.join(4, {}, change).start()
    await f.clock.advance(100)
    expect(gaps.at(-1)).toBe(0)
  })

  it('counts its rest towards the wait for a delayed message', async () => {
    await using f = fleet()
    for (let n = 0; n < 7; n += 1) f.join(4).start()
    const own = f.join(4, {}, { nextDueInMs: 40, isWatched: true })
    await f.clock.advance(100)
    await own.add(undefined)
    own.start(false)
    await f.clock.advance(100)
    expect(own.gaps[1]).toBe(40)
  })
})
