import { describe, expect, it } from '@jest/globals'
import { manualClock } from '@litebus/conformance'
import { StoreUnavailableError, type MessageStore } from '@litebus/core'
import { sleep } from '@litebus/core/adapter'
import { bench, benchOn, gate, succeed } from './arrange.ts'

const terms = { leaseMs: 60, heartbeatMs: 15, pollMs: 5, maxAttempts: 3 } as const

describe('a handler that blocks its process for longer than its lease', () => {
  it('runs once, and its success counts', async () => {
    const clock = manualClock()
    // Time in which no timer can fire.
    let blockedMs = 0
    const { add, processor, seen, stateOf } = benchOn({
      ...clock,
      now: () => clock.now() + blockedMs,
      monotonic: () => clock.monotonic() + blockedMs,
    })
    const [id = ''] = await add(undefined)
    const subject = processor(async () => {
      blockedMs += 4 * terms.leaseMs
      await sleep(clock, 4 * terms.pollMs)
      return succeed()
    }, terms)
    subject.start()
    await clock.advance(terms.leaseMs)
    expect(await subject.drain()).toBe(true)
    await subject.stop()
    expect(seen.map(({ attempt }) => attempt)).toEqual([1])
    expect(await stateOf(id)).toBe('succeeded')
  })
})

describe('a handler that outlives its lease while the store is unreachable', () => {
  it('is not started a second time when the store recovers, and its success counts', async () => {
    const { add, clock, processor, seen, stateOf, storage } = bench()
    const [id = ''] = await add(undefined)
    let isDown = false
    const down = <T>(work: () => Promise<T>): Promise<T> =>
      isDown ? Promise.reject(new StoreUnavailableError('down')) : work()
    const store: MessageStore<never> = {
      ...(storage.inbox as unknown as MessageStore<never>),
      renew: (...given) => down(() => storage.inbox.renew(...given)),
      lease: (request) => down(() => storage.inbox.lease(request)),
    }
    const end = gate()
    const subject = processor(
      async () => {
        await end.promise
        return succeed()
      },
      { store: store as unknown as typeof storage.inbox, leaseMs: 1000, heartbeatMs: 400 },
    )
    subject.start()
    await clock.advance(1)
    isDown = true
    await clock.advance(5000)
    isDown = false
    await clock.advance(10_000)
    expect(seen).toHaveLength(1)
    end.open()
    await clock.advance(1)
    expect(await stateOf(id)).toBe('succeeded')
    const stopped = subject.stop()
    await clock.advance(1)
    await stopped
  })
})

describe('a message leased again by the process that still runs it', () => {
  it.each([
    ['before the handler has ended', 'answered'],
    ['while its success is being stored', 'under way'],
  ])('%s runs once, and its success counts', async (_when, secondLease) => {
    const { add, clock, processor, seen, storage } = bench()
    const [id = ''] = await add(undefined)
    const [end, answer] = [gate(), gate()]
    let calls = 0
    const store: MessageStore<never> = {
      ...(storage.inbox as unknown as MessageStore<never>),
      async lease(request) {
        calls += 1
        // The lease expires in the store during a stall that the process has not noticed.
        const batch = await storage.inbox.lease({ ...request, leaseMs: calls === 1 ? 10 : request.leaseMs })
        if (batch.envelopes.length > 0 && calls > 1 && secondLease === 'under way') await answer.promise
        return batch
      },
    }
    const subject = processor(() => end.promise.then(succeed), {
      store: store as unknown as typeof storage.inbox,
      pollMs: 5,
    })
    subject.start()
    await clock.advance(30)
    expect((await storage.inbox.get(id))?.attempts).toBe(2)
    end.open()
    await clock.advance(1)
    answer.open()
    await clock.advance(1)
    expect(await storage.inbox.get(id)).toMatchObject({ state: 'succeeded' })
    expect(seen).toHaveLength(1)
    await subject.stop()
  })
})

describe('a message that reuses the sequence number of a running message lost in a failover', () => {
  it('is dispatched, and is not completed by the running handler', async () => {
    const { add, clock, processor, seen, storage } = bench()
    const [lost = ''] = await add(undefined)
    const store: typeof storage.inbox = {
      ...storage.inbox,
      async lease(request) {
        const batch = await storage.inbox.lease(request)
        const envelopes = batch.envelopes.map((envelope) => ({
          ...envelope,
          attempt: 2,
          lease: { ...envelope.lease, sequence: '1' },
        }))
        return { ...batch, envelopes }
      },
    }
    const end = gate()
    const subject = processor(() => end.promise.then(succeed), { store })
    const passes = [subject.processPending()]
    await clock.advance(1)
    const [next] = await add(undefined)
    passes.push(subject.processPending())
    await clock.advance(1)
    end.open()
    await Promise.all(passes)
    expect(seen.map(({ message }) => message.id)).toEqual([lost, next])
  })
})
