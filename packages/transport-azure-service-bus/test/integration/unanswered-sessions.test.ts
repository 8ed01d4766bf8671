import { describe, expect, test } from '@jest/globals'
import { eventually } from '../../../../integration-tests/support/services/index.ts'
import { arrange, outbound, untilDelivered } from '../support/arrange.ts'

const open = () =>
  arrange(
    { requiresSession: true },
    { answerTimeoutMs: 2000, maxConcurrentSessions: 1, entities: [{ name: 'q', sessions: true }] },
  )

describe('a settlement in a session that the service does not answer', () => {
  test('blocks other sessions only for answerTimeoutMs, not for the SDK timeout of one minute', async () => {
    await using arranged = await open()
    const { server, transport } = arranged
    await transport.publisher.publish(['a', 'b'].map((id) => outbound(id, { orderingKey: id })))
    server.faults.loseDispositionAnswers = 1
    const answers: string[] = []
    await arranged.receive('q', {}, (delivery) => void delivery.accept().then((one) => answers.push(one)))
    await eventually(
      () => {
        expect(answers).toEqual(['unknown', 'settled'])
      },
      { expectation: 'the second session to have its turn' },
    )
  })

  test('lets nothing overtake the message that it was meant to requeue', async () => {
    await using arranged = await open()
    const { server, transport } = arranged
    await transport.publisher.publish(['a', 'b'].map((id) => outbound(id, { orderingKey: 'key' })))
    const { deliveries } = await arranged.receive('q')
    await untilDelivered(deliveries, 2)
    server.faults.loseDispositions = 1
    for (const delivery of deliveries) void delivery.returnToQueue()
    await untilDelivered(deliveries, 4)
    expect(deliveries.map(({ message }) => message.messageId)).toEqual(['a', 'b', 'a', 'b'])
  })
})
