import { describe, expect, it } from '@jest/globals'
import { bench, gate, succeed } from './arrange.ts'

describe('maxHeldBytes, with bodies of two bytes', () => {
  it.each([
    [1, 1],
    [10, 5],
  ])('of %i lets a processor hold %i at a time until all are done', async (maxHeldBytes, leased) => {
    const { add, clock, processor, seen, storage } = bench()
    await add(...Array<undefined>(20).fill(undefined))
    const end = gate()
    await using subject = processor(() => end.promise.then(succeed), { maxHeldBytes })
    subject.start()
    await clock.advance(5000)
    const counts = await storage.inbox.statusCounts()
    end.open()
    expect(counts).toMatchObject({ leased })
    expect([await subject.drain(), seen.length]).toEqual([true, 20])
  })

  it('is not used up by the messages behind slow keys', async () => {
    const { add, clock, processor, stateOf } = bench()
    for (const key of 'abcdef') await add(...Array<string>(20).fill(key))
    const end = gate()
    await using subject = processor(
      ({ message }) => (message.orderingKey === 'fast' ? succeed() : end.promise.then(succeed)),
      { maxHeldBytes: 40 },
    )
    subject.start()
    await clock.advance(5000)
    const [id = ''] = await add('fast')
    await clock.advance(5000)
    const state = await stateOf(id)
    end.open()
    expect(state).toBe('succeeded')
  })
})
