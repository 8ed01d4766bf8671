import { describe, expect, test } from '@jest/globals'
import { azureServiceBusTransport } from '@litebus/transport-azure-service-bus'
import { eventually } from '../../../../integration-tests/support/services/index.ts'
import { startServiceBus } from '../../../../integration-tests/support/services/servicebus/start-service-bus.ts'
import { arrange, outbound } from '../support/arrange.ts'

describe('an entity that differs from its declaration', () => {
  test.each([
    ['requires sessions, which were not declared', true],
    ['has no sessions, which were declared', false],
  ])('and %s is refused at the start, with what to change', async (_how, requiresSession) => {
    await using arranged = await arrange(
      { requiresSession },
      { entities: [{ name: 'q', sessions: !requiresSession }] },
    )
    await expect(arranged.receive('q')).rejects.toThrow(/set sessions in entities/u)
  })

  test('and takes smaller messages than declared is named by a probe', async () => {
    await using arranged = await arrange({}, { maxMessageBytes: 1_000_000 })
    await expect(arranged.transport.probe('q')).rejects.toThrow(/1000000.*262144/u)
  })

  test('and does not exist is refused at the start and by a probe', async () => {
    await using arranged = await arrange()
    await expect(arranged.receive('none')).rejects.toMatchObject({ code: 'TOPOLOGY_MISMATCH' })
    await expect(arranged.transport.probe('none')).rejects.toMatchObject({ code: 'TOPOLOGY_MISMATCH' })
    await arranged.transport.probe()
  })
})

describe('the minimum rights', () => {
  test('are Send to publish and Listen to consume, and a probe needs one of them', async () => {
    await using server = await startServiceBus({ keys: { sender: ['Send'], listener: ['Listen'] } })
    server.createQueue('q')
    const connect = (key: string) =>
      azureServiceBusTransport({ connectionString: server.connectionString(key) })
    await using sending = connect('sender')
    await using listening = connect('listener')
    await Promise.all([sending.probe('q'), listening.probe('q')])

    expect(await sending.publisher.publish([outbound('one')])).toEqual([{ status: 'confirmed' }])
    expect(await listening.publisher.publish([outbound('two')])).toMatchObject([
      { status: 'rejected', failure: { category: 'AUTHORIZATION' } },
    ])
    const settled: string[] = []
    await listening.consumer.subscribe({ source: 'q', maxInFlight: 1 }, (delivery) => {
      void delivery.discard({ reason: 'BROKEN' }).then((answer) => settled.push(answer))
    })
    await eventually(
      () => {
        expect(settled).toEqual(['settled'])
      },
      { expectation: 'the message to be dead-lettered' },
    )
    expect(await listening.browser?.browse('q/$DeadLetterQueue', 1)).toHaveLength(1)
    await expect(
      sending.consumer.subscribe({ source: 'q', maxInFlight: 1 }, () => undefined),
    ).rejects.toThrow(/consumers need Listen/u)
  })
})

test('a topic without subscriptions confirms what it drops, so only a declared queue is known to keep messages', async () => {
  await using arranged = await arrange({}, { entities: [{ name: 'q', queue: true }] })
  const { server, transport } = arranged
  server.createTopic('t', {})
  expect(await transport.publisher.publish([outbound('a', { destination: 't' })])).toEqual([
    { status: 'confirmed' },
  ])
  expect(['t', 'q'].map((name) => transport.capabilitiesOf(name).mayDropUnrouted)).toEqual([true, undefined])
})
