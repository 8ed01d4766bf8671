import { afterAll, expect, it } from '@jest/globals'
import { defineWorkflow, sendSignal } from '@litebus/bus'
import { createTestBus } from '@litebus/bus/testing'
import {
  defineContract,
  defineHandler,
  defineJob,
  noTelemetry,
  postpone,
  retry,
  silentLogger as logger,
} from '@litebus/core'
import type { TelemetryAttributes } from '@litebus/core/adapter'
import { openTelemetry } from '@litebus/opentelemetry'
import { context, SpanKind } from '@opentelemetry/api'
import { AsyncLocalStorageContextManager } from '@opentelemetry/context-async-hooks'
import { InMemorySpanExporter, SimpleSpanProcessor, TracerProvider } from '@opentelemetry/sdk-trace'

const checkout = defineJob<number>({ name: 'checkout', version: 1 })
const child = defineJob<number>({ name: 'child', version: 1 })
const paid = defineContract<number>({ name: 'paid', version: 1 })

context.setGlobalContextManager(new AsyncLocalStorageContextManager().enable())
afterAll(() => {
  context.disable()
})

it('each attempt is a span with its failure, and a received signal links to its sender', async () => {
  const exporter = new InMemorySpanExporter()
  const tracerProvider = new TracerProvider({ spanProcessors: [new SimpleSpanProcessor({ exporter })] })
  const tracer = tracerProvider.getTracer('application')
  const workflow = defineWorkflow({
    contract: checkout,
    async handle(_, { step, receive }) {
      await step('charge', ({ attempt }) => {
        tracer.startSpan('POST /charges').end()
        return attempt === 1 ? retry({ code: 'BUSY' }) : undefined
      })
      await receive('payment', paid, { timeoutMs: 3_600_000 })
      await step('ship', () => undefined)
    },
  })
  await using bus = await createTestBus({
    handlers: [workflow],
    logger,
    telemetry: openTelemetry({ tracerProvider }),
  })
  const { id } = await bus.send(checkout, 1)
  await bus.advance(60_000)
  const webhook = await tracer.startActiveSpan('webhook', async (span) => {
    await sendSignal(bus, paid, 1, { job: checkout, id })
    return span.spanContext().spanId
  })
  await bus.runUntilIdle()

  const spans = exporter.getFinishedSpans()
  const nameOf = (spanId?: string) => spans.find((span) => span.spanContext().spanId === spanId)?.name
  expect(
    spans
      .filter(({ kind }) => kind === SpanKind.INTERNAL)
      .map(({ name, attributes, parentSpanContext, links }) => [
        name,
        nameOf(parentSpanContext?.spanId),
        attributes['litebus.attempt'],
        attributes['error.type'],
        ...links.map((link) => link.context.spanId),
      ]),
  ).toEqual([
    ['POST /charges', 'step charge', undefined, undefined],
    ['step charge', 'process checkout', 1, 'BUSY'],
    ['POST /charges', 'step charge', undefined, undefined],
    ['step charge', 'process checkout', 2, undefined],
    ['receive payment', 'process checkout', undefined, undefined, webhook],
    ['step ship', 'process checkout', 1, undefined],
  ])
})

it('counts failed attempts and timed-out waits once each, under at most 50 names', async () => {
  const counts = new Map<string, number>()
  const telemetry = {
    ...noTelemetry,
    count({ name }: { name: string }, value: number, attributes: TelemetryAttributes = {}) {
      const key = [name, ...Object.values(attributes)].join(' ')
      if (name.startsWith('litebus.workflow.')) counts.set(key, (counts.get(key) ?? 0) + value)
    },
  }
  const workflow = defineWorkflow({
    contract: checkout,
    async handle(_, { step, receive, run, sleep }) {
      await receive('look', paid, { timeoutMs: 0 })
      await receive('payment', paid, { timeoutMs: 1000 })
      await run('child', child, 1, { timeoutMs: 1000 }).catch(() => undefined)
      await sleep('rest', 1000)
      for (let item = 0; item < 60; item++)
        await step(`item ${String(item)}`, () => Promise.reject(new Error('503')), { maxAttempts: 1 }).catch(
          () => undefined,
        )
    },
  })
  const waiting = defineHandler({ contract: child, handle: () => postpone({ afterMs: 3_600_000 }) })
  await using bus = await createTestBus({ handlers: [workflow, waiting], logger, telemetry })
  await bus.send(checkout, 1)
  await bus.advance(10_000)

  expect(Object.fromEntries(counts)).toEqual({
    'litebus.workflow.waits.timed_out checkout payment': 1,
    'litebus.workflow.waits.timed_out checkout child': 1,
    ...Object.fromEntries(
      Array.from({ length: 48 }, (_, item) => [
        `litebus.workflow.attempts.failed checkout item ${String(item)} UNKNOWN`,
        1,
      ]),
    ),
    'litebus.workflow.attempts.failed checkout _OTHER UNKNOWN': 12,
  })
})
