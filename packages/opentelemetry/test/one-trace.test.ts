import { propagation, context } from '@opentelemetry/api'
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals'
import { createConsumer } from '@litebus/consumer'
import { defineContract, defineHandler } from '@litebus/core'
import { createInbox, createInboxProcessor } from '@litebus/inbox'
import { createIngress } from '@litebus/ingress'
import { createOutbox, createOutboxProcessor } from '@litebus/outbox'
import { memoryStorage } from '@litebus/storage-memory'
import { memoryBroker, memoryTransport } from '@litebus/transport-memory'
import { openTelemetry } from '../src/index.ts'
import { sdkRecorder } from '../../../integration-tests/support/telemetry/sdk-recorder.ts'
import { until } from '../../../integration-tests/support/services/eventually.ts'

const orderPlaced = defineContract<{ secret: string }>({ name: 'order-placed', version: 1 })
const invoiceIssued = defineContract<{ secret: string }>({ name: 'invoice-issued', version: 1 })
const secret = 'card 4111'

let sdk: ReturnType<typeof sdkRecorder>

beforeEach(() => {
  sdk = sdkRecorder()
})
afterEach(() => sdk.close())

/** A service that writes, one that handles and sends on, and one without an inbox that fails. */
function services(messageTrace: 'parent' | 'link' = 'parent') {
  const telemetry = openTelemetry({ ...sdk.providers, messageTrace })
  const storage = memoryStorage()
  const broker = memoryBroker({ queues: [{ name: 'billing' }, { name: 'mail' }, { name: 'mail.dead' }] })
  const transport = memoryTransport({ broker })
  const outbox = createOutbox({ store: storage.outbox, contracts: [orderPlaced, invoiceIssued], telemetry })
  const relay = createOutboxProcessor({
    store: storage.outbox,
    transport,
    telemetry,
    routing: {
      resolve: ({ contractName }) => ({ destination: contractName === 'order-placed' ? 'billing' : 'mail' }),
    },
  })
  const inbox = createInbox({ store: storage.inbox, contracts: [orderPlaced] })
  const ingress = createIngress({
    transport,
    source: 'billing',
    allowLossyDiscards: true,
    inbox,
    contracts: [orderPlaced],
    telemetry,
    batch: { enabled: true, size: 10 },
  })
  const baggages: (string | undefined)[] = []
  const worker = createInboxProcessor({
    store: storage.inbox,
    telemetry,
    handlers: [
      defineHandler({
        contract: orderPlaced,
        handle: async (order, from) => {
          baggages.push(propagation.getBaggage(context.active())?.getEntry('shop')?.value)
          await outbox.enqueue(invoiceIssued, order, { from })
        },
      }),
    ],
  })
  const attempts: number[] = []
  const mail = createConsumer({
    transport,
    source: 'mail',
    telemetry,
    retry: {
      mode: 'retryDestination',
      ordering: 'allowReorder',
      retryDestination: 'mail',
      maxAttempts: 2,
      deadLetterDestination: 'mail.dead',
      backoff: { initialDelayMs: 1, maxDelayMs: 1 },
    },
    handlers: [
      defineHandler({
        contract: invoiceIssued,
        handle: (_, { attempt }) => {
          attempts.push(attempt)
          throw new Error(secret)
        },
      }),
    ],
  })
  const parked = () => broker.peek('mail.dead').length
  return { outbox, relay, ingress, worker, mail, attempts, baggages, parked, transport }
}

describe('one order', () => {
  it('is one trace from the request through outbox, broker, inbox and handler to what is sent on, retried and parked', async () => {
    const { outbox, relay, ingress, worker, mail, transport, attempts, baggages, parked } = services()
    await Promise.all([ingress.start(), mail.start()])
    relay.start()
    worker.start()
    const shop = propagation.createBaggage({ shop: { value: 'köln, 7' } })
    await sdk.request(() =>
      context.with(propagation.setBaggage(context.active(), shop), () =>
        outbox.enqueue(orderPlaced, { secret }, { headers: { 'x-note': secret } }),
      ),
    )
    await until(() => parked() === 1)
    await Promise.all([relay.stop(), worker.stop(), ingress.stop(), mail.stop()])
    await transport.close()
    expect(attempts).toEqual([1, 2])
    expect(baggages).toEqual(['köln, 7'])

    const spans = sdk.spans()
    expect(new Set(spans.map((span) => span.spanContext().traceId)).size).toBe(1)
    expect(sdk.ways().toSorted()).toEqual([
      'POST /orders > send billing',
      'process order-placed > send mail',
      'send billing > process billing',
      'send billing > process order-placed',
      'send mail > process mail',
      'send mail > process mail',
      'send mail > send mail',
      'send mail > send mail.dead',
    ])
    const recorded = JSON.stringify(
      spans.map(({ name, attributes, events, status }) => ({ name, attributes, events, status })),
    )
    expect(recorded).not.toContain('4111')
    expect(recorded).not.toContain('x-note')
  })

  it('can be several traces that are linked', async () => {
    const { outbox, relay, transport } = services('link')
    await sdk.request(() => outbox.enqueue(orderPlaced, { secret }))
    await relay.processPending()
    await Promise.all([relay.stop(), transport.close()])
    const [request, send] = sdk.spans()
    expect(send?.name).toBe('send billing')
    expect(send?.parentSpanContext).toBeUndefined()
    expect(send?.links.map((link) => link.context.spanId)).toEqual([request?.spanContext().spanId])
  })
})
