import { describe, expect, it } from '@jest/globals'
import type { Transport } from '@litebus/core'
import type { PublishOutcome } from '@litebus/core/adapter'
import { answering, bench, id, orderPlaced } from './arrange.ts'

const failure = { category: 'DEPENDENCY', code: 'CONNECTION_LOST' } as const

describe('a stop that cancels a message while its destination is probed', () => {
  it.each<[string, PublishOutcome]>([
    ['after a publish without an answer', { status: 'ambiguous', failure }],
    ['after an outage', { status: 'unavailable', failure }],
  ])('releases it, %s', async (_, outcome) => {
    const { clock, outbox, relay, stands, transport } = bench()
    await outbox.enqueue(orderPlaced, { id: '1' }, { messageId: id(1) })
    const answer = Promise.withResolvers<undefined>()
    const slow: Transport = { ...answering(transport, () => outcome), probe: () => answer.promise }
    const subject = relay({ transport: slow, circuitBreaker: { failureThreshold: 1 } })
    subject.start()
    await clock.advance(1000)
    expect(await stands(id(1))).toBe('leased 1')
    const stopped = subject.stop({ graceMs: 0 })
    await clock.advance(1)
    answer.resolve(undefined)
    await clock.advance(1)
    expect(await stopped).toMatchObject({ graceful: true, unresolved: [] })
    expect(await stands(id(1))).toBe('awaiting 0')
  })
})
