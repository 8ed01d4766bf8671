import { describe, expect, it } from '@jest/globals'
import { silentLogger } from '@litebus/core'
import type { Delivery } from '@litebus/core/adapter'
import { amqpTransport, type AmqpTransportOptions } from '@litebus/transport-amqp'
import { eventually } from '../../../integration-tests/support/services/eventually.ts'
import { topologyOf } from '../../../integration-tests/support/transports/service-topology.ts'
import { scriptBroker, type ScriptedBroker } from './support/scripted-broker.ts'

const quick = { reconnect: { initialDelayMs: 1, maxDelayMs: 5 } } as const

async function consume(broker: ScriptedBroker, options: Partial<AmqpTransportOptions> = {}) {
  const deliveries: Delivery[] = []
  const transport = amqpTransport({ connect: () => broker.connect(), ...quick, ...options })
  const subscription = await transport.consumer.subscribe(
    { source: 'orders', maxInFlight: 10 },
    (delivery) => {
      deliveries.push(delivery)
    },
  )
  return { transport, subscription, deliveries }
}

describe('RabbitMQ 4.3', () => {
  it('counts a handled and returned delivery as failed (reject), but not an unstarted one (nack)', async () => {
    const broker = scriptBroker({ version: '4.3.1' })
    const deliveries: Delivery[] = []
    await using transport = amqpTransport({
      connect: () => broker.connect(),
      topology: { queues: [{ name: 'orders' }] },
    })
    const subscription = await transport.consumer.subscribe(
      { source: 'orders', maxInFlight: 1 },
      (delivery) => {
        deliveries.push(delivery)
      },
    )
    for (let count = 0; count < 3; count++) broker.deliver({})
    const stopped = subscription.stop({ budgetMs: 1000 })
    expect(await deliveries[0]?.returnToQueue()).toBe('settled')
    await stopped
    expect(broker.settled).toEqual(['reject 1', 'nack 2', 'nack 3'])
  })

  it('has its delivery count read from x-acquired-count in preference to x-delivery-count', async () => {
    const broker = scriptBroker({ version: '4.3.1' })
    const { transport, deliveries } = await consume(broker)
    broker.deliver({ redelivered: true, headers: { 'x-acquired-count': 3, 'x-delivery-count': 1 } })
    broker.deliver({ redelivered: true, headers: { 'x-acquired-count': 2 } })
    broker.deliver({ redelivered: true, headers: { 'x-delivery-count': 4 } })
    expect(deliveries.map(({ deliveryCount }) => deliveryCount)).toEqual([4, 3, 5])
    await transport.close()
  })

  it('cancels a consumer that held a delivery too long, which revokes its deliveries', async () => {
    const broker = scriptBroker({ version: '4.3.1' })
    const { transport, subscription, deliveries } = await consume(broker)
    broker.deliver({})
    broker.cancelConsumer()
    await eventually(
      () => {
        expect(broker.asked.filter(({ method }) => method === 'consume')).toHaveLength(2)
        expect(subscription.state).toBe('consuming')
      },
      { expectation: 'the consumer to be back', intervalMs: 1 },
    )
    broker.deliver({ redelivered: true })
    expect(await deliveries[0]?.accept()).toBe('revoked')
    expect(await deliveries[1]?.accept()).toBe('settled')
    expect(broker.settled).toEqual(['ack 2'])
    await transport.close()
  })
})

