import { describe, expect, test } from '@jest/globals'
import type { SettlementResult } from '@litebus/core/adapter'
import { eventually } from '../../../../integration-tests/support/services/index.ts'
import { arrange, outbound, untilDelivered } from '../support/arrange.ts'

const pause = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms))

describe('a session that is released as idle', () => {
  test('does not duplicate a message that arrives at that moment, however busy the service is', async () => {
    await using arranged = await arrange(
      { requiresSession: true },
      { sessionIdleMs: 20, entities: [{ name: 'q', sessions: true }] },
    )
    // The SDK waits for 200 ms, then closes the link, losing its held messages.
    arranged.server.faults.drainDelayMs = 2000
    const answers: SettlementResult[] = []
    const { deliveries } = await arranged.receive('q', {}, (delivery) => {
      void pause(300)
        .then(() => delivery.accept())
        .then((answer) => answers.push(answer))
    })
    const sent = Array.from({ length: 6 }, (_, index) => `message-${String(index)}`)
    for (const [index, id] of sent.entries()) {
      await arranged.transport.publisher.publish([outbound(id, { orderingKey: 'key' })])
      await eventually(
        () => {
          expect(answers.length).toBeGreaterThan(index)
        },
        { expectation: `the answer for ${id}` },
      )
      // The session is idle for longer than it is kept.
      await pause(60)
    }
    expect(answers).toEqual(sent.map(() => 'settled'))
    expect(deliveries.map(({ message }) => message.messageId)).toEqual(sent)
    expect(arranged.server.counts('q')).toEqual({ ready: 0, locked: 0, scheduled: 0 })
  })
})

describe('a backlog with more sessions than slots', () => {
  test.each([1, 8])(
    'is received in order by %i slots without waiting for sessionIdleMs',
    async (maxConcurrentSessions) => {
      await using arranged = await arrange(
        { requiresSession: true },
        { sessionIdleMs: 3_600_000, maxConcurrentSessions, entities: [{ name: 'q', sessions: true }] },
      )
      const keys = Array.from({ length: 40 }, (_, index) => `order-${String(index)}/`)
      const idsOf = (key: string) => ['a', 'b', 'c'].map((step) => key + step)
      await arranged.transport.publisher.publish(
        keys.flatMap((orderingKey) => idsOf(orderingKey).map((id) => outbound(id, { orderingKey }))),
      )
      const { deliveries } = await arranged.receive('q', {}, (delivery) => void delivery.accept())
      await untilDelivered(deliveries, 120)
      const ids = deliveries.map(({ message }) => String(message.messageId))
      expect(keys.map((key) => ids.filter((id) => id.startsWith(key)))).toEqual(keys.map(idsOf))
    },
  )
})
