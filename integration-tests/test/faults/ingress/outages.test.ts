import { expect, it } from '@jest/globals'
import { openIngress } from '../../../support/ingress/open-ingress.ts'
import { openFragileStore, storeOutages } from '../../../support/ingress/store-outages.ts'
import { eventually } from '../../../support/services/index.ts'
import { withDeliveries, withSubscribes } from '../../../support/transports/altered-transport.ts'
import { describeTransports } from '../../../support/transports/describe-transports.ts'

const long = process.env['LITEBUS_LONG'] === '1'
const outageMs = long ? 180_000 : 2500
const messages = 60

await describeTransports('ingress and an outage of its store', ({ profile, membership, withPatientPath }) => {
  const kind = profile.kinds.limited === undefined ? 'plain' : 'limited'

  it.concurrent.each(storeOutages)(
    'of the kind "$name" loses nothing, dead-letters nothing, redelivers nothing, and resumes automatically in the same subscription',
    ({ begin }) =>
      withPatientPath(async (path) => {
        const fragile = await openFragileStore(path)
        const handed = new Map<string, number>()
        let subscriptions = 0
        const subject = await openIngress(path, {
          source: kind,
          inboxStore: fragile.storage.inbox,
          maxInFlightMessages: 16,
          // The store itself waits longer for an answer. A write that expires after the outage is only repeated.
          executionBudgetMs: 500,
          settlementBudgetMs: 60_000,
          wrap: (transport) =>
            withDeliveries(
              withSubscribes(transport, () => (subscriptions += 1)),
              (delivery) => {
                const id = Buffer.from(delivery.message.body).toString()
                handed.set(id, (handed.get(id) ?? 0) + 1)
                return delivery
              },
            ),
        })
        const end = await begin(fragile)
        for (let index = 0; index < messages; index++) await subject.order(`order-${String(index)}`)
        await subject.ingress.start()
        await eventually(
          () => {
            expect(subject.ingress.pausedBy).toContain('store')
          },
          { expectation: 'intake to pause' },
        )
        const before = await membership(subject.target.source)
        await new Promise((resolve) => setTimeout(resolve, outageMs))
        expect(subject.ingress.counts()).toMatchObject({ acked: 0, discarded: 0, acked_dead_letter: 0 })
        expect(await membership(subject.target.source)).toEqual(before)
        await end()
        await eventually(
          () => {
            expect(subject.ingress.counts()).toMatchObject({ acked: messages, discarded: 0, inFlight: 0 })
          },
          { expectation: 'intake to resume automatically', timeoutMs: 60_000 },
        )
        expect(await membership(subject.target.source)).toEqual(before)
        expect(subscriptions).toBe(1)
        expect(await path.inboxRows()).toHaveLength(messages)
        expect(await path.fixture.count(subject.target.source)).toBe(0)
        const dead = subject.target.deadLetterSource
        expect(dead === undefined ? 0 : await path.fixture.count(dead)).toBe(0)
        expect(handed.size).toBe(messages)
        // Held throughout and never returned: well below the three redeliveries that the limit allows.
        // The counts tell a return by the ingress from a lock that the broker took back.
        expect({ ...subject.ingress.counts(), mostHanded: Math.max(...handed.values()) }).toMatchObject({
          mostHanded: 1,
          returned: 0,
          pending_redelivery: 0,
          unresolved: 0,
        })
      }),
    outageMs + 120_000,
  )
})
