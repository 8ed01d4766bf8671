import { describe, expect, it } from '@jest/globals'
import { StoreUnavailableError } from '@litebus/core'
import { bench, gate, succeed } from './arrange.ts'

describe('a lease that cannot be renewed', () => {
  it('aborts its handler at local lease expiry, not at the next heartbeat', async () => {
    const { add, clock, processor, storage } = bench()
    await add('key')
    const store: typeof storage.inbox = {
      ...storage.inbox,
      renew: () => Promise.reject(new StoreUnavailableError('down')),
    }
    const end = gate()
    let signal: AbortSignal | undefined
    const subject = processor(
      (_, context) => {
        signal = context.signal
        return end.promise.then(succeed)
      },
      { store, leaseMs: 50_000, heartbeatMs: 15_000 },
    )
    const pass = subject.processPending()
    await clock.advance(49_999)
    expect(signal?.aborted).toBe(false)
    // From here on others can lease it, and those behind it.
    await clock.advance(1)
    expect(signal?.aborted).toBe(true)
    end.open()
    await pass
    await subject.stop()
  })
})

describe('an expired lease that no other worker has taken', () => {
  const terms = { leaseMs: 1000, heartbeatMs: 400 }

  it.each(['the next heartbeat', 'the next lease call'])(
    'is renewed by %s after a process stall',
    async (by) => {
      const { add, clock, processor, storage } = bench()
      const [id = ''] = await add(undefined)
      let stoodMs = 0
      const store: typeof storage.inbox = {
        ...storage.inbox,
        // Expired in the store as well.
        lease: (request) => storage.inbox.lease({ ...request, leaseMs: 1 }),
      }
      const end = gate()
      let signal: AbortSignal | undefined
      const subject = processor(
        (_, context) => {
          signal = context.signal
          return end.promise.then(succeed)
        },
        { ...terms, store, clock: { ...clock, monotonic: () => clock.monotonic() + stoodMs } },
      )
      const pass = subject.processPending()
      await clock.advance(10)
      stoodMs = 5000
      await (by === 'the next heartbeat' ? clock.advance(terms.heartbeatMs) : subject.processPending())
      expect(signal?.aborted).toBe(false)
      expect(await storage.inbox.get(id)).toMatchObject({ state: 'leased', attempts: 1 })
      end.open()
      await pass
      await subject.stop()
    },
  )
})
