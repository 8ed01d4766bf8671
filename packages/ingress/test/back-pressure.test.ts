import { describe, expect, it } from '@jest/globals'
import { StoreUnavailableError } from '@litebus/core'
import { memoryTransport } from '@litebus/transport-memory'
import { afterStart, bench, gate } from './arrange.ts'

/** Options with explicit `undefined` values, as untyped callers pass them. */
const definedByNobody = { budgetMs: undefined } as unknown as { budgetMs: number }

describe('backlog', () => {
  it('pauses intake above high, resumes below low, and keeps its state in between', async () => {
    const parts = bench()
    let pending = 0
    const subject = parts.ingress({
      backlog: { high: 100, low: 10, intervalMs: 1000, pendingCount: () => Promise.resolve(pending) },
    })
    await subject.start()
    await parts.clock.advance(1)
    const states: string[] = []
    for (pending of [100, 101, 50, 10, 9, 50]) {
      await parts.clock.advance(1000)
      states.push(subject.state)
    }
    expect(states).toEqual(['consuming', 'paused', 'paused', 'paused', 'consuming', 'consuming'])
    await subject.stop()
  })

  it.each([
    ['cannot be counted', { pendingCount: true, probe: false }],
    ['has a failing probe', { pendingCount: false, probe: true }],
  ])('pauses while the store %s', async (_name, failing) => {
    const parts = bench()
    let down = true
    const fail = (fails: boolean): Promise<void> =>
      fails && down ? Promise.reject(new StoreUnavailableError('down')) : Promise.resolve()
    const subject = parts.ingress({
      probe: () => fail(failing.probe),
      backlog: {
        high: 10,
        low: 5,
        pendingCount: async () => {
          await fail(failing.pendingCount)
          return 0
        },
      },
    })
    await subject.start()
    await parts.clock.advance(1)
    expect(subject.pausedBy).toEqual(['backlog'])
    down = false
    await parts.clock.advance(1000)
    expect(subject.state).toBe('consuming')
    await subject.stop()
  })

  it.each([
    ['count', { pendingCount: true, probe: false }],
    ['probe', { pendingCount: false, probe: true }],
  ])('pauses after executionBudgetMs while a %s hangs, and tries again', async (_name, hangs) => {
    const parts = bench()
    let silent = true
    let asked = 0
    const answer = <T>(never: boolean, value: T): Promise<T> => {
      if (!never) return Promise.resolve(value)
      asked += 1
      return silent ? new Promise<T>(() => undefined) : Promise.resolve(value)
    }
    const subject = parts.ingress({
      executionBudgetMs: 2000,
      probe: afterStart(() => answer(hangs.probe, undefined)),
      backlog: { high: 10, low: 5, intervalMs: 500, pendingCount: () => answer(hangs.pendingCount, 0) },
    })
    await subject.start()
    await parts.clock.advance(1999)
    expect([subject.pausedBy, asked]).toEqual([[], 1])
    await parts.clock.advance(1)
    expect(subject.pausedBy).toEqual(['backlog'])
    await parts.clock.advance(2500)
    expect([subject.pausedBy, asked]).toEqual([['backlog'], 2])
    silent = false
    await parts.clock.advance(500)
    expect([subject.state, asked]).toEqual(['consuming', 3])
    await subject.stop()
  })

  it('logs a failing count once per run of failures', async () => {
    const parts = bench([{ name: 'billing', deadLetter: 'billing.dead' }])
    let isBroken = true
    const pendingCount = () => (isBroken ? Promise.reject(new TypeError('a bug')) : Promise.resolve(0))
    const subject = parts.ingress({ backlog: { high: 10, low: 5, pendingCount } })
    await subject.start()
    for (isBroken of [true, false, true]) await parts.clock.advance(5000)
    const line = { level: 'error', fields: { source: 'billing', error: 'TypeError' } }
    expect(parts.logged).toMatchObject([line, line])
    await subject.stop()
    await parts.clock.advance(5000)
    expect(parts.logged).toHaveLength(2)
  })

  it('does not delay a stop when its count hangs', async () => {
    const parts = bench()
    const pendingCount = (): Promise<number> => new Promise(() => undefined)
    const subject = parts.ingress({ backlog: { high: 10, low: 5, pendingCount } })
    await subject.start()
    await parts.clock.advance(1)
    const stopped = subject.stop()
    await parts.clock.advance(1)
    expect(await stopped).toMatchObject({ outcome: 'graceful', elapsedMs: 0 })
  })

  it('is not polled after a failed start, and by only one loop after the next start', async () => {
    const parts = bench()
    let counts = 0
    const subject = parts.ingress({
      source: 'late',
      backlog: { high: 10, low: 5, pendingCount: () => Promise.resolve(++counts) },
    })
    for (let tries = 0; tries < 3; tries++) {
      await expect(subject.start()).rejects.toMatchObject({ code: 'TOPOLOGY_MISMATCH' })
    }
    await parts.clock.advance(10_000)
    expect(counts).toBe(0)
    parts.broker.declareQueue({ name: 'late' })
    await subject.start()
    await expect(subject.start()).rejects.toMatchObject({ code: 'INVALID_OPERATION' })
    await parts.clock.advance(10_000)
    expect(counts).toBe(11)
    await subject.stop()
  })

  it('is no longer polled after a stop', async () => {
    const parts = bench()
    let counts = 0
    const pendingCount = (): Promise<number> => Promise.resolve(++counts)
    const subject = parts.ingress({ backlog: { high: 1000, low: 5, pendingCount } })
    await subject.start()
    await parts.clock.advance(1)
    await subject.stop()
    const before = counts
    await parts.clock.advance(60_000)
    expect(counts).toBe(before)
  })
})

