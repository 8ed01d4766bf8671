import { describe, expect, it } from '@jest/globals'
import type { LeaseBatch } from '@litebus/core/adapter'
import { bench, gate, succeed, type Bench } from './arrange.ts'

/** A test inbox whose next lease call runs immediately, but returns its result only when the test allows. */
function slowLook({ storage }: Bench): {
  readonly store: Bench['storage']['inbox']
  readonly looked: Promise<void>
  readonly answer: () => void
} {
  const looked = gate()
  const answered = gate()
  let isFirst = true
  return {
    looked: looked.promise,
    answer: answered.open,
    store: {
      ...storage.inbox,
      async lease(request): Promise<LeaseBatch> {
        const batch = await storage.inbox.lease(request)
        if (isFirst) {
          isFirst = false
          looked.open()
          await answered.promise
        }
        return batch
      },
    },
  }
}

describe('drain', () => {
  it('does not mistake a batch withheld by the suspect gate for an empty store', async () => {
    const { add, clock, processor, storage, stateOf } = bench()
    await storage.outbox.append([
      {
        id: '0198c0de-0000-7000-8000-000000000001',
        contractName: 'c',
        contractVersion: 1,
        body: new Uint8Array(),
      },
    ])
    await storage.outbox.lease({ owner: 'gone', limit: 1, leaseMs: 20, maxAttempts: 9 })
    await clock.advance(30)
    const { envelopes } = await storage.outbox.lease({ owner: 'x', limit: 1, leaseMs: 9000, maxAttempts: 2 })
    expect(envelopes).toMatchObject([{ suspect: true }])
    const [id = ''] = await add(undefined)
    const subject = processor(succeed)
    subject.start()
    const drained = subject.drain()
    for (let round = 0; round < 4; round += 1) await clock.advance(1000)
    expect([subject.state, await stateOf(id)]).toEqual(['draining', 'awaiting'])
    await storage.outbox.settle(envelopes.map(({ lease }) => ({ kind: 'succeeded', lease })))
    await clock.advance(1000)
    expect([await drained, await stateOf(id)]).toEqual([true, 'succeeded'])
    await subject.stop()
  })

  it('polls again if the last poll began before the drain request', async () => {
    const setup = bench()
    const { add, clock, processor, stateOf } = setup
    const { store, looked, answer } = slowLook(setup)
    const subject = processor(succeed, { store })
    subject.start()
    const first = subject.drain()
    await looked
    const [id = ''] = await add(undefined)
    const second = subject.drain()
    answer()
    await clock.advance(10)
    expect([await first, await second, await stateOf(id)]).toEqual([true, true, 'succeeded'])
    await subject.stop()
  })

  it('still resolves with true if a resume coincides with its completion', async () => {
    const { clock, processor } = bench()
    const subject = processor(succeed)
    subject.start()
    const drained = subject.drain()
    while (subject.state === 'draining') await Promise.resolve()
    subject.resume()
    await clock.advance(1)
    expect(await drained).toBe(true)
    await subject.stop()
  })
})

describe('pause', () => {
  it('resolves when a stop abandons the running handler', async () => {
    const { add, clock, processor } = bench()
    await add(undefined)
    const subject = processor(() => new Promise(() => undefined))
    subject.start()
    await clock.advance(1)
    const paused = subject.pause()
    const stopped = subject.stop({ graceMs: 0, abortWaitMs: 20 })
    await clock.advance(50)
    expect((await stopped).unresolved).toHaveLength(1)
    await expect(paused).resolves.toBeUndefined()
  })

  it('resolves when a stop abandons a hung lease call', async () => {
    const setup = bench()
    const { clock, processor } = setup
    const { store, looked } = slowLook(setup)
    const subject = processor(succeed, { store })
    subject.start()
    await looked
    const paused = subject.pause()
    const stopped = subject.stop({ graceMs: 10, abortWaitMs: 10 })
    await clock.advance(20)
    expect((await stopped).graceful).toBe(false)
    await expect(paused).resolves.toBeUndefined()
  })

  it('resolves on resume, however busy the processor is', async () => {
    const { add, clock, processor } = bench()
    await add(undefined)
    const end = gate()
    const subject = processor(() => end.promise.then(succeed))
    subject.start()
    await clock.advance(1)
    const paused = subject.pause()
    subject.resume()
    await expect(paused).resolves.toBeUndefined()
    end.open()
    await subject.stop()
  })
})

describe('stop', () => {
  it('runs once even if a handler calls stop again from its abort listener', async () => {
    const { add, clock, processor } = bench()
    await add(undefined)
    const again = gate<unknown>()
    const subject = processor(
      (_envelope, { stopping }) =>
        new Promise((resolve) => {
          stopping.addEventListener('abort', () => {
            again.open(subject.stop())
            resolve(succeed())
          })
        }),
    )
    subject.start()
    await clock.advance(1)
    const stopped = subject.stop()
    await clock.advance(1)
    expect(await again.promise).toBe(await stopped)
  })

  it('releases rows that a lease call returns after the stop has finished', async () => {
    const setup = bench()
    const { add, clock, processor, seen, stateOf } = setup
    const [id = ''] = await add(undefined)
    const { store, looked, answer } = slowLook(setup)
    const subject = processor(succeed, { store })
    subject.start()
    await looked
    const stopped = subject.stop({ graceMs: 10, abortWaitMs: 10 })
    await clock.advance(20)
    await stopped
    expect(await stateOf(id)).toBe('leased')
    answer()
    await clock.advance(1)
    expect([await stateOf(id), seen.length]).toEqual(['awaiting', 0])
  })
})
