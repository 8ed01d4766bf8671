import { describe, expect, it } from '@jest/globals'
import { bench, gate, succeed } from './arrange.ts'

describe('a queued message whose lease was lost, and that this processor has leased again', () => {
  it('is released for a retry instead of staying leased without a handler', async () => {
    const { add, clock, processor, stateOf, storage } = bench()
    const [, queued = ''] = await add(undefined, undefined)
    let calls = 0
    const store: typeof storage.inbox = {
      ...storage.inbox,
      // The first leases end early, as if the process had been disconnected and presumed dead.
      lease: (request) => storage.inbox.lease({ ...request, leaseMs: ++calls === 1 ? 10 : request.leaseMs }),
    }
    const end = gate()
    const subject = processor(() => end.promise.then(succeed), { store, concurrency: 1 })
    const passes = [subject.processPending()]
    await clock.advance(20)
    const taken = await storage.inbox.lease({ owner: 'other', limit: 2, leaseMs: 60_000, maxAttempts: 10 })
    // A heartbeat finds the loss.
    await clock.advance(15_000)
    await storage.inbox.release(taken.envelopes.map(({ lease }) => lease))
    passes.push(subject.processPending())
    await clock.advance(1)
    end.open()
    await Promise.all(passes)
    expect(await stateOf(queued)).toBe('retryScheduled')
    await subject.stop()
  })
})
