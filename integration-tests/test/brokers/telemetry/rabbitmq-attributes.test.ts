import { expect, it } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineContract, defineHandler, silentLogger } from '@litebus/core'
import { transportInstruments } from '@litebus/core/adapter'
import { memoryStorage } from '@litebus/storage-memory'
import { amqpTransport } from '@litebus/transport-amqp'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { until } from '../../../support/services/index.ts'
import { sdkTelemetry } from '../../../support/telemetry/sdk-recorder.ts'

const routingKey = 'messaging.rabbitmq.destination.routing_key'
const deliveryTag = 'messaging.rabbitmq.message.delivery_tag'

await describeWithServices('on RabbitMQ', ['rabbitmq'], ({ rabbitmq }) => {
  it('spans have the routing key and the delivery tag, and metrics have neither', async () => {
    await using vhost = await rabbitmq.createVhost()
    await using sdk = sdkTelemetry()
    const name = `${vhost.prefix}shop`.replaceAll(/[^a-z\d]/gu, '')
    const placed = defineContract<number>({ name: 'order.placed', version: 1, stream: name })
    await using bus = createBus({
      service: name,
      storage: memoryStorage(),
      transport: amqpTransport({ url: vhost.url }),
      publishes: [placed],
      handlers: [defineHandler({ contract: placed, handle: () => undefined })],
      telemetry: sdk.telemetry,
      logger: silentLogger,
    })
    await bus.start()
    await bus.publish(placed, 1)
    const attributesOf = (operation: string) =>
      sdk
        .spans()
        .find(
          ({ attributes }) =>
            attributes['messaging.operation.name'] === operation && routingKey in attributes,
        )?.attributes
    await until(() => attributesOf('send') !== undefined && attributesOf('process') !== undefined)

    expect(attributesOf('send')).toMatchObject({ [routingKey]: 'order.placed' })
    expect(attributesOf('process')).toMatchObject({ [routingKey]: 'order.placed', [deliveryTag]: 1 })
    for (const { name: metric } of [transportInstruments.sent, transportInstruments.consumed])
      expect(await sdk.valueOf(metric, { [routingKey]: undefined, [deliveryTag]: undefined })).toBe(1)
  })
})

it.each([
  [{}, 'jobs'],
  [{ routingKey: '' }, undefined],
])('a send with %j has the routing key %s', async (own, expected) => {
  await using transport = amqpTransport({ url: 'amqp://127.0.0.1' })
  const message = { destination: 'jobs', messageId: 'a', body: Buffer.from(''), headers: {}, ...own }
  expect(transport.sendAttributesOf?.('jobs', message)[routingKey]).toBe(expected)
})
