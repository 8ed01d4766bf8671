import { describe, expect, test } from '@jest/globals'
import type { Delivery } from '@litebus/core/adapter'
import { eventually } from '../../../../integration-tests/support/services/index.ts'
import { arrange, outbound, untilDelivered } from '../support/arrange.ts'

const idOf = ({ message }: Delivery): string => String(message.messageId)
const acts = {
  accept: (delivery: Delivery) => delivery.accept(),
  return: (delivery: Delivery) => delivery.returnToQueue(),
  discard: (delivery: Delivery) => delivery.discard({ reason: idOf(delivery) }),
}
const names = ['accept', 'return', 'discard'] as const
const pairs = names.flatMap((first) => names.map((second) => [first, second] as const))

describe.each([false, true])('settlements of one turn (sessions: %s)', (sessions) => {
  const open = () => arrange({ requiresSession: sessions }, { entities: [{ name: 'q', sessions }] })
  const messages = (ids: readonly string[]) => ids.map((id) => outbound(id, { orderingKey: 'key' }))

  test.each(pairs)('keep their own outcomes: %s, then %s', async (...pair) => {
    await using arranged = await open()
    const { client, transport } = arranged
    const ids = pair.map((act, index) => `${act}-${String(index)}`)
    await transport.publisher.publish(messages(ids))
    const { deliveries } = await arranged.receive('q')
    await untilDelivered(deliveries, 2)
    const results = await Promise.all(
      deliveries.map((delivery, index) => acts[index === 0 ? pair[0] : pair[1]](delivery)),
    )
    expect(results).toEqual(['settled', 'settled'])
    const left = await client.createReceiver('q').peekMessages(10)
    const dead = await client.createReceiver('q', { subQueueType: 'deadLetter' }).peekMessages(10)
    expect(left.map(({ messageId }) => messageId)).toEqual(ids.filter((id) => id.startsWith('return')))
    expect(dead.map(({ messageId, deadLetterReason }) => [messageId, deadLetterReason])).toEqual(
      ids.filter((id) => id.startsWith('discard')).map((id) => [id, id]),
    )
  })

  test('all reach the service before a stop without a budget closes the link', async () => {
    await using arranged = await open()
    const { server, transport } = arranged
    await transport.publisher.publish(messages(['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h']))
    const { deliveries, subscription } = await arranged.receive('q')
    await untilDelivered(deliveries, 8)
    for (const delivery of deliveries) void acts.discard(delivery)
    await subscription.stop({ budgetMs: 0 })
    await eventually(
      () => {
        expect(server.counts('q/$DeadLetterQueue').ready).toBe(8)
      },
      { expectation: 'eight dead letters' },
    )
  })
})
