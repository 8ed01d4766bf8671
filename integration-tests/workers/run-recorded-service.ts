import { once } from 'node:events'
import { defineHandler } from '@litebus/core'
import { createInbox, createInboxProcessor } from '@litebus/inbox'
import { createIngress } from '@litebus/ingress'
import { openTelemetry } from '@litebus/opentelemetry'
import { createOutbox, createOutboxProcessor } from '@litebus/outbox'
import { postgresStorage } from '@litebus/storage-postgres'
import { trace } from '@opentelemetry/api'
import type { InMemorySpanExporter } from '@opentelemetry/sdk-trace'
import pg from 'pg'
import { connectTo } from '../transports/broker-address.ts'
import { orderPlaced } from '../transports/message-path.ts'
import type { RecordedSettings, RecordedSpan } from './recorded-settings.ts'

/** Takes one order by a request, sends it through the broker, and handles it; answers everything that was recorded. */
export async function runRecordedService(
  { address, destination, source, databaseUrl, adapted }: RecordedSettings,
  exporter: InMemorySpanExporter,
): Promise<readonly RecordedSpan[]> {
  const tracer = trace.getTracer('service')
  const pool = new pg.Pool({ connectionString: databaseUrl, idleTimeoutMillis: 0 })
  const storage = postgresStorage({ pool })
  const transport = connectTo(address, [source])
  const handled = Promise.withResolvers<undefined>()
  const handler = defineHandler({
    contract: orderPlaced,
    async handle() {
      await pool.query('insert into handled values (1)')
      handled.resolve(undefined)
    },
  })
  const common = adapted ? { telemetry: openTelemetry() } : {}
  const looking = { ...common, retention: false, pollMs: 20 }
  const contracts = [orderPlaced]
  const outbox = createOutbox({ ...common, store: storage.outbox, contracts })
  const inbox = createInbox({ store: storage.inbox, contracts })
  const ingress = createIngress({ ...common, transport, source, inbox, contracts })
  const routing = { resolve: () => ({ destination }) }
  const relay = createOutboxProcessor({ ...looking, store: storage.outbox, transport, routing })
  const worker = createInboxProcessor({ ...looking, store: storage.inbox, handlers: [handler] })
  /** Processors have polled many times. */
  const haveLooked = async (): Promise<void> => {
    for (let looks = 0; looks < 20; looks++) await once(pool, 'acquire')
  }

  await ingress.start()
  relay.start()
  worker.start()
  await haveLooked()
  // No further connections: one that is opened within a span would run later callbacks as children of that span.
  pool.options.max = pool.totalCount
  await tracer.startActiveSpan('POST /orders', async (span) => {
    const client = await pool.connect()
    await client.query('begin')
    await outbox.enqueue(orderPlaced, { id: 'order-1' }, { transaction: client })
    await client.query('commit')
    client.release()
    span.end()
  })
  await handled.promise
  await haveLooked()
  // The pool has connections that were opened for polling; the application's queries on them are still recorded.
  const client = await pool.connect()
  await new Promise<void>((resolve) => {
    client.query('delete from handled', () => {
      tracer.startSpan('in a callback').end()
      resolve()
    })
  })
  client.release()
  await Promise.all([ingress.stop(), relay.stop(), worker.stop()])
  await Promise.all([transport.close(), storage.close()])
  await pool.end()
  return spansOf(exporter)
}

function spansOf(exporter: InMemorySpanExporter): readonly RecordedSpan[] {
  const spans = exporter.getFinishedSpans()
  const names = new Map(spans.map((span) => [span.spanContext().spanId, span.name]))
  return spans.map(({ name, instrumentationScope, parentSpanContext }) => {
    const by = instrumentationScope.name.replace('@opentelemetry/instrumentation-', '')
    if (parentSpanContext === undefined) return { by, name }
    return { by, name, parent: names.get(parentSpanContext.spanId) ?? 'unknown' }
  })
}
