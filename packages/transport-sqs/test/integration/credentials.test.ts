import { SQSClient } from '@aws-sdk/client-sqs'
import { describe, expect, test } from '@jest/globals'
import { manualClock } from '@litebus/conformance'
import { silentLogger } from '@litebus/core'
import type { Delivery, OutboundMessage } from '@litebus/core/adapter'
import { sqsTransport, type SqsTransportOptions } from '@litebus/transport-sqs'
import { until } from '../../../../integration-tests/support/services/eventually.ts'
import {
  identityKinds,
  startRefusingIdentity,
  type IdentityKind,
} from '../../../../integration-tests/support/services/sqs/refusing-identity.ts'
import {
  createSqsQueue,
  sqsSettings,
  withSqs,
} from '../../../../integration-tests/support/services/sqs/sqs-client.ts'
import { startSqsProxy } from '../../../../integration-tests/support/services/sqs/sqs-proxy.ts'
import { startFauxqs } from '../../../../integration-tests/support/services/sqs/start-fauxqs.ts'
import { subscriber, topologyOf } from '../../../../integration-tests/support/transports/service-topology.ts'

const topic = 'sns:orders_events.fifo'
const confirmed = [{ status: 'confirmed' }]
const unavailable = [{ status: 'unavailable' }]

function message(destination: string, body = '{}'): OutboundMessage {
  return { destination, messageId: crypto.randomUUID(), body: Buffer.from(body), headers: {} }
}

/** A queue `jobs`, and a transport whose credentials can be made to fail. */
async function arrange(kind: IdentityKind, options: SqsTransportOptions = {}) {
  const resources = new AsyncDisposableStack()
  const server = resources.use(await startFauxqs())
  const proxy = resources.use(await startSqsProxy(server.url))
  const identity = resources.use(await startRefusingIdentity(kind))
  await withSqs(server.url, (client) => createSqsQueue(client, { name: 'jobs' }))
  const clientOptions = { ...sqsSettings(proxy.url), credentials: identity.credentials }
  const transport = resources.use(
    sqsTransport({ clientOptions, closeTimeoutMs: 0, receiveWaitMs: 1000, logger: silentLogger, ...options }),
  )
  return {
    proxy,
    identity,
    clientOptions,
    transport,
    publish: (one: OutboundMessage) => transport.publisher.publish([one]),
    [Symbol.asyncDispose]: () => resources.disposeAsync(),
  }
}

describe('a credential provider that fails', () => {
  test.each(identityKinds)('blames no message for SQS or SNS (%s)', async (kind) => {
    await using aws = await arrange(kind)
    await topologyOf(aws.transport, subscriber).apply()
    for (const destination of ['jobs', topic]) {
      expect(await aws.publish(message(destination))).toEqual(confirmed)
      aws.identity.isRefusing = true
      expect(await aws.publish(message(destination))).toMatchObject(unavailable)
      aws.identity.isRefusing = false
      expect(await aws.publish(message(destination))).toEqual(confirmed)
    }
    expect(aws.identity.refusals).toBeGreaterThan(0)
  })

  test("blames no message with the user's own client, and leaves that client as it was", async () => {
    await using aws = await arrange('web identity')
    const client = new SQSClient(aws.clientOptions)
    const middleware = client.middlewareStack.identify()
    await using transport = sqsTransport({ client, logger: silentLogger })
    await transport.probe('jobs')
    aws.identity.isRefusing = true
    expect(await transport.publisher.publish([message('jobs')])).toMatchObject(unavailable)
    expect(client.middlewareStack.identify()).toEqual(middleware)
    client.destroy()
  })

  test('blames no message if it hangs', async () => {
    await using aws = await arrange('web identity')
    const clock = manualClock()
    const hanging = Promise.withResolvers<undefined>()
    let isHanging = false
    const credentials = () => {
      if (!isHanging) return aws.identity.credentials()
      hanging.resolve(undefined)
      return new Promise<never>(() => undefined)
    }
    const clientOptions = { ...aws.clientOptions, credentials }
    await using transport = sqsTransport({ clientOptions, clock, logger: silentLogger })
    await transport.probe('jobs')
    isHanging = true
    const outcomes = transport.publisher.publish([message('jobs')])
    await hanging.promise
    await clock.advance(10_000)
    expect(await outcomes).toMatchObject(unavailable)
  })

  test('does not make a topic seem to have the default size limit', async () => {
    await using aws = await arrange('denied role', { maxMessageBytes: 1_048_576, metadataMaxAgeMs: 0 })
    await topologyOf(aws.transport, subscriber).apply()
    aws.identity.isRefusing = true
    expect(await aws.publish(message(topic, 'x'.repeat(300_000)))).toMatchObject(unavailable)
  })

  test.each([
    ['an accept', 30_000],
    ['an extension', 6000],
  ])('does not lose a held message at %s', async (request, visibilityTimeoutMs) => {
    const clock = manualClock()
    await using aws = await arrange('web identity', { clock, visibilityTimeoutMs })
    await aws.publish(message('jobs'))
    const received = Promise.withResolvers<Delivery>()
    await aws.transport.consumer.subscribe({ source: 'jobs', maxInFlight: 1, prefetch: 1 }, received.resolve)
    const delivery = await received.promise
    aws.identity.isRefusing = true
    const accepted = request === 'an accept' ? delivery.accept() : undefined
    await clock.advance(3000)
    await until(() => aws.identity.failures > 0)
    aws.identity.isRefusing = false
    expect(delivery.isLost?.()).toBe(false)
    let result: string | undefined
    void (accepted ?? delivery.accept()).then((answer) => (result = answer))
    await until(async () => {
      await clock.advance(5)
      return result !== undefined
    })
    expect(result).toBe('settled')
  })

  test('interrupts receiving only until it works again', async () => {
    await using aws = await arrange('web identity', { reconnect: { maxDelayMs: 100 } })
    const deliveries: Delivery[] = []
    await aws.transport.consumer.subscribe({ source: 'jobs', maxInFlight: 1 }, (one) => deliveries.push(one))
    aws.identity.isRefusing = true
    await until(() => aws.identity.failures > 1)
    aws.identity.isRefusing = false
    expect(await aws.publish(message('jobs'))).toEqual(confirmed)
    await until(() => deliveries.length === 1)
  })

  test.each([
    ['denied role', 'TOPOLOGY_MISMATCH'],
    ['web identity', 'TRANSPORT_UNAVAILABLE'],
  ] as const)('at the start (%s) is reported as %s', async (kind, code) => {
    await using aws = await arrange(kind)
    aws.identity.isRefusing = true
    await expect(topologyOf(aws.transport, subscriber).apply()).rejects.toMatchObject({ code })
  })
})

test.each([
  ['SendMessageBatch', 'jobs'],
  ['PublishBatch', topic],
])('an unknown refusal of %s by the service itself blames the message', async (action, destination) => {
  await using aws = await arrange('web identity')
  await topologyOf(aws.transport, subscriber).apply()
  aws.proxy.meet(action, { kind: 'refuse', status: 400, code: 'InvalidIdentityToken' })
  expect(await aws.publish(message(destination))).toMatchObject([
    { status: 'rejected', failure: { category: 'VALIDATION' } },
  ])
})
