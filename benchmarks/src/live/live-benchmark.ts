import { writeFile } from 'node:fs/promises'
import { startPostgresNode } from '@litebus/integration-tests/services'
import { rabbitmq } from '@litebus/integration-tests/services/services'
import pg from 'pg'
import type { Load } from '../harness/arrivals.ts'
import type { Benchmark } from '../harness/benchmark.ts'
import { startInstance, type Instance } from '../harness/instance.ts'
import { median } from '../harness/measure.ts'
import { percentile } from '../harness/percentile.ts'
import type { Samples } from './instance.ts'
import { chartOf, medianOf, tableOf, type LiveFigures, type RoundFigures } from './report.ts'
import { serverTotals, type Totals } from './server-totals.ts'
import { sides } from './sides.ts'

const warmUpMs = 6000
const catchUpMs = 60_000
/** The sender's transactions without a message. */
const bare = 'bare'

/** What a message costs while the workers keep up. */
export const liveBenchmark: Benchmark = {
  summary: 'database CPU per job of graphile-worker / LiteBus, at a steady rate on eight processes',
  bar: 1,
  async run({ options, rounds, say }) {
    const names = options['case']?.split(',') ?? Object.keys(sides)
    if (!names.every((name) => Object.hasOwn(sides, name)))
      throw new Error(`expected --case to list some of ${Object.keys(sides).join()}, found ${names.join()}`)
    const [rate, ms] = [Number(options['rate'] ?? 50), Number(options['minutes'] ?? 0.1) * 60_000]
    if (!(rate > 0 && ms > 0 && rate * ms <= 1e9))
      throw new Error('expected a positive --rate and --minutes, for at most a million messages')
    const fleets = (options['processes'] ?? '1,8').split(',').map(Number)
    if (!fleets.every((size) => Number.isInteger(size) && size >= 1 && size <= 8))
      throw new Error(`expected --processes to list numbers from 1 to 8, found ${fleets.join()}`)
    if (!(Number.isInteger(rounds) && rounds >= 1 && rounds <= 100))
      throw new Error(`expected --rounds to be a whole number from 1 to 100, found ${String(rounds)}`)
    const bareRounds = await measureSide(bare, { processes: 1, rate, ms, rounds: 1 })
    const bareMs = median(bareRounds.map(({ sendMs }) => sendMs))
    const all: LiveFigures[] = []
    for (const processes of fleets)
      for (const name of names) {
        const figures = await measureSide(name, { processes, rate, ms, rounds })
        all.push({ name, processes, rounds: figures.map((one) => ({ ...one, sendMs: one.sendMs - bareMs })) })
        say(JSON.stringify(all.at(-1)))
      }
    say(tableOf(all))
    if (options['chart'] !== undefined) await writeFile(options['chart'], chartOf(all))
    const costOf = (wanted: string): number => {
      const side = all.findLast(({ name }) => name === wanted)
      return side === undefined ? Number.NaN : medianOf(side, 'cpuMs') * 1000
    }
    const [product, floor] = [costOf('job'), costOf('graphile-worker')]
    return { ratio: floor / product, product, floor, unit: 'µs/message', runs: rounds, details: { bareMs } }
  },
}

/**
 * Each side has a new server, so that it pays for nobody else's vacuum. Its rounds follow each other in the same
 * processes, because sides that took turns would keep dozens of idle processes polling.
 */
async function measureSide(
  name: string,
  { processes, rate, ms, rounds }: Readonly<Record<'processes' | 'rate' | 'ms' | 'rounds', number>>,
): Promise<RoundFigures[]> {
  await using scope = new AsyncDisposableStack()
  const settings = { fsync: 'on', max_connections: '300', shared_preload_libraries: 'pg_stat_statements' }
  const { url } = scope.use(await startPostgresNode({ settings }))
  const brokerUrl = name === 'event' ? scope.use(await (await rabbitmq()).createVhost()).url : ''
  const monitor = scope.adopt(new pg.Client(url), (client) => client.end())
  await monitor.connect()
  await monitor.query(
    'create extension pg_stat_statements; create table orders (at float8); create table invoices (at float8)',
  )
  const start = (): Promise<Instance<Load, Samples>> =>
    startInstance(scope, new URL('instance.ts', import.meta.url), [name, url, brokerUrl])
  // The first one installs the schema.
  const children = [await start(), ...(await Promise.all(Array.from({ length: processes - 1 }, start)))]
  const run = async (periodMs: number): Promise<Samples> => {
    const answers = await ask(children, {
      messages: Math.ceil((rate * periodMs) / 1000 / processes),
      ms: periodMs,
    })
    for (const end = performance.now() + catchUpMs; performance.now() < end;) {
      const [sends, latencies] = [
        answers.flatMap((one) => one.sends),
        answers.flatMap((one) => one.latencies),
      ]
      if (name === bare || latencies.length >= sends.length) return { sends, latencies }
      answers.push(...(await ask(children, { messages: 0, ms: 50 })))
    }
    throw new Error(`expected ${name} to keep up, found a backlog a minute after the load: lower --rate`)
  }
  await run(warmUpMs)
  const figures: RoundFigures[] = []
  while (figures.length < rounds) {
    const before = await serverTotals(monitor)
    const { sends, latencies } = await run(ms)
    const after = await serverTotals(monitor)
    const each = (total: keyof Totals): number => (after[total] - before[total]) / sends.length
    figures.push({
      cpuMs: each('cpuMs'),
      statements: each('statements'),
      leases: each('leases'),
      walBytes: each('walBytes'),
      sendMs: median(sends),
      medianMs: median(latencies),
      p99Ms: percentile(latencies, 0.99),
    })
  }
  return figures
}

function ask(children: readonly Instance<Load, Samples>[], load: Load): Promise<Samples[]> {
  return Promise.all(children.map((child) => child.ask(load, load.ms)))
}
