import { randomUUID } from 'node:crypto'
import { SQSClient } from '@aws-sdk/client-sqs'
import type { Transport } from '@litebus/core'
import type { OutboundMessage } from '@litebus/core/adapter'
import { sqsTransport, type SqsTransportOptions } from '@litebus/transport-sqs'
import {
  countSqsMessages,
  createSqsQueue,
  sqsSettings,
} from '../../../../integration-tests/support/services/sqs/sqs-client.ts'
import { startSqsProxy, type SqsProxy } from '../../../../integration-tests/support/services/sqs/sqs-proxy.ts'
import type { SqsService } from '../../../../integration-tests/support/services/index.ts'

/** A queue, a transport that reaches it through a proxy, and a client that goes around it. */
export interface ArrangedQueue extends AsyncDisposable {
  readonly name: string
  readonly proxy: SqsProxy
  readonly client: SQSClient
  readonly transport: Transport
  /** Another transport to the same place. */
  readonly connect: (options?: SqsTransportOptions) => Transport
  readonly message: (id: string, overrides?: Partial<OutboundMessage>) => OutboundMessage
  /** Messages that could be received, and those that are hidden. */
  readonly count: () => Promise<{ readonly ready: number; readonly hidden: number }>
}

export interface QueueToArrange {
  readonly fifo?: boolean
  readonly attributes?: Readonly<Record<string, string>>
  readonly options?: SqsTransportOptions
}

export async function arrangeQueue(
  sqs: SqsService,
  { fifo = false, attributes = {}, options = {} }: QueueToArrange = {},
): Promise<ArrangedQueue> {
  await using stack = new AsyncDisposableStack()
  const space = stack.use(await sqs.createQueues())
  const proxy = stack.use(await startSqsProxy(space.url))
  const client = new SQSClient(sqsSettings(space.url))
  stack.defer(() => {
    client.destroy()
  })
  const name = `${space.prefix}${randomUUID().slice(0, 8)}${fifo ? '.fifo' : ''}`
  await createSqsQueue(client, { name, attributes })
  const owned = stack.move()
  const connect = (more: SqsTransportOptions = {}): Transport =>
    owned.use(
      sqsTransport({
        receiveWaitMs: 1000,
        reconnect: { initialDelayMs: 10, maxDelayMs: 200 },
        clientOptions: sqsSettings(proxy.url),
        ...options,
        ...more,
      }),
    )
  return {
    name,
    proxy,
    client,
    transport: connect(),
    connect,
    message: (id, overrides = {}) => ({
      destination: name,
      messageId: id,
      body: Buffer.from(id),
      headers: {},
      ...overrides,
    }),
    count: () => countSqsMessages(client, name),
    [Symbol.asyncDispose]: () => owned.disposeAsync(),
  }
}

/** Requests received so far for an action. */
export function requestsOf({ requests }: SqsProxy, action: string): number {
  return requests.filter((request) => request.action === action).length
}
