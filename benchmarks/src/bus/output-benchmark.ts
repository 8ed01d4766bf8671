import { setTimeout as sleep } from 'node:timers/promises'
import pg from 'pg'
import { startDatabase } from '../end-to-end/servers.ts'
import type { Benchmark } from '../harness/benchmark.ts'
import { markdownTable } from '../harness/markdown-table.ts'
import { percentile } from '../harness/percentile.ts'
import { cpuMsOf } from '../harness/process-cpu.ts'
import { openOutput, openSingleInserts } from './output-sides.ts'

const jobs = 100
const valuesPerSecond = 50

/** Per second of load. A side that cannot keep up takes longer, which changes neither its CPU time nor its statements. */
interface Figures {
  readonly cpuMs: number
  readonly statements: number
  readonly delayMs: number
}

/** 100 jobs write 50 values a second each, for 200 readers. */
export const outputBenchmark: Benchmark = {
  summary: "the database's CPU time for the output of jobs with single inserts / with LiteBus; also delay",
  bar: 10,
  async run({ rounds, say }) {
    const [own, single] = [new Array<Figures>(), new Array<Figures>()]
    for (let round = 0; round < rounds; round += 1) {
      own.push(await measure(openOutput, 20))
      single.push(await measure(openSingleInserts, 2))
      say(`round ${String(round + 1)} of ${String(rounds)} is done`)
    }
    const [product, floor] = [medianOf(own), medianOf(single)]
    say(
      markdownTable(
        ['Case', 'Database CPU, ms per second', 'Statements per second', 'Median delay, ms'],
        [
          ['LiteBus', product.cpuMs, product.statements, product.delayMs],
          // Its writers wait for its readers, so its delay says nothing.
          ['Single inserts', floor.cpuMs, floor.statements, ''],
        ],
      ),
    )
    return {
      ratio: floor.cpuMs / product.cpuMs,
      product: product.cpuMs,
      floor: floor.cpuMs,
      unit: 'ms of CPU per second',
      runs: rounds,
      details: { own, single },
    }
  },
}

function medianOf(rounds: readonly Figures[]): Figures {
  const median = (field: keyof Figures): number =>
    Math.round(
      percentile(
        rounds.map((round) => round[field]),
        0.5,
      ),
    )
  return { cpuMs: median('cpuMs'), statements: median('statements'), delayMs: median('delayMs') }
}

/** Runs one side on a server of its own, after a warm-up. */
async function measure(open: typeof openOutput, seconds: number): Promise<Figures> {
  await using scope = new AsyncDisposableStack()
  const { url, pids } = await startDatabase(scope)
  const statements = countStatements(scope)
  const delays: number[] = []
  const side = await open(scope, { url, jobs, onRead: (at) => delays.push(performance.now() - at) })
  const load = async (writes: number): Promise<void> => {
    delays.length = 0
    const startedAt = performance.now()
    for (let n = 0; n < writes; n += 1) {
      await sleep(Math.max(0, startedAt + (n * 1000) / valuesPerSecond - performance.now()))
      await side.write()
    }
    while (delays.length < writes * jobs * 2) await sleep(10)
  }
  await load(10)
  const before = { cpuMs: cpuMsOf(pids), statements: statements() }
  await load(seconds * valuesPerSecond)
  return {
    cpuMs: (cpuMsOf(pids) - before.cpuMs) / seconds,
    statements: (statements() - before.statements) / seconds,
    delayMs: percentile(delays, 0.5),
  }
}

/** Counts the statements of all connections of this process. */
function countStatements(scope: AsyncDisposableStack): () => number {
  const { prototype } = pg.Client
  const query = Reflect.get(prototype, 'query')
  let count = 0
  prototype.query = new Proxy(query, {
    apply(target, client, values): unknown {
      count += 1
      return Reflect.apply(target, client, values)
    },
  })
  scope.defer(() => {
    prototype.query = query
  })
  return () => count
}
