import { readText } from '@litebus/core/internal'
import { concern, type TransportCase } from '../support/define.ts'
import { expectCount, expectEqual } from '../support/expect.ts'
import { message } from '../support/messages.ts'
import { accepting, receive } from '../support/receiver.ts'

/** AMQP, for example, cannot carry this name. Other protocols have no limit. */
const longName = 'n'.repeat(300)

/** Oversized or unencodable messages are rejected without affecting others. */
export const oversizeCases: readonly TransportCase[] = concern('oversize', [
  {
    title: 'a message over the declared size is rejected and the others of its batch are confirmed',
    async run(fixture, scope) {
      const target = await fixture.createDestination('plain')
      const transport = scope.use(fixture.connect())
      const { maxMessageBytes } = transport.capabilitiesOf(target.destination)
      const outcomes = await transport.publisher.publish([
        message(target, 'before'),
        message(target, 'huge', { body: new Uint8Array(maxMessageBytes + 1) }),
        message(target, 'after'),
      ])
      expectEqual(
        outcomes.map(({ status }) => status),
        ['confirmed', 'rejected', 'confirmed'],
        'outcomes',
      )
      await expectCount(fixture, target.source, 2)
    },
  },
  {
    title: 'a header that cannot be carried is rejected and the others of its batch are confirmed',
    async run(fixture, scope) {
      const target = await fixture.createDestination('plain')
      const transport = scope.use(fixture.connect())
      const outcomes = await transport.publisher.publish([
        message(target, 'before'),
        message(target, 'named', { headers: { [longName]: 'value' } }),
        message(target, 'after'),
      ])
      const isCarried = outcomes[1]?.status === 'confirmed'
      expectEqual(
        outcomes.map(({ status }) => status),
        ['confirmed', isCarried ? 'confirmed' : 'rejected', 'confirmed'],
        'outcomes',
      )
      await expectCount(fixture, target.source, isCarried ? 3 : 2)
    },
  },
  {
    title: 'a header with a long name arrives unchanged unless it is rejected',
    async run(fixture, scope) {
      const target = await fixture.createDestination('plain')
      const transport = scope.use(fixture.connect())
      const [outcome] = await transport.publisher.publish([
        message(target, 'named', { headers: { [longName]: 'value' } }),
      ])
      if (outcome?.status === 'rejected') return
      const receiver = await receive(transport, target.source, { handle: accepting })
      const { headers } = (await receiver.nth(1)).message
      expectEqual(readText(headers, longName), 'value', 'the header with a name of 300 characters')
    },
  },
])
