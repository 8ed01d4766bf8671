import { setTimeout as delay } from 'node:timers/promises'
import { now } from '../harness/arrivals.ts'
import type { Benchmark } from '../harness/benchmark.ts'
import { medianAndRange } from '../harness/figure.ts'
import { startInstance, type Instance } from '../harness/instance.ts'
import { markdownTable } from '../harness/markdown-table.ts'
import { median } from '../harness/measure.ts'
import { cpuMsOf } from '../harness/process-cpu.ts'
import type { Request, Samples } from './instance.ts'
import { startMysql, startPostgres, type Server } from './servers.ts'
import { sides } from './sides.ts'

const columns = {
  rate: 'Backlog: jobs per second',
  backlogCpuMs: 'Backlog: CPU, ms',
  steadyCpuMs: 'Steady: CPU, ms',
  statements: 'Steady: statements',
  localMs: 'Delay in one process, ms',
  remoteMs: 'Delay between two, ms',
  idle: 'Idle: statements per second',
}
type Figures = Record<keyof typeof columns, number>

interface Contestant {
  readonly name: string
  readonly server: Server
  /** It sends and handles. */
  readonly worker: Instance<Request, Samples>
  /** It only sends. */
  readonly sender: Instance<Request, Samples>
  readonly rounds: Figures[]
}

const steady = { messages: 200, ms: 4000 }
const remote = { messages: 100, ms: 2000 }
const idleMs = 2000

/** Jobs on MySQL, beside a hand-made queue, Sidequest and the PostgreSQL storage. */
export const mysqlBenchmark: Benchmark = {
  summary: 'CPU per job of a hand-made queue / LiteBus, on a backlog in MySQL with durable commits',
  bar: 0.45,
  async run({ options, rounds, say }) {
    const names = options['case']?.split(',') ?? Object.keys(sides)
    if (!names.every((name) => Object.hasOwn(sides, name)))
      throw new Error(`expected --case to list some of ${Object.keys(sides).join()}, found ${names.join()}`)
    const backlog = Number(options['messages'] ?? 3000)
    if (!(Number.isInteger(backlog) && backlog >= 1 && backlog <= 200_000))
      throw new Error(`expected --messages to be a whole number from 1 to 200000, found ${String(backlog)}`)
    await using scope = new AsyncDisposableStack()
    const all: Contestant[] = []
    for (const name of names) {
      const contestant = await enter(scope, name)
      // This warms both processes up.
      await contestant.sender.ask({ kind: 'fill', messages: 300 })
      await contestant.worker.ask({ kind: 'fill', messages: 1200 })
      await drain(contestant, 1500)
      all.push(contestant)
    }
    for (let round = 0; round < rounds; round++)
      for (const contestant of all) {
        const figures = {
          ...(await measureBacklog(contestant, backlog)),
          ...(await measureSteady(contestant)),
        }
        contestant.rounds.push(figures)
        say(JSON.stringify({ name: contestant.name, ...figures }))
      }
    const figureNames = Object.keys(columns) as (keyof Figures)[]
    const rows = all.map(({ name, rounds: own }) => [
      sides[name]?.label ?? name,
      ...figureNames.map((figure) => medianAndRange(own.map((one) => one[figure]))),
    ])
    say(markdownTable(['Case', ...Object.values(columns)], rows))
    const costOf = (wanted: string): number =>
      1000 * median(all.find(({ name }) => name === wanted)?.rounds.map((one) => one.backlogCpuMs) ?? [NaN])
    const [product, floor] = [costOf('litebus'), costOf('hand-made')]
    return { ratio: floor / product, product, floor, unit: 'µs/job', runs: rounds, details: { backlog } }
  },
}

/** Each side has a server of its own, so that it pays for nobody else's purge or vacuum. */
async function enter(scope: AsyncDisposableStack, name: string): Promise<Contestant> {
  const server = await (sides[name]?.database === 'MySQL' ? startMysql(scope) : startPostgres(scope))
  const start = (): Promise<Instance<Request, Samples>> =>
    startInstance(scope, new URL('instance.ts', import.meta.url), [name, server.url])
  return { name, server, worker: await start(), sender: await start(), rounds: [] }
}

/** What the server and the worker's process spend on `work`. */
async function costOf({ server, worker }: Contestant, work: () => Promise<unknown>) {
  const [before, own] = [await server.totals(), cpuMsOf([worker.pid])]
  await work()
  const after = await server.totals()
  return {
    cpuMs: after.cpuMs - before.cpuMs + cpuMsOf([worker.pid]) - own,
    // The server also counts the statement that asks it.
    statements: after.statements - before.statements - 1,
  }
}

/** Returns the jobs per second, from the start of the first handler until the worker has stopped. */
async function drain({ worker }: Contestant, messages: number): Promise<number> {
  const answers = [
    await worker.ask({ kind: 'start' }),
    await worker.ask({ kind: 'await', messages }, 20 * messages),
  ]
  await worker.ask({ kind: 'stop' })
  const [[, first] = [NaN, NaN]] = answers.flatMap(({ starts }) => starts)
  return (1000 * messages) / (now() - first)
}

async function measureBacklog(contestant: Contestant, messages: number) {
  let rate = NaN
  const { cpuMs } = await costOf(contestant, async () => {
    await contestant.worker.ask({ kind: 'fill', messages }, 20 * messages)
    rate = await drain(contestant, messages)
  })
  return { rate, backlogCpuMs: cpuMs / messages }
}

async function measureSteady(contestant: Contestant) {
  const { worker, sender } = contestant
  /** The median time from the end of a send to the start of its handler. */
  async function delayOf(from: Contestant['sender'], load: typeof steady): Promise<number> {
    const answers = [
      await from.ask({ kind: 'steady', ...load }, load.ms),
      await worker.ask({ kind: 'await', messages: load.messages }),
    ]
    const starts = new Map(answers.flatMap((one) => one.starts))
    return median(answers.flatMap(({ commits }) => commits.map(([job, at]) => (starts.get(job) ?? NaN) - at)))
  }
  await worker.ask({ kind: 'start' })
  const remoteMs = await delayOf(sender, remote)
  let localMs = NaN
  const { cpuMs, statements } = await costOf(
    contestant,
    async () => (localMs = await delayOf(worker, steady)),
  )
  // The last completions, and the quick checks after a send, are not the cost of an idle instance.
  await delay(500)
  const idle = await costOf(contestant, () => delay(idleMs))
  await worker.ask({ kind: 'stop' })
  return {
    steadyCpuMs: cpuMs / steady.messages,
    statements: statements / steady.messages,
    localMs,
    remoteMs,
    idle: (1000 * idle.statements) / idleMs,
  }
}