describe('RabbitMQ 4', () => {
  it.each([
    ['4.0.2', {}, {}, 0],
    ['4.0.2', { deadLetter: { routingKey: 'dead' } }, { deliveryLimit: 20 }, 0],
    ['4.0.2', { deliveryLimit: 7 }, { deliveryLimit: 7 }, 0],
    ['4.0.2', { ordered: true }, {}, 0],
    ['4.0.2', { kind: 'classic' }, {}, 0],
    ['3.13.7', {}, {}, 0],
  ] as const)(
    'limits the deliveries of quorum queues by itself: version %s, queue %j',
    async (version, queue, limits, count) => {
      const warnings: string[] = []
      const { transport } = await consume(scriptBroker({ version }), {
        topology: { queues: [{ name: 'orders', ...queue }] },
        logger: { ...silentLogger, warn: (text) => void warnings.push(text) },
      })
      const { deliveryLimit, undeclaredDeliveryLimit } = transport.capabilitiesOf('orders')
      expect({ deliveryLimit, undeclaredDeliveryLimit }).toEqual(limits)
      expect(warnings.filter((text) => text.includes('default delivery limit'))).toHaveLength(count)
      await transport.close()
    },
  )

  it('limits the deliveries of a quorum queue that was created without a limit', async () => {
    const warnings: string[] = []
    let declarations = 0
    const text = "PRECONDITION_FAILED - inequivalent arg 'x-delivery-limit' for queue 'orders'"
    const broker = scriptBroker({
      version: '4.0.2',
      // Each declaration is first tried with the limit.
      refuse: ({ method }) =>
        method === 'assertQueue' && declarations++ % 2 === 0
          ? { closes: 'channel', code: 406, text }
          : undefined,
    })
    const { transport } = await consume(broker, {
      topology: { queues: [{ name: 'orders' }] },
      logger: { ...silentLogger, warn: (line) => void warnings.push(line) },
    })
    expect(transport.capabilitiesOf('orders')).toMatchObject({ undeclaredDeliveryLimit: 20 })
    expect(warnings).toEqual([expect.stringContaining('default delivery limit')])
    await transport.close()
  })

  it.each([
    ['4.0.2', { 'x-delivery-count': 1 }, 1],
    ['4.0.2', {}, 0],
    ['3.13.7', { 'x-delivery-count': 1 }, 0],
  ])(
    'causes one warning when an undeclared queue counts redeliveries: version %s, headers %j',
    async (version, headers, count) => {
      const warnings: string[] = []
      const broker = scriptBroker({ version })
      const { transport } = await consume(broker, {
        logger: { ...silentLogger, warn: (text) => void warnings.push(text) },
      })
      for (let time = 0; time < 2; time++) broker.deliver({ redelivered: true, headers })
      expect(warnings.filter((text) => text.includes('default delivery limit'))).toHaveLength(count)
      await transport.close()
    },
  )

  it('may limit the deliveries of a queue that this transport does not declare', async () => {
    const { transport } = await consume(scriptBroker({ version: '4.0.2' }), {})
    expect(transport.capabilitiesOf('orders')).toMatchObject({ undeclaredDeliveryLimit: 20 })
    await transport.close()
  })
})

describe('RabbitMQ 4.2.6 and 4.3.0', () => {
  const mayNotLook = scriptBroker({
    version: '4.2.6',
    refuse: ({ method }) =>
      method === 'checkQueue' || method === 'checkExchange'
        ? {
            closes: 'channel',
            code: 403,
            text: "ACCESS_REFUSED - configure access to queue 'orders' refused",
          }
        : undefined,
  })

  it('report the dead letters of a user who may not inspect the queues of other services', async () => {
    const broker = scriptBroker({
      version: '4.2.6',
      messageCount: 1,
      refuse: ({ name }) =>
        name.startsWith('mail.') ? { closes: 'channel', code: 403, text: 'ACCESS_REFUSED' } : undefined,
    })
    await using transport = amqpTransport({ connect: () => broker.connect() })
    const topology = topologyOf(transport, { service: 'shop', receivesCommands: true, sendsTo: ['mail'] })
    await topology.verify()
    expect(topology.findings?.()).toMatchObject([{ problem: expect.stringContaining('shop.commands.dead') }])
  })

  it.each([
    ['is not declared', {}],
    ['is to be verified', { topology: { mode: 'verify', queues: [{ name: 'orders' }] } }],
  ] as const)(
    'let a user consume from a queue without permission to inspect it, when it %s',
    async (_name, options) => {
      const { transport, subscription } = await consume(mayNotLook, options)
      expect(subscription.state).toBe('consuming')
      await expect(transport.probe('orders')).resolves.toBeUndefined()
      await transport.close()
    },
  )
})

