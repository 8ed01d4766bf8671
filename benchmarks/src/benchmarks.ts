import { amqpIngressSides } from './amqp/ingress-sides.ts'
import { amqpRelaySides } from './amqp/relay-sides.ts'
import { ingressBenchmark, relayBenchmark } from './broker/broker-benchmark.ts'
import type { Benchmark } from './harness/benchmark.ts'
import { kafkaIngressSides } from './kafka/ingress-sides.ts'
import { kafkaRelaySides } from './kafka/relay-sides.ts'
import { enqueueBenchmark } from './store/enqueue-benchmark.ts'
import { gaugesBenchmark } from './store/gauges-benchmark.ts'
import { memoryBenchmark } from './store/memory-benchmark.ts'
import { peersBenchmark } from './store/peers-benchmark.ts'
import { storeBacklogBenchmark } from './store/store-backlog-benchmark.ts'
import { storeBenchmark } from './store/store-benchmark.ts'
import { storeFairBenchmark, storeTenantsBenchmark } from './store/store-fair-benchmark.ts'
import { storeForeignBenchmark } from './store/store-foreign-benchmark.ts'
import { storeHeldBenchmark } from './store/store-held-benchmark.ts'
import { storeOrderedBenchmark } from './store/store-ordered-benchmark.ts'

/** Loaded only to be run, so that its SDK is not in the heap of benchmarks that are compared with an older checkout. */
type OnDemand = () => Promise<Benchmark>

const benchmarks = new Map<string, Benchmark | OnDemand>([
  ['live', async () => (await import('./live/live-benchmark.ts')).liveBenchmark],
  ['mysql', async () => (await import('./mysql/mysql-benchmark.ts')).mysqlBenchmark],
  ['end-to-end', async () => (await import('./end-to-end/end-to-end-benchmark.ts')).endToEndBenchmark],
  [
    'instructions',
    async () => (await import('./instructions/instructions-benchmark.ts')).instructionsBenchmark,
  ],
  [
    'transport-postgres-memory',
    async () => (await import('./postgres/backlog-benchmark.ts')).backlogBenchmark,
  ],
  ['sustained', async () => (await import('./bus/sustained-benchmark.ts')).sustainedBenchmark],
  ['output', async () => (await import('./bus/output-benchmark.ts')).outputBenchmark],
  ['bad-day', async () => (await import('./bad-day/bad-day-benchmark.ts')).badDayBenchmark],
  ['saga', async () => (await import('./saga/saga-benchmark.ts')).sagaBenchmark],
  ['workflows', async () => (await import('./workflows/workflows-benchmark.ts')).workflowsBenchmark],
  ['store', storeBenchmark],
  ['store-held', storeHeldBenchmark],
  ['store-backlog', storeBacklogBenchmark],
  ['store-foreign', storeForeignBenchmark],
  ['store-fair', storeFairBenchmark],
  ['store-tenants', storeTenantsBenchmark],
  ['store-ordered', storeOrderedBenchmark],
  ['gauges', gaugesBenchmark],
  ['telemetry', async () => (await import('./store/telemetry-benchmark.ts')).telemetryBenchmark],
  ['peers', peersBenchmark],
  ['enqueue', enqueueBenchmark],
  ['memory', memoryBenchmark],
  ['relay-amqp', relayBenchmark(amqpRelaySides)],
  ['ingress-amqp', ingressBenchmark(amqpIngressSides)],
  ['relay-kafka', relayBenchmark(kafkaRelaySides)],
  ['ingress-kafka', ingressBenchmark(kafkaIngressSides)],
  ['relay-sqs', async () => relayBenchmark((await import('./sqs/relay-sides.ts')).sqsRelaySides)],
  ['ingress-sqs', async () => ingressBenchmark((await import('./sqs/ingress-sides.ts')).sqsIngressSides)],
  [
    'relay-servicebus',
    async () => (await import('./servicebus/service-bus-benchmark.ts')).serviceBusRelayBenchmark,
  ],
  [
    'ingress-servicebus',
    async () => (await import('./servicebus/service-bus-benchmark.ts')).serviceBusIngressBenchmark,
  ],
])

/** The names of all benchmarks. */
export const benchmarkNames: readonly string[] = [...benchmarks.keys()]

/** A benchmark by its name; undefined for an unknown one. */
export async function loadBenchmark(name: string): Promise<Benchmark | undefined> {
  const found = benchmarks.get(name)
  return typeof found === 'function' ? found() : found
}
