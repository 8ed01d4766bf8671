import type { Delivery, SettlementResult } from '@litebus/core/adapter'
import { concern, needsConnection, needsNoConnection, type TransportCase } from '../support/define.ts'
import { expectCount, expectEqual, publishAll } from '../support/expect.ts'
import { message, messages } from '../support/messages.ts'
import { receive } from '../support/receiver.ts'

const settlements: Readonly<Record<string, (delivery: Delivery) => Promise<SettlementResult>>> = {
  accept: (delivery) => delivery.accept(),
  returnToQueue: (delivery) => delivery.returnToQueue(),
  discard: (delivery) => delivery.discard({ reason: 'TEST' }),
}

/** What was delivered on a connection that is gone can no longer be settled. */
export const staleSettleCases: readonly TransportCase[] = concern('stale settle', [
  {
    title: 'a delivery of a lost connection is revoked, comes again and is settled there',
    needs: needsConnection,
    async run(fixture, scope) {
      const target = await fixture.createDestination('plain')
      const transport = scope.use(fixture.connect())
      const receiver = await receive(transport, target.source)
      await publishAll(transport, messages(target, 'stale', 3))
      await receiver.nth(3)
      const stale = receiver.deliveries.slice(0, 3)
      await fixture.disrupt.cutConnections()
      await receiver.nth(6)
      for (const [name, settle] of Object.entries(settlements)) {
        for (const delivery of stale)
          expectEqual(await settle(delivery), 'revoked', `result of a late ${name}`)
      }
      // Had one of them reached the broker, it would have closed the channel, and these would be revoked too.
      for (const delivery of receiver.deliveries.slice(3, 6))
        expectEqual(await delivery.accept(), 'settled', 'result of the accept of the second delivery')
      await expectCount(fixture, target.source, 0)
    },
  },
  {
    title: 'a return that is being held when the connection is lost is answered revoked',
    needs: needsConnection,
    async run(fixture, scope) {
      const target = await fixture.createDestination('plain')
      const transport = scope.use(fixture.connect())
      const receiver = await receive(transport, target.source)
      await publishAll(transport, [message(target, 'held')])
      const delivery = await receiver.nth(1)
      const returning = delivery.returnToQueue({ delayMs: 60_000 })
      await fixture.disrupt.cutConnections()
      const result = await returning
      // A broker with native requeue delays already has the requeue; otherwise it was held locally, and is revoked.
      if (result === 'settled') return
      expectEqual(result, 'revoked', 'result of the held return')
      expectEqual(await (await receiver.nth(2)).accept(), 'settled', 'result of the second accept')
    },
  },
  {
    title: 'deliveries held while connections are cut can be settled afterwards, and are not redelivered',
    needs: needsNoConnection,
    async run(fixture, scope) {
      const target = await fixture.createDestination('plain')
      const transport = scope.use(fixture.connect())
      let revoked = 0
      const receiver = await receive(transport, target.source, {
        onRevoked: () => {
          revoked += 1
        },
      })
      await publishAll(transport, messages(target, 'held', 3))
      await receiver.nth(3)
      await fixture.disrupt.cutConnections()
      for (const delivery of receiver.deliveries.slice(0, 3))
        expectEqual(await delivery.accept(), 'settled', 'result of the accept after the cut')
      expectEqual(revoked, 0, 'calls of onRevoked')
      await expectCount(fixture, target.source, 0)
      expectEqual(receiver.deliveries.length, 3, 'deliveries')
    },
  },
  {
    title: 'a delivery that was not settled when its subscription stopped is revoked',
    async run(fixture, scope) {
      const target = await fixture.createDestination('plain')
      const transport = scope.use(fixture.connect())
      const receiver = await receive(transport, target.source)
      await publishAll(transport, [message(target, 'late')])
      const delivery = await receiver.nth(1)
      await receiver.subscription.stop({ budgetMs: 0 })
      expectEqual(await delivery.accept(), 'revoked', 'result of the accept')
      await expectCount(fixture, target.source, 1)
    },
  },
])
