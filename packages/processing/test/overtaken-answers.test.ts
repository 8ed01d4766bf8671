import { expect, it } from '@jest/globals'
import type { DispatchOutcome } from '../src/index.ts'
import { bench, gate, succeed } from './arrange.ts'

const retry: DispatchOutcome = {
  kind: 'failed',
  failure: { category: 'UNKNOWN', code: 'X' },
  retryAfterMs: 0,
}

it.each<[string, DispatchOutcome]>([
  ['retry', retry],
  ['release', { kind: 'unavailable', delayMs: 0 }],
])(
  'keeps key order when a message is leased again before the response to its %s arrives',
  async (_, outcome) => {
    const { add, clock, processor, seen, storage } = bench()
    const [first] = await add('k')
    const answer = gate()
    const late = (): Promise<void> | undefined => (seen.length === 2 ? answer.promise : undefined)
    const store: typeof storage.inbox = {
      ...storage.inbox,
      settle: (...given) => storage.inbox.settle(...given).finally(late),
      release: (...given) => storage.inbox.release(...given).finally(late),
    }
    const outcomes = [retry, outcome]
    const subject = processor(() => outcomes.shift() ?? succeed(), { store })
    await subject.processPending()
    const passes = [subject.processPending()]
    await clock.advance(1)
    const [second] = await add('k')
    passes.push(subject.processPending())
    await clock.advance(1)
    answer.open()
    await Promise.all(passes)
    expect(seen.map(({ message }) => message.id)).toEqual([first, first, first, second])
    expect(await storage.inbox.statusCounts()).toMatchObject({ awaiting: 0, leased: 0, retryScheduled: 0 })
  },
)
