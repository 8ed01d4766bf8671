import { describe, expect, test } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineContract, defineHandler, silentLogger, type Transport } from '@litebus/core'
import { createOperations } from '@litebus/operations'
import { memoryStorage } from '@litebus/storage-memory'
import { azureServiceBusTransport } from '@litebus/transport-azure-service-bus'
import { sqsTransport } from '@litebus/transport-sqs'
import { until } from '../../../support/services/index.ts'
import { startServiceBus } from '../../../support/services/servicebus/start-service-bus.ts'
import { sqsSettings } from '../../../support/services/sqs/sqs-client.ts'
import { startSqsProxy } from '../../../support/services/sqs/sqs-proxy.ts'
import { startFauxqs } from '../../../support/services/sqs/start-fauxqs.ts'

const event = defineContract<string>({ name: 'order.placed', version: 1, stream: 'orders' })
const command = defineContract<string>({ name: 'order.ship', version: 1, receiver: 'shipping' })

/** Sends a message that the broker refuses, waits for its dead letter, and sends one with another key. */
async function handledAfterDeadLetter(connect: () => Transport, kind: 'event' | 'command', refused: string) {
  const storage = memoryStorage()
  const handled: string[] = []
  const handle = (text: string): void => void handled.push(text)
  await using receiver = createBus({
    service: 'shipping',
    storage: memoryStorage(),
    transport: connect(),
    handlers: [defineHandler({ contract: event, handle }), defineHandler({ contract: command, handle })],
    logger: silentLogger,
  })
  await using bus = createBus({
    service: 'orders',
    storage,
    transport: connect(),
    publishes: [event],
    sends: [command],
    logger: silentLogger,
  })
  const emit = (text: string, orderingKey: string) =>
    kind === 'event' ? bus.publish(event, text, { orderingKey }) : bus.send(command, text, { orderingKey })
  const operations = createOperations({ storage })
  await receiver.start()
  await bus.start()
  await emit(refused, 'a')
  await until(async () => (await operations.messages({ axis: 'outbox', state: 'parked' })).items.length === 1)
  await emit('other', 'b')
  await until(() => handled.length > 0)
  return handled
}

describe('a message that the broker refuses becomes a dead letter, and holds up no other key,', () => {
  test.each([
    ['SQS', 'command', 'SendMessageBatch', 'InvalidParameterValue'],
    ['SNS', 'event', 'PublishBatch', 'InvalidParameter'],
  ] as const)('on %s', async (_, kind, action, code) => {
    await using server = await startFauxqs()
    await using proxy = await startSqsProxy(server.url)
    proxy.meet(action, { kind: 'refuse', status: 400, code })
    const connect = () => sqsTransport({ clientOptions: sqsSettings(proxy.url), receiveWaitMs: 1000 })
    expect(await handledAfterDeadLetter(connect, kind, 'refused')).toEqual(['other'])
  })

  test('on Service Bus', async () => {
    await using server = await startServiceBus()
    const connect = () =>
      azureServiceBusTransport({
        connectionString: server.connectionString(),
        maxMessageBytes: 1_000_000,
      })
    expect(await handledAfterDeadLetter(connect, 'event', 'x'.repeat(300_000))).toEqual(['other'])
  })
})
