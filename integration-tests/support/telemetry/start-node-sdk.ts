import { register } from 'node:module'
import { getNodeAutoInstrumentations } from '@opentelemetry/auto-instrumentations-node'
import { NodeSDK } from '@opentelemetry/sdk-node'
import { InMemorySpanExporter, SimpleSpanProcessor } from '@opentelemetry/sdk-trace'

/** Starts the SDK as a service does, before it loads anything else, and keeps the spans of the process. */
export function startNodeSdk({ instrumented }: { readonly instrumented: boolean }): InMemorySpanExporter {
  if (instrumented) {
    // What a service with ES modules does by `--experimental-loader`.
    register('@opentelemetry/instrumentation/hook.mjs', import.meta.url)
  }
  const exporter = new InMemorySpanExporter()
  new NodeSDK({
    autoDetectResources: false,
    instrumentations: instrumented ? [getNodeAutoInstrumentations()] : [],
    spanProcessors: [new SimpleSpanProcessor({ exporter })],
  }).start()
  return exporter
}
