import { setImmediate } from 'node:timers/promises'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineContract, defineHandler, silentLogger, type Transport } from '@litebus/core'
import { memoryStorage } from '@litebus/storage-memory'
import { confluentClient, kafkaTransport, type KafkaTransportOptions } from '@litebus/transport-kafka'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { freePort } from '../../../support/services/free-port.ts'
import { eventually, startTcpProxy, until } from '../../../support/services/index.ts'
import { createKafkaTopic, withKafkaAdmin } from '../../../support/services/kafka/kafka-client.ts'
import { startKafkaNode } from '../../../support/services/kafka/start-kafka-cluster.ts'
import { createTokenIssuer, tokenListener } from '../../../support/services/kafka/token-issuer.ts'
import type { TcpProxy } from '../../../support/services/tcp-proxy.ts'
import { keepLog } from '../../../support/transports/open-source.ts'
import { startWorker } from '../../../support/processes/worker-process.ts'
import { workerEnvironment } from '../../../fixtures/workers/worker-settings.ts'

const topic = 'orders'
const hourMs = 3_600_000
const message = { destination: topic, messageId: 'one', body: new Uint8Array(), headers: {} }

await describeWithServices(
  "a token login with Confluent's client",
  ['startKafkaCluster', 'confluentPackage'],
  ({ confluentPackage: { KafkaJS } }) => {
    const servers = new AsyncDisposableStack()
    let proxy: TcpProxy
    let sentChunks = 0
    beforeAll(async () => {
      const port = await freePort()
      proxy = servers.use(await startTcpProxy({ port, tap: () => () => void (sentChunks += 1) }))
      const settings = {
        ...tokenListener,
        'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,PROXIED:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
      }
      const node = servers.use(await startKafkaNode({ settings, proxied: { port, advertised: proxy.port } }))
      await withKafkaAdmin(node.url, (admin) => createKafkaTopic(admin, { topic }))
    }, 120_000)
    afterAll(() => servers.disposeAsync())

    const connect = (sasl: object, options: KafkaTransportOptions = {}, native: object = {}): Transport => {
      const kafka = new KafkaJS.Kafka({
        ...native,
        kafkaJS: { brokers: [`127.0.0.1:${String(proxy.port)}`], sasl },
      })
      return kafkaTransport({ client: confluentClient(kafka), logger: silentLogger, ...options })
    }

    test('starts a service that nobody probes', async () => {
      const placed = defineContract<number>({ name: 'placed', version: 1, stream: 'shop' })
      const handled: number[] = []
      const { logger, text } = keepLog()
      await using bus = createBus({
        service: 'shop',
        storage: memoryStorage(),
        transport: connect(createTokenIssuer('app', hourMs).sasl),
        logger,
        publishes: [placed],
        handlers: [defineHandler({ contract: placed, handle: (id) => void handled.push(id) })],
      })
      await bus.start()
      await bus.publish(placed, 1)
      await until(() => handled.length > 0)
      expect(text()).not.toContain('does not answer')
    })

    test('succeeds if its first request is the lookup of a topic', async () => {
      await using transport = connect(createTokenIssuer('app', hourMs).sasl)
      await expect(transport.probe(topic)).resolves.toBeUndefined()
    })

    test('leaves the event loop running if a new token comes during a lookup', async () => {
      const issuer = createTokenIssuer('app', hourMs)
      // The client soon asks for the next token, although the broker accepts this one for an hour.
      const oauthBearerProvider = async () => {
        const token = await issuer.sasl.oauthBearerProvider()
        return { ...token, lifetime: Date.now() + 15_000 }
      }
      await using transport = connect({ ...issuer.sasl, oauthBearerProvider }, { connectTimeoutMs: 30_000 })
      await transport.probe()
      issuer.hold()
      await until(() => issuer.held > 0, { timeoutMs: 60_000 })

      proxy.holdAnswers()
      const before = sentChunks
      const lookup = transport.probe(topic)
      await until(() => sentChunks > before)
      issuer.answerHeld()
      await setImmediate()
      // If the token has blocked the event loop, this line runs only after the lookup has timed out.
      proxy.resume()
      await expect(lookup).resolves.toBeUndefined()
    }, 120_000)

    test.each(['transport', 'producer'])(
      'survives a token that comes after its %s has closed',
      async (closed) => {
        const settings = { broker: `127.0.0.1:${String(proxy.port)}`, topic, closed }
        await using worker = await startWorker('kafka-late-token', workerEnvironment(settings))
        worker.goOn()
        expect(await worker.ended).toBe(0)
      },
    )

    test('reports a provider that throws instead of returning a promise', async () => {
      const oauthBearerProvider = (): never => {
        throw new Error('no credentials are configured')
      }
      await using transport = connect(
        { mechanism: 'oauthbearer', oauthBearerProvider },
        { connectTimeoutMs: 500 },
      )
      await eventually(() => expect(transport.probe()).rejects.toThrow('no credentials are configured'), {
        expectation: 'the cause',
      })
    })

    test("uses the client's native callback, and the provider in producerOptions", async () => {
      const [common, own] = [createTokenIssuer('app', hourMs), createTokenIssuer('producer', hourMs)]
      const native = {
        oauthbearer_token_refresh_cb(_: string, done: (error: null, token: object) => void) {
          void common.sasl.oauthBearerProvider().then(({ value, ...rest }) => {
            done(null, { tokenValue: value, ...rest })
          })
        },
      }
      await using first = connect({ mechanism: 'oauthbearer' }, {}, native)
      expect(await first.publisher.publish([message])).toEqual([{ status: 'confirmed' }])
      await using second = connect(common.sasl, { producerOptions: { kafkaJS: { sasl: own.sasl } } })
      expect(await second.publisher.publish([message])).toEqual([{ status: 'confirmed' }])
      expect(own.validUntilMs).toBeGreaterThan(0)
    })
  },
)
