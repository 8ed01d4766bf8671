import { describe, expect, it } from '@jest/globals'
import { bench, gate, succeed } from './arrange.ts'

const budget = { executionBudgetMs: 1000, abortWaitMs: 500, leaseMs: 2000, heartbeatMs: 800 }
const forever = (): Promise<never> => new Promise(() => undefined)

describe('the execution budget', () => {
  it('aborts an overdue dispatch, and accepts its success within abortWaitMs', async () => {
    const { add, clock, processor, stateOf } = bench()
    const [id = ''] = await add(undefined)
    const pass = processor(
      (_envelope, { signal }) =>
        new Promise((resolve) => {
          signal.addEventListener('abort', () => {
            resolve(succeed())
          })
        }),
      budget,
    ).processPending()
    await clock.advance(999)
    expect(await stateOf(id)).toBe('leased')
    await clock.advance(1)
    expect((await pass).succeeded).toBe(1)
  })

  it('counts an error thrown after the abort as a timeout', async () => {
    const { add, clock, processor, storage } = bench()
    const [id = ''] = await add(undefined)
    const pass = processor(
      (_envelope, { signal }) =>
        new Promise((_resolve, reject) => {
          signal.addEventListener('abort', () => {
            reject(signal.reason as Error)
          })
        }),
      budget,
    ).processPending()
    await clock.advance(1000)
    expect(await pass).toMatchObject({ failed: 1 })
    expect((await storage.inbox.get(id))?.failures).toMatchObject([
      { category: 'TIMEOUT', code: 'EXECUTION_BUDGET_EXCEEDED' },
    ])
  })

  it('abandons a hung dispatch: frees its slot, fails its attempt and ends its lease', async () => {
    const { add, clock, processor, seen, storage, logged } = bench()
    const [endless = '', other = ''] = await add(undefined, undefined)
    let givenUp = false
    const pass = processor(
      ({ message }, context) => {
        if (message.id !== endless) return succeed()
        context.givenUp.addEventListener('abort', () => {
          givenUp = true
        })
        return forever()
      },
      { ...budget, concurrency: 1 },
    ).processPending()
    await clock.advance(1499)
    expect([givenUp, seen.length]).toEqual([false, 1])
    await clock.advance(1)
    expect(await pass).toMatchObject({ failed: 1, succeeded: 1 })
    expect(givenUp).toBe(true)
    expect(await storage.inbox.get(endless)).toMatchObject({
      state: 'retryScheduled',
      failures: [{ category: 'TIMEOUT', code: 'EXECUTION_BUDGET_EXCEEDED' }],
    })
    expect((await storage.inbox.get(other))?.state).toBe('succeeded')
    expect(logged).toContain('aborting a dispatch failed')
  })

  it('ignores the result of an abandoned dispatch', async () => {
    const { add, clock, processor, storage } = bench()
    const [id = ''] = await add(undefined)
    const late = gate()
    const subject = processor(() => late.promise.then(succeed), { ...budget, maxAttempts: 1 })
    const pass = subject.processPending()
    await clock.advance(1500)
    expect(await pass).toMatchObject({ deadLettered: 1 })
    late.open()
    await clock.advance(10)
    expect((await storage.inbox.get(id))?.state).toBe('parked')
    expect((await subject.stop()).graceful).toBe(true)
  })

  it('keeps retries of hung messages from filling every slot, and warns when all slots are stuck', async () => {
    const { add, clock, logged, processor, seen } = bench()
    const stuck = new Set(await add(...Array.from({ length: 8 }, () => undefined)))
    const subject = processor(({ message }) => (stuck.has(message.id) ? forever() : succeed()), {
      maxAttempts: 1000,
    })
    subject.start()
    // On its first attempt, each message keeps its slot for the whole budget.
    for (let minute = 0; minute < 16; minute++) await clock.advance(60_000)
    expect(logged.some((line) => line.startsWith('every dispatch has been running'))).toBe(true)
    let slowest = 0
    for (let minute = 0; minute < 60; minute++) {
      const [id] = await add(undefined)
      const before = clock.monotonic()
      while (!seen.some(({ message }) => message.id === id)) await clock.advance(1000)
      slowest = Math.max(slowest, clock.monotonic() - before)
      await clock.advance(60_000)
    }
    expect(slowest).toBeLessThanOrEqual(5000)
    const stopped = subject.stop({ graceMs: 0, abortWaitMs: 0 })
    await clock.advance(1)
    await stopped
  })

  it('eventually dead-letters a message whose handler never ends', async () => {
    const { add, clock, processor, stateOf } = bench()
    const [id = ''] = await add(undefined)
    const subject = processor(forever, { ...budget, maxAttempts: 3, pollMs: 100 })
    subject.start()
    await clock.advance(20_000)
    expect(await stateOf(id)).toBe('parked')
    await subject.stop()
  })

  it('frees the slot of a dispatch that keeps running after its lease is lost', async () => {
    const { add, clock, processor, storage } = bench()
    await add(undefined, undefined)
    const store: typeof storage.inbox = {
      ...storage.inbox,
      renew: (leases) => Promise.resolve(leases.map((_, index) => (index === 0 ? 'lost' : 'renewed'))),
    }
    let calls = 0
    const pass = processor(() => (++calls === 1 ? forever() : succeed()), {
      ...budget,
      executionBudgetMs: 60_000,
      concurrency: 1,
      store,
    }).processPending()
    await clock.advance(800 + 500)
    expect(await pass).toMatchObject({ leaseLost: 1, succeeded: 1 })
  })

  it('lets a suspect run although a handler never ends', async () => {
    const { add, clock, processor, storage, stateOf } = bench()
    const [suspect = ''] = await add(undefined)
    await storage.another().inbox.lease({ owner: 'dead', limit: 1, leaseMs: 100, maxAttempts: 10 })
    const [endless = ''] = await add(undefined)
    const subject = processor(({ message }) => (message.id === endless ? forever() : succeed()), {
      ...budget,
      maxAttempts: 100,
      pollMs: 100,
    })
    subject.start()
    await clock.advance(3000)
    expect(await stateOf(suspect)).toBe('succeeded')
    const stopped = subject.stop({ graceMs: 0, abortWaitMs: 0 })
    await clock.advance(1)
    await stopped
  })

  it('is not enforced after a stop aborts a dispatch, which is reported as unresolved', async () => {
    const { add, clock, processor, stateOf } = bench()
    const [id = ''] = await add(undefined)
    let givenUp = false
    const subject = processor(
      (_envelope, context) => {
        context.givenUp.addEventListener('abort', () => {
          givenUp = true
        })
        return forever()
      },
      { ...budget, executionBudgetMs: 10_000 },
    )
    const pass = subject.processPending()
    await clock.advance(1)
    const stopped = subject.stop({ graceMs: 100, abortWaitMs: 2000 })
    await clock.advance(2100)
    expect((await stopped).unresolved.map(({ messageId }) => messageId)).toEqual([id])
    expect(await pass).toMatchObject({ failed: 0, persistFailed: 0, unfinished: 1 })
    expect([givenUp, await stateOf(id)]).toEqual([true, 'leased'])
  })
})
