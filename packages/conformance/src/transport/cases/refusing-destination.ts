import type { PublishOutcome } from '@litebus/core/adapter'
import { concern, type TransportCase } from '../support/define.ts'
import { eventually } from '../support/eventually.ts'
import { expectEqual, publishAll } from '../support/expect.ts'
import { message } from '../support/messages.ts'
import { accepting, receive } from '../support/receiver.ts'

/** After a rejection in these categories, a relay lets the message wait. */
const destinationFaults = ['DEPENDENCY', 'THROTTLED', 'AUTHENTICATION', 'AUTHORIZATION']

const letsWait = (outcome: PublishOutcome): boolean =>
  outcome.status === 'unavailable' ||
  (outcome.status === 'rejected' && destinationFaults.includes(outcome.failure.category))

/** A full or forbidden destination is not the fault of a message, so it must use no attempts. */
export const refusingDestinationCases: readonly TransportCase[] = concern('refusing destination', [
  {
    title: 'a refusal is neither ambiguous nor blamed on the message, and publishing works after it',
    needs: {
      capability: 'refusingDestination',
      met: ({ refusingDestination }) => refusingDestination === true,
    },
    async run(fixture, scope) {
      if (fixture.disrupt.refusePublishes === undefined)
        throw new Error(
          'expected disrupt.refusePublishes beside refusingDestination, found none; add it to the fixture',
        )
      const target = await fixture.createDestination('plain')
      const transport = scope.use(fixture.connect())
      await publishAll(transport, [message(target, 'before')])
      const endRefusal = await fixture.disrupt.refusePublishes(target)
      // The outcome of a batch may be ambiguous: a relay then publishes each message alone.
      const outcomes: PublishOutcome[] = []
      for (const id of ['refused', 'refused-again'])
        outcomes.push(...(await transport.publisher.publish([message(target, id)])))
      await endRefusal()
      expectEqual(
        outcomes.map((outcome) => (letsWait(outcome) ? 'waits' : outcome)),
        ['waits', 'waits'],
        'outcomes',
      )
      await publishAll(transport, [message(target, 'after')])
      const receiver = await receive(transport, target.source, { handle: accepting })
      const ids = await eventually('the later message', () => receiver.ids(), {
        until: (found) => found.includes('after'),
      })
      expectEqual(
        ids.filter((id) => id !== 'before'),
        ['after'],
        'messages that arrived',
      )
    },
  },
])
