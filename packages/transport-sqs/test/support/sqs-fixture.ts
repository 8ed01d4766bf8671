import { isUtf8 } from 'node:buffer'
import { randomUUID } from 'node:crypto'
import type { Scope, TestDestination, TransportFixture, TransportProfile } from '@litebus/conformance'
import { wireHeaders, type HeaderValue } from '@litebus/core'
import { sqsTransport, type SqsTransportOptions } from '@litebus/transport-sqs'
import { SendMessageCommand, SQSClient, type MessageAttributeValue } from '@aws-sdk/client-sqs'
import {
  countSqsMessages,
  createSqsQueue,
  deleteSqsQueue,
  sqsSettings,
  urlOfSqsQueue,
} from '../../../../integration-tests/support/services/sqs/sqs-client.ts'
import { startSqsProxy } from '../../../../integration-tests/support/services/sqs/sqs-proxy.ts'
import type { TestQueues } from '../../../../integration-tests/support/services/index.ts'

import { countHeldDeliveries } from '../../../../integration-tests/support/transports/held-deliveries.ts'

/** Which kind of queue is the plain one. */
export type SqsQueueKind = 'standard' | 'fifo'

const fixtureOptions: SqsTransportOptions = {
  // Outlasts a stall of some seconds on a busy machine.
  visibilityTimeoutMs: 6000,
  // A stopped consumer leaves a long poll open, which takes messages until it ends.
  receiveWaitMs: 1000,
  // Below the queue's limit, so that other publishers can send messages too large for this transport.
  maxMessageBytes: 512 * 1024,
  missingSourceGraceMs: 3000,
  reconnect: { initialDelayMs: 10, maxDelayMs: 200 },
}

/** Queues of its own, behind a proxy of its own; they are deleted with the space. */
export async function openSqsFixture(
  scope: Scope,
  space: Pick<TestQueues, 'url' | 'prefix'>,
  kind: SqsQueueKind,
  options: SqsTransportOptions = {},
): Promise<TransportFixture> {
  const proxy = scope.use(await startSqsProxy(space.url))
  const client = new SQSClient(sqsSettings(space.url))
  scope.defer(() => {
    client.destroy()
  })
  const prefix = `${space.prefix}${randomUUID().slice(0, 8)}`
  let created = 0
  /* SQS counts both held messages and delayed requeues as not visible. */
  const held = countHeldDeliveries((state) => state === 'stopped' || state === 'failed')
  return {
    async createDestination(wanted): Promise<TestDestination> {
      created += 1
      const isFifo = kind === 'fifo' || wanted === 'ordered'
      const name = `${prefix}-${wanted}-${String(created)}${isFifo ? '.fifo' : ''}`
      await createSqsQueue(client, { name })
      return { destination: name, source: name }
    },
    connect: () =>
      held.watch(sqsTransport({ ...fixtureOptions, ...options, clientOptions: sqsSettings(proxy.url) })),
    async count(source) {
      const { ready, hidden } = await countSqsMessages(client, source)
      return ready + hidden - held.of(source)
    },
    deleteSource: (source) => deleteSqsQueue(client, source),
    async publishForeign({ destination }, { body, headers, messageId }) {
      // SQS accepts neither binary nor empty bodies, so the publisher encodes them and declares the encoding.
      const text = isUtf8(body) && body.byteLength > 0
      const all = {
        ...headers,
        ...(messageId === undefined ? {} : { [wireHeaders.messageId]: messageId }),
        ...(text ? {} : { [wireHeaders.contentEncoding]: 'base64' }),
      }
      await client.send(
        new SendMessageCommand({
          QueueUrl: await urlOfSqsQueue(client, destination),
          MessageBody: Buffer.from(body).toString(text ? 'utf8' : 'base64') || ' ',
          MessageAttributes: Object.fromEntries(
            Object.entries(all).map(([name, value]) => [name, attributeOf(value)]),
          ),
          ...(destination.endsWith('.fifo')
            ? { MessageGroupId: randomUUID(), MessageDeduplicationId: randomUUID() }
            : {}),
        }),
      )
    },
    disrupt: {
      refusePublishes() {
        const actions = ['SendMessage', 'SendMessageBatch']
        for (const action of actions)
          proxy.always(action, { kind: 'refuse', status: 403, code: 'AccessDenied' })
        return () => {
          for (const action of actions) proxy.always(action)
        }
      },
      cutConnections() {
        proxy.cut()
        return Promise.resolve()
      },
      async cancelConsumers(source) {
        await deleteSqsQueue(client, source)
        await createSqsQueue(client, { name: source })
      },
    },
  }
}

/** SQS attributes are strings, numbers or bytes; each publisher chooses how to encode other values. */
function attributeOf(value: HeaderValue): MessageAttributeValue {
  if (value instanceof Uint8Array) return { DataType: 'Binary', BinaryValue: value }
  if (typeof value === 'number') return { DataType: 'Number', StringValue: String(value) }
  return {
    DataType: 'String',
    StringValue: typeof value === 'object' ? JSON.stringify(value) : String(value),
  }
}

/** What the adapter declares. */
export function sqsProfile(kind: SqsQueueKind, options: SqsTransportOptions = {}): TransportProfile {
  const transport = sqsTransport({
    ...fixtureOptions,
    ...options,
    clientOptions: sqsSettings('http://127.0.0.1:1'),
  })
  const ordered = transport.capabilitiesOf('any.fifo')
  return {
    kinds: { plain: kind === 'fifo' ? ordered : transport.capabilitiesOf('any'), ordered },
    refusingDestination: true,
    topology: true,
    foreignPublisher: false,
    outlivesConnections: true,
  }
}
