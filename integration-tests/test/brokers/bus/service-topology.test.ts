import { expect, test } from '@jest/globals'
import { silentLogger, type Transport } from '@litebus/core'
import type { ServiceRoute } from '@litebus/core/adapter'
import { eventually } from '../../../support/services/index.ts'
import { describeServiceBrokers } from '../../../support/transports/service-brokers.ts'
import { receiveMessages, topologyOf } from '../../../support/transports/service-topology.ts'

async function publish({ publisher }: Transport, route: ServiceRoute, messageId: string): Promise<void> {
  const message = { ...route, messageId, orderingKey: 'key', body: Buffer.from('{}'), headers: {} }
  expect(await publisher.publish([message])).toMatchObject([{ status: 'confirmed' }])
}

await describeServiceBrokers('the topology of a service', [], (open) => {
  test('is not created by verify, can be applied concurrently, and is then usable without a check', async () => {
    await using broker = await open()
    await using first = await broker.connect(silentLogger)
    await using second = await broker.connect(silentLogger)
    await using assuming = await broker.connect(silentLogger)
    const service = `${broker.prefix}orders`
    const description = {
      service,
      receivesCommands: true,
      subscribes: [{ stream: service, contracts: ['a'] }],
    }
    const topology = topologyOf(first, description)
    await expect(topology.verify()).rejects.toThrow('bus.topology()')
    await first.probe()
    await expect(topology.verify()).rejects.toMatchObject({ code: 'TOPOLOGY_MISMATCH' })
    await Promise.all([topology.apply(), topologyOf(second, description).apply()])
    await topologyOf(second, { publishes: [service] }).apply()
    await topology.verify()

    const assumed = topologyOf(assuming, description)
    const [source = ''] = assumed.eventSources
    await publish(assuming, assumed.commandRoute(service), 'command')
    await publish(assuming, assumed.eventRoute(service, '#.* '.repeat(64)), 'event')
    expect(assuming.capabilitiesOf(source).orderedStream).toBe(true)
    expect(await receiveMessages(assuming, source, 1)).toMatchObject([{ messageId: 'event' }])
  }, 90_000)

  test('confirms an event without subscribers, and keeps a command until its receiver first starts', async () => {
    await using broker = await open()
    await using sender = await broker.connect(silentLogger)
    await using receiver = await broker.connect(silentLogger)
    const service = broker.prefix.padEnd(40, 'x')
    const sending = topologyOf(sender, { publishes: [service], sendsTo: [service] })
    await sending.apply()
    await publish(sender, sending.eventRoute(service, 'viewed'), 'event')
    await publish(sender, sending.commandRoute(service), 'command')
    const receiving = topologyOf(receiver, { service, receivesCommands: true })
    await receiving.apply()
    expect(await receiveMessages(receiver, receiving.commandSource ?? '', 1)).toMatchObject([
      { messageId: 'command' },
    ])
  }, 90_000)

  test('shows a publisher that its stream was deleted, even after one subscriber has restored it', async () => {
    await using broker = await open()
    await using first = await broker.connect(silentLogger)
    await using second = await broker.connect(silentLogger)
    const stream = `${broker.prefix}orders`
    const subscribes = [{ stream, contracts: ['a'] }]
    const publishing = topologyOf(first, { service: stream, publishes: [stream], subscribes })
    const subscribing = topologyOf(second, { service: `${broker.prefix}mail`, subscribes })
    const inspect = async () => publishing.inspect?.(stream, { marks: true })
    expect(await inspect()).toMatchObject({ exists: false })
    await publishing.apply()
    await subscribing.apply()
    await publishing.mark?.(stream)
    const before = await inspect()
    expect(subscribing.findings?.() ?? []).toEqual([])

    await broker.deleteStream(stream)
    await eventually(
      () => expect(subscribing.verify()).rejects.toMatchObject({ code: 'TOPOLOGY_MISMATCH' }),
      { expectation: 'the loss to show' },
    )
    await subscribing.apply()
    const signs: Record<string, Record<string, unknown>[]> = {
      rabbitmq: [{ isMarked: true }, { isMarked: false }],
      kafka: [{ keepsEvents: true }, { keepsEvents: true }],
    }
    expect([before, await inspect()]).toMatchObject(
      signs[first.system] ?? [{ subscribers: 2 }, { subscribers: 1 }],
    )
  }, 90_000)

  test('counts the readers of a source, including idle ones, unless the broker hides them', async () => {
    await using broker = await open()
    await using first = await broker.connect(silentLogger)
    await using second = await broker.connect(silentLogger)
    const description = { service: `${broker.prefix}orders`, receivesCommands: true }
    const topology = topologyOf(first, description)
    const { commandSource: source = '' } = topology
    for (const each of [topology, topologyOf(second, description)]) {
      await each.apply()
      await each.countReaders?.(source, new AbortController().signal)
    }
    const isHidden = ['aws_sqs', 'servicebus'].includes(first.system)
    for (const { consumer } of isHidden ? [] : [first, second])
      await consumer.subscribe({ source, maxInFlight: 1 }, () => undefined)
    expect(await topology.countReaders?.(source)).toBe(isHidden ? undefined : 2)
  }, 90_000)

  test('needs no connection without streams or commands', async () => {
    await using broker = await open()
    const transport = await broker.connect(silentLogger)
    const topology = topologyOf(transport, {})
    await transport.close()
    await topology.apply()
    await topology.verify()
    expect(topology.resources).toEqual([])
  }, 60_000)
})
