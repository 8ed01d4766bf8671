import { expect, it } from '@jest/globals'
import { defineHandler, silentLogger } from '@litebus/core'
import { createInboxProcessor } from '@litebus/inbox'
import { openTelemetry } from '@litebus/opentelemetry'
import { createOutbox, createOutboxProcessor } from '@litebus/outbox'
import { postgresStorage } from '@litebus/storage-postgres'
import { openIngress } from '../../../support/ingress/open-ingress.ts'
import { eventually } from '../../../support/services/index.ts'
import { sdkRecorder } from '../../../support/telemetry/sdk-recorder.ts'
import { describeTransports } from '../../../support/transports/describe-transports.ts'
import { orderPlaced } from '../../../support/transports/message-path.ts'

/** Is tried twice, and becomes a dead letter. */
const failing = 'secret of the payload'

await describeTransports('a trace', ({ withPath }) => {
  it('leads from the request through outbox, broker and inbox to the handler, in batches as well', () =>
    withPath(async (path) => {
      const { pool, scope, fixture, storage } = path
      const sdk = sdkRecorder()
      scope.defer(async () => {
        await sdk.close()
      })
      const telemetry = openTelemetry(sdk.providers)
      const billing = scope.use(postgresStorage({ pool, schema: 'billing' }))
      await billing.schema.migrate()
      const subject = await openIngress(path, {
        inboxStore: billing.inbox,
        telemetry,
        batch: { enabled: true, size: 10 },
      })
      const { source, destination } = subject.target
      const relay = createOutboxProcessor({
        store: storage.outbox,
        transport: scope.use(fixture.connect()),
        routing: { resolve: () => ({ destination }) },
        telemetry,
        pollMs: 50,
      })
      scope.defer(async () => {
        await relay.stop()
      })
      const handled: string[] = []
      const onward = createOutbox({ store: billing.outbox, contracts: [orderPlaced], telemetry })
      const sentOn: (string | undefined)[] = []
      const handler = defineHandler({
        contract: orderPlaced,
        async handle({ id }) {
          if (id === failing) throw new Error('secret of the error')
          sentOn.push((await onward.enqueue(orderPlaced, { id })).trace?.traceparent.split('-')[2])
          handled.push(id)
        },
      })
      const worker = createInboxProcessor({
        store: billing.inbox,
        handlers: [handler],
        maxAttempts: 2,
        backoff: { initialDelayMs: 10 },
        logger: silentLogger,
        telemetry,
        pollMs: 50,
      })
      scope.defer(async () => {
        await worker.stop()
      })
      const outbox = createOutbox({ store: storage.outbox, contracts: [orderPlaced], telemetry })
      const ids = Array.from({ length: 12 }, (_, index) => `order-${String(index)}`)
      const all = [...ids, failing]
      const headers = { note: 'secret of a header' }
      for (const id of all) await sdk.request(() => outbox.enqueue(orderPlaced, { id }, { headers }))
      await subject.ingress.start()
      relay.start()
      worker.start()
      const expected = all.flatMap(() => [
        ['POST /orders', `send ${destination}`],
        [`send ${destination}`, `process ${source}`],
        [`send ${destination}`, 'process order-placed'],
      ])
      expected.push([`send ${destination}`, 'process order-placed'])
      await eventually(
        async () => {
          expect(await billing.inbox.statusCounts()).toMatchObject({ parked: 1 })
          expect(handled.toSorted()).toEqual(ids.toSorted())
          expect(sdk.ways().toSorted()).toEqual(expected.map((way) => way.join(' > ')).toSorted())
        },
        { expectation: 'three spans per request' },
      )
      expect(new Set(sdk.spans().map((span) => span.spanContext().traceId)).size).toBe(all.length)
      const senders = sdk.spans().filter((span) => sentOn.includes(span.spanContext().spanId))
      expect(senders.map(({ name }) => name)).toEqual(ids.map(() => 'process order-placed'))
      const recorded = sdk
        .spans()
        .map(({ name, attributes, events, status }) => [name, attributes, events, status])
      expect(JSON.stringify(recorded)).not.toContain('secret')
    }))
})
