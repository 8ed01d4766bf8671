import { once } from 'node:events'
import { createServer, type AddressInfo } from 'node:net'
import { expect, test } from '@jest/globals'
import { amqpTransport } from '@litebus/transport-amqp'
import { azureServiceBusTransport } from '@litebus/transport-azure-service-bus'
import { kafkaTransport } from '@litebus/transport-kafka'
import { sqsTransport } from '@litebus/transport-sqs'
import { subscriber, topologyOf } from '../../../support/transports/service-topology.ts'

const transports = {
  AMQP: (host: string, secret: string) => amqpTransport({ url: `amqp://${secret}:${secret}@${host}/shop` }),
  Kafka: (host: string) => kafkaTransport({ brokers: host }),
  SQS: (host: string, secret: string) =>
    sqsTransport({
      clientOptions: {
        endpoint: `http://${host}`,
        region: 'eu-west-1',
        credentials: { accessKeyId: secret, secretAccessKey: secret },
      },
    }),
  'Service Bus': (host: string, secret: string) =>
    azureServiceBusTransport({
      connectionString: `Endpoint=sb://${host};SharedAccessKeyName=${secret};SharedAccessKey=${secret};UseDevelopmentEmulator=true`,
    }),
}

test.each(Object.entries(transports))(
  'the address of %s tells brokers apart, without credentials or a connection',
  async (_, open) => {
    await using scope = new AsyncDisposableStack()
    let connections = 0
    const listen = async () => {
      const server = scope.use(
        createServer((socket) => {
          connections += 1
          socket.destroy()
        }),
      )
      await once(server.listen(0, '127.0.0.1'), 'listening')
      return `127.0.0.1:${String((server.address() as AddressInfo).port)}`
    }
    const addressOf = async (broker: string, secret: string) => {
      await using transport = open(broker, secret)
      return await topologyOf(transport, subscriber).address?.()
    }
    const host = await listen()
    const address = await addressOf(host, 'first')
    expect(await addressOf(host, 'rotated')).toBe(address)
    expect(await addressOf(host.replace('127.0.0.1', 'localhost'), 'first')).not.toBe(address)
    expect(connections).toBe(0)
  },
)
