import { ServiceBusAdministrationClient, ServiceBusClient } from '@azure/service-bus'
import { describe, expect, jest, test } from '@jest/globals'
import { azureServiceBusTransport } from '@litebus/transport-azure-service-bus'
import { startServiceBus } from '../../../../integration-tests/support/services/servicebus/start-service-bus.ts'
import { subscriber, topologyOf } from '../../../../integration-tests/support/transports/service-topology.ts'
import { arrange } from '../support/arrange.ts'

describe('the topology of a service on Service Bus', () => {
  test('names the missing Manage right', async () => {
    await using server = await startServiceBus({ keys: { app: ['Send', 'Listen'] } })
    await using transport = azureServiceBusTransport({ connectionString: server.connectionString('app') })
    await expect(topologyOf(transport, subscriber).apply()).rejects.toThrow(/Manage.*bus.topology.*'assume'/u)
  })

  test('refuses a subscription without sessions', async () => {
    await using arranged = await arrange()
    arranged.server.createTopic('orders.events', { billing: {} })
    await expect(topologyOf(arranged.transport, subscriber).apply()).rejects.toThrow('to require sessions')
  })

  test('adopts the delivery limit of an existing subscription', async () => {
    await using arranged = await arrange()
    arranged.server.createTopic('orders.events', { billing: { requiresSession: true, maxDeliveryCount: 5 } })
    await topologyOf(arranged.transport, subscriber).verify()
    expect(arranged.transport.capabilitiesOf('orders.events/Subscriptions/billing').deliveryLimit).toBe(4)
  })

  test('needs an administration client beside createClient', async () => {
    await using server = await startServiceBus()
    const createClient = () => new ServiceBusClient(server.connectionString())
    await using without = azureServiceBusTransport({ createClient })
    await expect(topologyOf(without, subscriber).apply()).rejects.toThrow('expected administrationClient')
    const administrationClient = new ServiceBusAdministrationClient(server.connectionString())
    await using transport = azureServiceBusTransport({ createClient, administrationClient })
    await topologyOf(transport, subscriber).apply()
    expect(await administrationClient.subscriptionExists('orders.events', 'billing')).toBe(true)
  })

  test('reports a topic without ordering, and keeps to the delivery limit of the emulator', async () => {
    await using server = await startServiceBus()
    const connectionString = server.connectionString()
    const administrationClient = new ServiceBusAdministrationClient(connectionString)
    const topic = await administrationClient.createTopic('orders.events')
    jest.spyOn(administrationClient, 'getTopic').mockResolvedValue({ ...topic, supportOrdering: false })
    const refusal = Object.assign(new Error('MaxDeliveryCount is too high'), { statusCode: 400 })
    jest.spyOn(administrationClient, 'createSubscription').mockRejectedValueOnce(refusal)
    jest.spyOn(administrationClient, 'createQueue').mockRejectedValue(refusal)
    await using transport = azureServiceBusTransport({ connectionString, administrationClient })
    const topology = topologyOf(transport, subscriber)
    await topology.apply()
    expect(topology.findings?.()).toMatchObject([
      { problem: expect.stringContaining('does not support ordering') },
    ])
    expect(transport.capabilitiesOf('orders.events/Subscriptions/billing').deliveryLimit).toBe(9)
    await expect(topologyOf(transport, { receivesCommands: true }).apply()).rejects.toThrow(refusal.message)
  })

  test('is complete for the next reader, although new entities appear late', async () => {
    await using server = await startServiceBus()
    const connectionString = server.connectionString()
    const administrationClient = new ServiceBusAdministrationClient(connectionString)
    const notFound = Object.assign(new Error('Entity was not found.'), { statusCode: 404 })
    const get = jest.spyOn(administrationClient, 'getSubscription')
    for (let read = 0; read < 5; read += 1) get.mockRejectedValueOnce(notFound)
    await using transport = azureServiceBusTransport({ connectionString, administrationClient })
    const topology = topologyOf(transport, subscriber)
    await topology.apply()
    await expect(topology.verify()).resolves.toBeUndefined()
  })

  test('does not take an entity that another request is changing for a missing one', async () => {
    await using server = await startServiceBus()
    const connectionString = server.connectionString()
    const administrationClient = new ServiceBusAdministrationClient(connectionString)
    await using transport = azureServiceBusTransport({ connectionString, administrationClient })
    const topology = topologyOf(transport, subscriber)
    await topology.apply()
    const conflict = Object.assign(new Error('Resource Conflict Occurred.'), { statusCode: 409 })
    jest.spyOn(administrationClient, 'getSubscription').mockRejectedValueOnce(conflict)
    jest.spyOn(administrationClient, 'getTopicRuntimeProperties').mockRejectedValueOnce(conflict)
    await topology.verify()
    expect(await topology.inspect?.('orders')).toEqual({ exists: true, subscribers: 1 })
  })

  test('partitions the queues and topics that are declared so, and lists that', async () => {
    await using server = await startServiceBus({ partitioned: true })
    const names = ['Orders.Events', 'orders.events/Subscriptions/billing', 'billing.commands']
    const entities = names.map((name) => ({ name, partitioned: true }))
    await using transport = azureServiceBusTransport({
      connectionString: server.connectionString(),
      entities,
    })
    const topology = topologyOf(transport, { ...subscriber, receivesCommands: true })
    await topology.apply()
    expect(topology.resources.map(({ kind, settings }) => [kind, settings['enablePartitioning']])).toEqual([
      ['topic', true],
      ['subscription', undefined],
      ['queue', true],
    ])
  })

  test('names the declaration that a partitioned namespace needs', async () => {
    await using server = await startServiceBus({ partitioned: true })
    await using transport = azureServiceBusTransport({ connectionString: server.connectionString() })
    await expect(topologyOf(transport, subscriber).apply()).rejects.toThrow(
      "declare { name: 'orders.events', partitioned: true }",
    )
  })

  test('reports an outage as one', async () => {
    const server = await startServiceBus()
    await using transport = azureServiceBusTransport({ connectionString: server.connectionString() })
    await server[Symbol.asyncDispose]()
    await expect(topologyOf(transport, subscriber).apply()).rejects.toMatchObject({
      code: 'TRANSPORT_UNAVAILABLE',
    })
  })
})