describe('a declaration that the broker answers by closing the connection', () => {
  it('is skipped and reported as a topology mismatch, while the other queues keep working', async () => {
    const errors: string[] = []
    const broker = scriptBroker({
      version: '4.3.1',
      refuse: ({ method, name }) =>
        method === 'assertQueue' && name === 'transient'
          ? { closes: 'connection', code: 541, text: 'INTERNAL_ERROR - transient queues are not permitted' }
          : undefined,
    })
    const transport = amqpTransport({
      connect: () => broker.connect(),
      ...quick,
      topology: { queues: [{ name: 'transient', kind: 'classic', durable: false }, { name: 'orders' }] },
      logger: { ...silentLogger, error: (text) => void errors.push(text) },
    })
    const subscription = await eventually(
      () => transport.consumer.subscribe({ source: 'orders', maxInFlight: 1 }, () => undefined),
      { expectation: 'a connection', intervalMs: 1 },
    )
    expect(subscription.state).toBe('consuming')
    await expect(transport.probe('orders')).resolves.toBeUndefined()
    await expect(transport.probe('transient')).rejects.toMatchObject({ code: 'TOPOLOGY_MISMATCH' })
    await expect(
      transport.consumer.subscribe({ source: 'transient', maxInFlight: 1 }, () => undefined),
    ).rejects.toMatchObject({
      code: 'TOPOLOGY_MISMATCH',
      message: expect.stringMatching(/transient queues are not permitted.*is skipped/u) as unknown,
    })
    expect(broker.connections).toBe(2)
    expect(broker.asked.filter(({ name }) => name === 'transient')).toHaveLength(2)
    expect(errors.join()).toMatch(/transient/u)
    await transport.close()
  })
})

describe('a queue that is only verified', () => {
  it.each([
    ['verify', { ordered: true }, 1],
    ['verify', {}, 0],
    ['assert', { ordered: true }, 0],
  ] as const)(
    'logs at start that its ordering was not checked: mode %s, queue %j',
    async (mode, queue, count) => {
      const lines: string[] = []
      const { transport } = await consume(scriptBroker({ version: '3.13.0' }), {
        topology: { mode, queues: [{ name: 'orders', ...queue }] },
        logger: { ...silentLogger, info: (text) => void lines.push(text) },
      })
      expect(lines.filter((text) => text.includes('keeps its order was not checked'))).toHaveLength(count)
      await transport.close()
    },
  )
})

describe('an exclusive queue', () => {
  it('is declared only by the connection that consumes from it', async () => {
    const broker = scriptBroker({ version: '3.13.0' })
    const topology = {
      queues: [{ name: 'orders', kind: 'classic', exclusive: true }, { name: 'shared' }],
      exchanges: [{ name: 'events' }],
      bindings: [
        { exchange: 'events', queue: 'orders', routingKey: '#' },
        { exchange: 'events', queue: 'shared', routingKey: '#' },
      ],
    } as const
    const transport = amqpTransport({ connect: () => broker.connect(), topology })
    await transport.probe()
    expect(broker.asked.map(({ method, name }) => `${method} ${name}`)).toEqual([
      'assertExchange events',
      'assertQueue shared',
      'bindQueue shared',
    ])
    await transport.consumer.subscribe({ source: 'orders', maxInFlight: 1 }, () => undefined)
    const second = broker.asked.filter(({ connection }) => connection === 2)
    expect(second.map(({ method, name }) => `${method} ${name}`)).toContain('bindQueue orders')
    await transport.close()
  })
})

describe('a client that hides its socket', () => {
  it('is logged once for both connections', async () => {
    const warnings: unknown[] = []
    const broker = scriptBroker({ version: '3.13.0' })
    const { transport } = await consume(broker, {
      connect: async () => Object.assign(await broker.connect(), { connection: {} }),
      logger: { ...silentLogger, warn: (_, fields) => void warnings.push(fields) },
    })
    await transport.probe()
    expect(warnings).toMatchObject([{ sdk: 'amqplib' }])
    await transport.close()
  })
})
