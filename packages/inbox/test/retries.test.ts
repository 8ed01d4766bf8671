import { describe, expect, it } from '@jest/globals'
import { defineHandler, retry } from '@litebus/core'
import { bench, orderPlaced } from './arrange.ts'

const day = 86_400_000

describe('the delay that a handler asks for', () => {
  it.each([
    ['is kept beyond the range of timers', 60 * day, 60 * day],
    ['falls back to the backoff if it is NaN, as from a missing header', Number.NaN, 1000],
  ])('%s', async (_, afterMs, dueInMs) => {
    const { clock, processor, row, store } = bench()
    const id = await store({ id: '1' })
    const handle = () => retry({ code: 'LATER', afterMs })
    await using worker = processor([defineHandler({ contract: orderPlaced, handle })])
    await worker.processPending()
    expect((await row(id))?.dueAt).toEqual(new Date(clock.now() + dueInMs))
  })
})
