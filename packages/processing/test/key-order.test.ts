import { describe, expect, it } from '@jest/globals'
import type { DispatchOutcome } from '../src/index.ts'
import { bench, succeed } from './arrange.ts'

const timedOut: DispatchOutcome = { kind: 'failed', failure: { category: 'TIMEOUT', code: 'TIMEOUT' } }

describe('later messages of an ordering key wait for the head message', () => {
  it.each<[string, DispatchOutcome]>([
    ['is released', { kind: 'unavailable', delayMs: 1000 }],
    ['has an unknown outcome', { kind: 'persistFailed' }],
    ['has lost its lease', { kind: 'leaseLost' }],
    ['is retried', timedOut],
  ])('when the head message %s', async (_, outcome) => {
    const { add, processor, seen, stateOf } = bench()
    const [head, behind = ''] = await add('key', 'key')
    await using subject = processor(() => outcome, { concurrency: 1 })
    await subject.processPending()
    expect(seen.map(({ message }) => message.id)).toEqual([head])
    expect(await stateOf(behind)).toBe('awaiting')
  })

  it('when the head message timed out before and the slots for such messages are full', async () => {
    const { add, clock, processor, seen } = bench()
    const [first, head, behind] = await add('other', 'key', 'key')
    const subject = processor(
      ({ message }) => (message.id === behind ? succeed() : new Promise(() => undefined)),
      {
        concurrency: 2,
        executionBudgetMs: 100,
        abortWaitMs: 0,
        backoff: { initialDelayMs: 0 },
      },
    )
    void subject.processPending()
    await clock.advance(200)
    void subject.processPending()
    await clock.advance(200)
    expect(seen.map(({ message }) => message.id)).toEqual([first, head, first])
    await subject.stop()
  })
})
