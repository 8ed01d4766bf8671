/* `pnpm bench <name> [--json] [--rounds N] [--keys N …]`: one ratio against a floor measured in the same run. */
import { parseArgs } from 'node:util'
// Not from the index of the services: the SDKs that it loads would make each full garbage collection slower.
import { kafka, postgres, rabbitmq, sqs } from '@litebus/integration-tests/services/services'
import { startKeeper } from '@litebus/integration-tests/services/start-keeper'
import { benchmarkNames, loadBenchmark } from './benchmarks.ts'
import { benchmarkOptions, type BenchmarkResult } from './harness/benchmark.ts'
import { describeEnvironment } from './harness/environment.ts'

const { values, positionals } = parseArgs({
  args: process.argv.slice(2).filter((argument) => argument !== '--'),
  allowPositionals: true,
  options: { ...benchmarkOptions, json: { type: 'boolean', default: false } },
})
const { rounds, json, ...options } = values
const [name = ''] = positionals
const benchmark = await loadBenchmark(name)
if (benchmark === undefined) {
  const list: string[] = []
  for (const known of benchmarkNames) {
    const { summary = '', bar } = (await loadBenchmark(known)) ?? {}
    list.push(`  ${known.padEnd(16)} ${summary} (bar ${String(bar)})`)
  }
  process.stderr.write(
    `expected the name of a benchmark, found ${JSON.stringify(name)}:\n${list.join('\n')}\n`,
  )
  process.exit(1)
}
const say = (line: string): void => {
  process.stdout.write(`${line}\n`)
}
await using resources = new AsyncDisposableStack()
resources.use(await startKeeper())
if (benchmark.isDurable === true && process.env.DATABASE_URL === undefined) {
  const { startPostgresNode } = await import('@litebus/integration-tests/services')
  const settings = { fsync: 'on', max_connections: '300' }
  process.env.DATABASE_URL = resources.use(await startPostgresNode({ settings })).url
}
const server = await postgres()
const createDatabase = async (): Promise<string> => resources.use(await server.createDatabase()).url
const openSpace = {
  rabbitmq: async () => (await rabbitmq()).createVhost(),
  kafka: async () => (await kafka()).createTopics(),
  sqs: async () => (await sqs()).createQueues(),
}
const space = benchmark.broker === undefined ? undefined : resources.use(await openSpace[benchmark.broker]())
const environment = await describeEnvironment(server.url)
const result = await benchmark.run({
  createDatabase,
  brokerUrl: () => {
    if (space === undefined) throw new Error(`expected benchmark ${name} to say that it needs a broker`)
    return space.url
  },
  rounds: Number(rounds ?? benchmark.rounds ?? 5),
  options,
  say,
})
const report: BenchmarkResult = { name, environment, ...result }
say('')
// `--case` can leave out a side of the ratio.
if (!Number.isNaN(report.ratio))
  say(
    `${name}: ratio ${report.ratio.toFixed(3)} (bar ${String(benchmark.bar)}), product ${report.product.toFixed(0)}, floor ${report.floor.toFixed(0)} ${report.unit}, ${String(report.runs)} rounds`,
  )
say(JSON.stringify({ environment, details: report.details }, null, 1))
if (json) say(JSON.stringify(report))