describe('intake', () => {
  it('never exceeds maxInFlightMessages, however slow the store is', async () => {
    const parts = bench()
    const end = gate()
    parts.before = () => end.promise.then(() => undefined)
    const subject = parts.ingress({ maxInFlightMessages: 4 })
    parts.order(...Array.from({ length: 100 }, (_, index) => String(index)))
    await subject.start()
    await parts.clock.advance(1000)
    expect(parts.broker.count('billing')).toEqual({ ready: 96, unsettled: 4, delayed: 0 })
    end.open()
    await parts.clock.advance(1)
    expect(subject.counts().acked).toBe(100)
    await subject.stop()
  })

  it('stays paused until both the operator pause and the backlog pause have ended', async () => {
    const parts = bench()
    let pending = 20
    const subject = parts.ingress({
      backlog: { high: 10, low: 5, pendingCount: () => Promise.resolve(pending) },
    })
    await subject.start()
    await parts.clock.advance(1)
    subject.pause()
    expect(subject.pausedBy).toEqual(['backlog', 'operator'])
    pending = 0
    await parts.clock.advance(1000)
    parts.order('a')
    await parts.clock.advance(1)
    expect([subject.pausedBy, subject.counts().deliveries]).toEqual([['operator'], 0])
    subject.resume()
    await parts.clock.advance(1)
    expect(subject.counts().acked).toBe(1)
    await subject.stop()
  })
})

describe('a subscription that is lost', () => {
  it('is retried indefinitely every retryPollIntervalMs, with event 3002', async () => {
    const parts = bench()
    const subject = parts.ingress({ retryPollIntervalMs: 2000 })
    await subject.start()
    parts.broker.deleteQueue('billing')
    await parts.clock.advance(11_000)
    expect(parts.events().filter((id) => id === 3002).length).toBeGreaterThanOrEqual(4)
    expect(parts.logged.find(({ fields }) => fields.eventId === 3002)?.level).toBe('warn')
    parts.broker.declareQueue({ name: 'billing' })
    await parts.clock.advance(2000)
    parts.order('a')
    await parts.clock.advance(1)
    expect(subject.counts().acked).toBe(1)
    await subject.stop()
  })
})

it('fails the health probe once its transport is closed', async () => {
  const parts = bench()
  const transport = memoryTransport({ broker: parts.broker })
  const subject = parts.ingress({ transport })
  await subject.start()
  await transport.close()
  expect(subject.state).toBe('stopped')
  await expect(subject.probe()).rejects.toMatchObject({ code: 'TRANSPORT_UNAVAILABLE' })
  await subject.stop()
})

describe('stopping', () => {
  it.each([[undefined], [{}], [definedByNobody]])(
    'with %p takes as long as the default budget',
    async (options) => {
      const parts = bench()
      parts.before = () => new Promise(() => undefined)
      const subject = parts.ingress({ executionBudgetMs: 600_000 })
      parts.order('a')
      await subject.start()
      await parts.clock.advance(1)
      const stopped = subject.stop(options)
      await parts.clock.advance(30_001)
      expect(await stopped).toMatchObject({ outcome: 'incomplete', elapsedMs: 30_000, unsettled: 1 })
    },
  )

  it('lets in-flight writes finish and be acknowledged, and leaves unstarted messages in the queue', async () => {
    const parts = bench()
    const end = gate()
    parts.before = () => end.promise.then(() => undefined)
    const subject = parts.ingress({ maxInFlightMessages: 2 })
    parts.order('a', 'b', 'c', 'd')
    await subject.start()
    await parts.clock.advance(1)
    const stopped = subject.stop()
    await parts.clock.advance(100)
    end.open()
    await parts.clock.advance(1)
    const report = await stopped
    expect(report).toMatchObject({
      outcome: 'graceful',
      settlements: { deliveries: 2, acked: 2, inFlight: 0 },
    })
    expect(parts.broker.count('billing').ready).toBe(2)
    expect(await parts.rows()).toHaveLength(2)
  })

  it('meets its deadline when the store hangs, and reports the unresolved messages', async () => {
    const parts = bench()
    parts.before = () => new Promise(() => undefined)
    const subject = parts.ingress()
    parts.order('a')
    await subject.start()
    await parts.clock.advance(1)
    const stopped = subject.stop({ budgetMs: 3000 })
    await parts.clock.advance(3000)
    expect(await stopped).toMatchObject({ outcome: 'incomplete', elapsedMs: 3000, unresolved: ['a'] })
    expect(parts.broker.count('billing').ready).toBe(1)
  })
})
