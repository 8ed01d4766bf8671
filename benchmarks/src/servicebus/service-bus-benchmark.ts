import { startServiceBusProcess, type ServiceBusProcess } from '@litebus/integration-tests/services'
import { ingressBenchmark, processorBar, relayBenchmark } from '../broker/broker-benchmark.ts'
import type { BrokerRound, BrokerSides, OwnSide } from '../broker/broker-round.ts'
import type { Benchmark } from '../harness/benchmark.ts'
import { serviceBusIngressSides } from './ingress-sides.ts'
import { serviceBusRelaySides } from './relay-sides.ts'

/** Outbox rows to confirmed sends to settled rows. */
export const serviceBusRelayBenchmark: Benchmark = withServer((server) =>
  relayBenchmark(countingRequests(serviceBusRelaySides(server), server)),
)

/** Deliveries to committed rows to completed messages. */
export const serviceBusIngressBenchmark: Benchmark = withServer((server) =>
  ingressBenchmark(countingRequests(serviceBusIngressSides(server), server)),
)

/** The server of these benchmarks is slower than its clients, so processor time is compared instead of throughput. */
function withServer(make: (server: ServiceBusProcess) => Benchmark): Benchmark {
  return {
    summary: 'processor time and requests of a message / hand-written loop, on the Service Bus for tests',
    bar: processorBar,
    async run(context) {
      await using server = await startServiceBusProcess()
      return await make(server).run({ ...context, brokerUrl: () => server.connectionString })
    },
  }
}

/** Sends, settlements and calls for management, as the server counts them. */
function countingRequests<Round extends BrokerRound>(
  sides: BrokerSides<Round>,
  server: ServiceBusProcess,
): BrokerSides<Round> {
  const total = async (): Promise<number> => {
    const { sends, dispositions, management } = await server.operations()
    return sends + dispositions + management
  }
  const counting =
    (open: (round: Round) => Promise<OwnSide>) =>
    async (round: Round): Promise<OwnSide> => {
      const side = await open(round)
      let requests = 0
      return {
        ...side,
        async prepare() {
          await side.prepare()
          requests = await total()
        },
        async run() {
          const units = await side.run()
          requests = await total()
          return units
        },
        requests: () => requests,
      }
    }
  return {
    ...sides,
    seconds: 'processor',
    product: counting(sides.product),
    floor: counting(sides.floor),
    raw: counting(sides.raw),
  }
}
