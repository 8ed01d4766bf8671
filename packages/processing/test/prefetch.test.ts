import { describe, expect, it, jest } from '@jest/globals'
import { silentLogger } from '@litebus/core'
import { uuidV7 } from '@litebus/core/internal'
import { sleep } from '@litebus/core/adapter'
import { createProcessor } from '../src/index.ts'
import { bench, gate, succeed } from './arrange.ts'

const keys = (count: number, keyOf: (index: number) => string | undefined = () => undefined) =>
  Array.from({ length: count }, (_, index) => keyOf(index))

describe('prefetched messages that do not start soon', () => {
  it.each([
    ['without keys', keys(16)],
    ['with keys', keys(32, (index) => `key-${String(index % 16)}`)],
  ])('go to an idle instance, and are released only once: %s', async (_, messages) => {
    const { add, clock, processor, seen, storage } = bench()
    await add(...messages)
    const end = gate()
    const release = jest.spyOn(storage.inbox, 'release')
    await using busy = processor(() => end.promise.then(succeed))
    await using idle = processor(() => end.promise.then(succeed))
    busy.start()
    await clock.advance(5000)
    release.mockClear()
    await clock.advance(60_000)
    idle.start()
    await clock.advance(10)
    end.open()
    expect(seen.map(({ attempt }) => attempt)).toEqual(Array(16).fill(1))
    expect(release).not.toHaveBeenCalled()
  })

  it('are prefetched again when the handlers have become fast', async () => {
    const { add, clock, processor, seen, storage } = bench()
    await add(...keys(600))
    const lease = jest.spyOn(storage.inbox, 'lease')
    await using subject = processor(() => sleep(clock, seen.length <= 8 ? 5000 : 1).then(succeed))
    subject.start()
    await clock.advance(6000)
    expect(seen).toHaveLength(600)
    expect(lease.mock.lastCall?.[0].limit).toBe(100)
  })
})

describe('the run of an ordering key', () => {
  it.each([1000, 5000])('gives way to an urgent message if its handlers take %i ms', async (ms) => {
    const { add, clock, processor, seen, storage } = bench()
    await add(...keys(2000, (index) => `key-${String(Math.floor(index / 100))}`))
    const subject = processor(() => sleep(clock, ms).then(succeed))
    subject.start()
    await clock.advance(6000)
    const before = seen.length
    const id = uuidV7()
    await storage.inbox.append([
      { id, contractName: 'order-placed', contractVersion: 1, body: new Uint8Array(), priority: 'high' },
    ])
    await clock.advance(10_000)
    await Promise.all([subject.stop(), clock.advance(ms)])
    expect(seen.slice(before).map(({ message }) => message.id)).toContain(id)
  })

  it('stays whole while a slot is free', async () => {
    const { add, clock, processor, seen, storage } = bench()
    await add(...keys(8, () => 'key'))
    const release = jest.spyOn(storage.inbox, 'release')
    await using subject = processor(() => sleep(clock, 5000).then(succeed))
    subject.start()
    await clock.advance(41_000)
    expect(seen).toHaveLength(8)
    expect(release).not.toHaveBeenCalled()
  })
})

describe('crashes dead-letter no message that has not started', () => {
  const cases = [1, 2, 3].flatMap((maxAttempts) =>
    ['processor', 'handler'].flatMap((of) => [undefined, 'key'].map((key) => ({ maxAttempts, of, key }))),
  )
  it.each(cases)('with $maxAttempts attempts of the $of, and key $key', async ({ maxAttempts, of, key }) => {
    const { add, clock, storage } = bench()
    await add(...keys(6, () => key))
    const started = new Set<string>()
    const override = { maxAttempts }
    const never = () => new Promise<never>(() => undefined)
    for (let crash = 0; crash < 12; crash++) {
      const subject = createProcessor({
        // No write after the lease arrives, as if the first handler had ended the process.
        store: { ...storage.another().inbox, release: never, renew: never },
        clock,
        logger: silentLogger,
        onKeyDeadLetter: 'skip',
        concurrency: 2,
        ...(of === 'processor' && override),
        dispatcher: {
          ...(of === 'handler' && { overrides: { all: [override], of: () => override } }),
          dispatch({ message }) {
            started.add(message.id)
            return never()
          },
        },
      })
      subject.start()
      await clock.advance(3000)
      await Promise.all([subject.stop({ graceMs: 0, abortWaitMs: 0 }), clock.advance(61_000)])
    }
    const { records } = await storage.inbox.query({ states: ['parked'] })
    expect(records).not.toEqual([])
    expect(records.filter(({ message }) => !started.has(message.id))).toHaveLength(0)
  })
})
