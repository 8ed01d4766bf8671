import { context, trace } from '@opentelemetry/api'
import { AsyncLocalStorageContextManager } from '@opentelemetry/context-async-hooks'
import { MeterProvider, MetricReader, type DataPoint } from '@opentelemetry/sdk-metrics'
import { InMemorySpanExporter, SimpleSpanProcessor, TracerProvider } from '@opentelemetry/sdk-trace'
import { openTelemetry } from '@litebus/opentelemetry'

/** Collects when it is asked to. */
class OnDemand extends MetricReader {
  protected onForceFlush(): Promise<void> {
    return Promise.resolve()
  }
  protected onShutdown(): Promise<void> {
    return Promise.resolve()
  }
}

context.setGlobalContextManager(new AsyncLocalStorageContextManager().enable())

/** The real SDK, with everything kept in memory. */
export function sdkRecorder() {
  const reader = new OnDemand()
  const meterProvider = new MeterProvider({ readers: [reader] })
  const exporter = new InMemorySpanExporter()
  const tracerProvider = new TracerProvider({ spanProcessors: [new SimpleSpanProcessor({ exporter })] })
  const metric = async (name: string) => {
    const { resourceMetrics } = await reader.collect()
    return resourceMetrics.scopeMetrics.flatMap(({ metrics }) =>
      metrics.filter(({ descriptor }) => descriptor.name === name),
    )
  }
  return {
    providers: { meterProvider, tracerProvider },
    /** The sum of a counter, or the value of a gauge with these attributes; undefined where it shows nothing. */
    async valueOf(name: string, attributes: Readonly<Record<string, unknown>> = {}) {
      const points = (await metric(name)).flatMap(
        ({ dataPoints }): DataPoint<number | { count: number }>[] => [...dataPoints],
      )
      const values = points
        .filter((point) =>
          Object.entries(attributes).every(([key, value]) => point.attributes[key] === value),
        )
        .map(({ value }) => (typeof value === 'number' ? value : value.count))
      return values.length === 0 ? undefined : values.reduce((sum, value) => sum + value, 0)
    },
    spans: () => exporter.getFinishedSpans(),
    /** Each span that has a parent, as `parent > span`. */
    ways() {
      const spans = exporter.getFinishedSpans()
      const names = new Map(spans.map((span) => [span.spanContext().spanId, span.name]))
      return spans.flatMap(({ name, parentSpanContext }) =>
        parentSpanContext === undefined
          ? []
          : [`${names.get(parentSpanContext.spanId) ?? 'unknown'} > ${name}`],
      )
    },
    /** Runs work in a span, as a request does. */
    request<T>(work: () => Promise<T>): Promise<T> {
      return tracerProvider.getTracer('http').startActiveSpan('POST /orders', async (span) => {
        try {
          return await work()
        } finally {
          span.end()
        }
      })
    },
    close() {
      trace.disable()
      return Promise.all([meterProvider.shutdown(), tracerProvider.shutdown()])
    },
  }
}

/** The adapter on a recorder of its own, for tests of packages that do not depend on it. */
export function sdkTelemetry() {
  const sdk = sdkRecorder()
  return {
    ...sdk,
    telemetry: openTelemetry(sdk.providers),
    async [Symbol.asyncDispose]() {
      await sdk.close()
    },
  }
}
