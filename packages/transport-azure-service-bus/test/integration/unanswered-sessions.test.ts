import { describe, expect, test } from '@jest/globals'
import { manualClock, type ManualClock } from '@litebus/conformance'
import { eventually, until } from '../../../../integration-tests/support/services/index.ts'
import { arrange, outbound, untilDelivered } from '../support/arrange.ts'

/** Less than the lock of a session, whose expiry would also free it. */
const answerTimeoutMs = 20_000

const open = (clock: ManualClock) =>
  arrange(
    { requiresSession: true, lockDurationMs: 60_000 },
    { clock, answerTimeoutMs, maxConcurrentSessions: 1, entities: [{ name: 'q', sessions: true }] },
  )

describe('a settlement in a session that the service does not answer', () => {
  test('blocks other sessions only for answerTimeoutMs, not for the SDK timeout of one minute', async () => {
    const clock = manualClock()
    await using arranged = await open(clock)
    const { server, transport } = arranged
    await transport.publisher.publish(['a', 'b'].map((id) => outbound(id, { orderingKey: id })))
    server.faults.loseDispositionAnswers = 1
    const answers: string[] = []
    await arranged.receive('q', {}, (delivery) => void delivery.accept().then((one) => answers.push(one)))
    await until(() => server.faults.loseDispositionAnswers === 0)
    await clock.advance(answerTimeoutMs - 1)
    expect(answers).toEqual([])
    await clock.advance(1)
    await eventually(
      () => {
        expect(answers).toEqual(['unknown', 'settled'])
      },
      { expectation: 'the second session to have its turn' },
    )
  })

  test('lets nothing overtake the message that it was meant to requeue', async () => {
    const clock = manualClock()
    await using arranged = await open(clock)
    const { server, transport } = arranged
    await transport.publisher.publish(['a', 'b'].map((id) => outbound(id, { orderingKey: 'key' })))
    const { deliveries } = await arranged.receive('q')
    await untilDelivered(deliveries, 2)
    server.faults.loseDispositions = 1
    for (const delivery of deliveries) void delivery.returnToQueue()
    await until(() => server.operations.dispositions === 1, { expectation: 'the second to be requeued' })
    await clock.advance(answerTimeoutMs)
    await untilDelivered(deliveries, 4)
    expect(deliveries.map(({ message }) => message.messageId)).toEqual(['a', 'b', 'a', 'b'])
  })
})
