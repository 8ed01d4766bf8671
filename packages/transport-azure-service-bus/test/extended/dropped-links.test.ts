import { describe, expect, test } from '@jest/globals'
import type { SettlementResult } from '@litebus/core/adapter'
import { eventually } from '../../../../integration-tests/support/services/index.ts'
import { arrange, outbound, type Arrangement } from '../support/arrange.ts'

const drops = 20
const keys = 10
const together = 50

/** The same faults in every run. */
function seeded(seed: number): () => number {
  let state = seed
  return () => {
    state = (state * 48_271) % 2_147_483_647
    return state / 2_147_483_647
  }
}

/** Publishes numbered messages until `enough`, each until it is confirmed, and returns their count. */
async function publishUntil({ transport }: Arrangement, enough: () => boolean): Promise<number> {
  let next = 0
  while (!enough()) {
    let left = Array.from({ length: together }, (_, offset) =>
      outbound(String(next + offset), { orderingKey: `key-${String((next + offset) % keys)}` }),
    )
    next += together
    while (left.length > 0) {
      const outcomes = await transport.publisher.publish(left)
      left = left.filter((_, slot) => outcomes[slot]?.status !== 'confirmed')
    }
  }
  return next
}

describe('links and connections dropped 20 times under load', () => {
  test.each([
    ['queue', false],
    ['session queue', true],
  ])(
    'lose nothing of a %s, keep the order of sessions, and leave no settlement without an answer',
    async (_kind, sessions) => {
      await using arranged = await arrange(
        { requiresSession: sessions, maxDeliveryCount: 1000 },
        {
          entities: [{ name: 'q', sessions, maxDeliveryCount: 1000 }],
          sessionIdleMs: 50,
          maxConcurrentSessions: keys,
          // Longer than the test timeout, so that relying on the SDK's timeout fails the test.
          clientOptions: { retryOptions: { timeoutInMs: 600_000 } },
        },
      )
      const handled = new Set<number>()
      const lastOf = new Map<string, number>()
      const disorder: number[] = []
      const answers: Record<SettlementResult, number> = { settled: 0, revoked: 0, unknown: 0, notSent: 0 }
      let handedOut = 0
      await arranged.receive('q', { maxInFlight: together }, (delivery) => {
        const { messageId, orderingKey = '' } = delivery.message
        const number = Number(messageId)
        handedOut += 1
        if (!handled.has(number)) {
          if (sessions && number < (lastOf.get(orderingKey) ?? -1)) disorder.push(number)
          lastOf.set(orderingKey, number)
        }
        handled.add(number)
        void delivery.accept().then((answer) => {
          answers[answer] += 1
        })
      })
      const random = seeded(7)
      let isDropping = true
      const drop = async (): Promise<void> => {
        for (let done = 0; done < drops; done += 1) {
          const enough = handled.size + 1 + Math.floor(random() * together)
          await eventually(
            () => {
              expect(handled.size).toBeGreaterThanOrEqual(enough)
            },
            { expectation: `new messages after ${String(done)} drops`, intervalMs: 2 },
          )
          if (random() < 0.5) arranged.server.cutConnections()
          else arranged.server.endReceivers('q')
        }
      }
      const dropping = drop().finally(() => {
        isDropping = false
      })
      const [published] = await Promise.all([publishUntil(arranged, () => !isDropping), dropping])
      await eventually(
        () => {
          expect(handled.size).toBe(published)
          expect(arranged.server.counts('q')).toEqual({ ready: 0, locked: 0, scheduled: 0 })
          expect(Object.values(answers).reduce((sum, count) => sum + count)).toBe(handedOut)
        },
        { expectation: 'everything to be handled and settled' },
      )
      expect(disorder).toEqual([])
      // A duplicate was either published twice or had an unconfirmed settlement.
      expect(handedOut - published).toBeLessThanOrEqual(handedOut - answers.settled + drops * together)
      expect(arranged.server.counts('q/$DeadLetterQueue').ready).toBe(0)
    },
    90_000,
  )
})

describe('a connection that is lost while its transport closes', () => {
  test('does not keep it from closing', async () => {
    await using arranged = await arrange()
    await arranged.transport.publisher.publish([outbound('one')])
    const closing = arranged.transport.close()
    arranged.server.cutConnections()
    await closing
    await expect(arranged.transport.probe('q')).rejects.toMatchObject({ code: 'TRANSPORT_CLOSED' })
  })
})
