import { describe, expect, it } from '@jest/globals'
import { sleep, type NewMessage } from '@litebus/core/adapter'
import type { Processor } from '../src/index.ts'
import { bench, gate, succeed, type Bench } from './arrange.ts'

const none = (count: number): undefined[] => Array.from({ length: count }, () => undefined)

/** A message whose lease expired twice because its worker died. */
async function ofDeadWorker({ add, clock, storage }: Bench): Promise<string> {
  const [id = ''] = await add(undefined)
  for (let death = 0; death < 2; death += 1) {
    await storage.another().inbox.lease({ owner: 'dead', limit: 1, leaseMs: 10, maxAttempts: 9 })
    await clock.advance(20)
  }
  return id
}

/** Advances time until a condition holds; returns the elapsed seconds. */
async function secondsUntil({ clock }: Bench, holds: () => boolean): Promise<number> {
  for (let seconds = 0; seconds < 1000; seconds += 1) {
    if (holds()) return seconds
    await clock.advance(1000)
  }
  throw new Error('expected it to happen within 1000 s')
}

async function stop({ clock }: Bench, ...processors: readonly Processor[]): Promise<void> {
  const stopped = Promise.all(processors.map((one) => one.stop({ graceMs: 0, abortWaitMs: 0 })))
  await clock.advance(100)
  await stopped
}

describe('a message of a dead worker', () => {
  it('is processed within a single pass, even when new messages are pending', async () => {
    const subject = bench()
    const id = await ofDeadWorker(subject)
    await subject.add(...none(3))
    const passing = subject.processor(succeed).processPending()
    await subject.clock.advance(100)
    expect(await passing).toMatchObject({ leased: 4, succeeded: 4 })
    expect(await subject.stateOf(id)).toBe('succeeded')
  })

  it('is not processed if a pause is requested during the pass', async () => {
    const subject = bench()
    await ofDeadWorker(subject)
    await subject.add(undefined)
    const processor: Processor = subject.processor(() => {
      void processor.pause()
      return succeed()
    })
    const passing = processor.processPending()
    await subject.clock.advance(100)
    expect(await passing).toMatchObject({ leased: 1 })
  })

  it.each([
    { handlerMs: 7000, withinSeconds: 8 },
    // Several times the `patienceMs` of the suspect gate.
    { handlerMs: 25_000, withinSeconds: 120 },
  ])(
    'waits only for running handlers of $handlerMs ms, not for their whole batch',
    async ({ handlerMs, withinSeconds }) => {
      const subject = bench()
      const { add, clock, processor, seen, stateOf } = subject
      const id = await ofDeadWorker(subject)
      const others = await add(...none(200))
      const slow = processor(
        async ({ suspect }) => {
          if (!suspect) await sleep(clock, handlerMs)
          return succeed()
        },
        { concurrency: 2 },
      )
      slow.start()
      const seconds = await secondsUntil(subject, () => seen.some(({ suspect }) => suspect))
      expect(seconds).toBeLessThanOrEqual(withinSeconds)
      await clock.advance(10)
      expect(await stateOf(id)).toBe('succeeded')
      // Messages released to make way for the suspect used no attempt, and continue.
      await secondsUntil(subject, () => seen.length > 30)
      expect(seen.filter(({ attempt }) => attempt > 1)).toHaveLength(1)
      expect(others).toContain(seen.at(-1)?.message.id)
      await stop(subject, slow)
    },
  )

  it('does not wait for the batch of a processor of the other axis that has no reason to poll', async () => {
    const subject = bench()
    const { clock, processor, seen, storage } = subject
    const messages = none(100).map((_, index): NewMessage => ({
      id: `00000000-0000-7000-8000-${String(index).padStart(12, '0')}`,
      contractName: 'order-placed',
      contractVersion: 1,
      body: new TextEncoder().encode('{}'),
    }))
    await storage.outbox.append(messages)
    const relay = processor(() => sleep(clock, 7000).then(succeed), { concurrency: 2, store: storage.outbox })
    relay.start()
    await clock.advance(100)
    await ofDeadWorker(subject)
    const inbox = processor(succeed)
    inbox.start()
    expect(await secondsUntil(subject, () => seen.some(({ suspect }) => suspect))).toBeLessThanOrEqual(10)
    await stop(subject, relay, inbox)
  })
})

describe('while a suspect waits', () => {
  it('fast messages keep running alongside one that takes an hour', async () => {
    const subject = bench()
    const { add, clock, processor, seen } = subject
    const [long = ''] = await add(undefined)
    const hour = 3_600_000
    const busy = processor(async ({ message }) => {
      if (message.id === long) await sleep(clock, hour)
      return succeed()
    })
    busy.start()
    await clock.advance(10)
    let slowest = 0
    // A worker dies again and again.
    for (let death = 0; death < 5; death += 1) {
      await ofDeadWorker(subject)
      for (let message = 0; message < 10; message += 1) {
        const before = seen.length
        await add(undefined)
        slowest = Math.max(slowest, await secondsUntil(subject, () => seen.length > before))
      }
    }
    // The slow message, the fast messages, and the messages of dead workers.
    await secondsUntil(subject, () => new Set(seen.map(({ message }) => message.id)).size === 1 + 50 + 5)
    expect(slowest).toBeLessThanOrEqual(5)
    await stop(subject, busy)
  })

  it('a busy processor leaves messages that it cannot start soon to other processors', async () => {
    const subject = bench()
    const { add, clock, processor, seen } = subject
    await add(...none(300))
    const slow = [1, 2].map(() => processor(() => sleep(clock, 5000).then(succeed), { concurrency: 4 }))
    const [first, second] = slow
    first?.start()
    await clock.advance(20_000)
    const before = seen.length
    second?.start()
    await clock.advance(100)
    expect(seen.length - before).toBe(4)
    expect((await subject.storage.inbox.statusCounts()).leased).toBeLessThan(50)
    await stop(subject, ...slow)
  })
})

it('reports that it waits for suspects while one of them runs', async () => {
  const { add, clock, processor, storage } = bench()
  await add(undefined, undefined)
  await storage.another().inbox.lease({ owner: 'crashed', limit: 2, leaseMs: 1, maxAttempts: 2 })
  const end = gate()
  await using subject = processor(() => end.promise.then(succeed), { maxAttempts: 2 })
  subject.start()
  await clock.advance(10_000)
  const waiting = subject.report?.()
  end.open()
  await clock.advance(10_000)
  expect([waiting?.waitsForSuspects, subject.report?.().waitsForSuspects]).toEqual([true, undefined])
})
