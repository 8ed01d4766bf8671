import { connect, type Socket } from 'node:net'
import { expect, it } from '@jest/globals'
import { kafkaTransport } from '@litebus/transport-kafka'
import { startWorker } from '../../../support/processes/worker-process.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { brokersOf, createKafkaTopic, withKafkaAdmin } from '../../../support/services/kafka/kafka-client.ts'
import { eventually, startTcpProxy, until, type KafkaService } from '../../../support/services/index.ts'
import { workerEnvironment } from '../../../fixtures/workers/worker-settings.ts'

/** A topic, and a proxy to Kafka whose connections can stall without being closed. */
async function arrange(kafka: KafkaService, resources: AsyncDisposableStack) {
  const space = resources.use(await kafka.createTopics())
  const topic = `${space.prefix}topic`
  await withKafkaAdmin(space.url, (admin) => createKafkaTopic(admin, { topic, numPartitions: 1 }))
  const brokers = brokersOf(space.url)
  const proxy = resources.use(await startTcpProxy({ port: Number(brokers[0]?.split(':')[1]) }))
  return { brokers, topic, proxy }
}

await describeWithServices('connections to Kafka that die silently', ['kafka'], ({ kafka }) => {
  it('are replaced, for consuming and for publishing', async () => {
    await using resources = new AsyncDisposableStack()
    const { brokers, topic, proxy } = await arrange(kafka, resources)
    const socketFactory = ({ onConnect }: { readonly onConnect: () => void }): Socket =>
      connect({ host: '127.0.0.1', port: proxy.port }, onConnect)
    const transport = resources.use(
      kafkaTransport({
        brokers,
        groupId: topic,
        clientOptions: { socketFactory },
        sessionTimeoutMs: 6000,
        heartbeatIntervalMs: 500,
        publishTimeoutMs: 2000,
      }),
    )
    const received: (string | undefined)[] = []
    await transport.consumer.subscribe({ source: topic, maxInFlight: 1 }, (delivery) => {
      received.push(delivery.message.messageId)
      void delivery.accept()
    })
    const publish = async (messageId: string) => {
      const message = { destination: topic, messageId, body: new Uint8Array(1), headers: {} }
      const [outcome] = await transport.publisher.publish([message])
      return outcome?.status
    }
    // The short timeout is for the dead connection. If it expires here, there may be no connection yet.
    await until(async () => (await publish('before')) === 'confirmed')
    proxy.stallOpen()
    await eventually(
      async () => {
        expect(await publish('after')).toBe('confirmed')
        expect(received).toContain('after')
      },
      { expectation: 'a message to be published and received again', timeoutMs: 40_000 },
    )
  }, 120_000)

  it('do not keep a process alive that has closed its transport', async () => {
    await using resources = new AsyncDisposableStack()
    const { brokers, topic, proxy } = await arrange(kafka, resources)
    const settings = { brokers: brokers.join(','), port: proxy.port, topic }
    const worker = resources.use(await startWorker('kafka-closer', workerEnvironment(settings)))
    let code: unknown
    void worker.ended.then((ended) => (code = ended))
    proxy.stall()
    worker.goOn()
    // Less than the timeout of its unanswered publish.
    await until(() => code !== undefined, { timeoutMs: 20_000 })
    expect(code).toBe(0)
  }, 120_000)
})
