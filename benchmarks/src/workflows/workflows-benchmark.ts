import type { Benchmark, Side } from '../harness/benchmark.ts'
import { compare, type Comparison } from '../harness/compare.ts'
import { markdownTable } from '../harness/markdown-table.ts'
import { openDbos } from './dbos-engine.ts'
import { acknowledgements, range, type Engine, type Flow } from './flows.ts'
import { openLiteBus } from './litebus-engine.ts'

/** Prepares a round of this many workflows, and returns the function that is timed. */
type Round = (engine: Engine, count: number) => Promise<() => Promise<unknown>>

async function byCallers(
  callers: number,
  count: number,
  call: (n: number) => Promise<unknown>,
): Promise<void> {
  const numbers = range(count).values()
  await Promise.all(
    range(callers).map(async () => {
      for (const n of numbers) await call(n)
    }),
  )
}

const started =
  (flow: Flow): Round =>
  (engine, count) =>
    Promise.resolve(() => byCallers(8, count, (n) => engine.start(flow, n)))

const awaited =
  (flow: Flow): Round =>
  (engine, count) =>
    Promise.resolve(() => byCallers(1, count, (n) => engine.run(flow, n)))

const signalled: Round = async (engine, count) => {
  const ids = await Promise.all(range(count).map((n) => engine.start('signal', n)))
  await engine.untilWaiting(ids)
  return () =>
    byCallers(1, count, (n) =>
      Promise.all([
        new Promise<void>((resolve) => acknowledgements.set(n, resolve)),
        engine.signal(String(ids[n])),
      ]),
    )
}

const cases: Readonly<Record<string, readonly [label: string, count: number, round: Round]>> = {
  backlog: ['3 plain steps, from a backlog', 600, (engine, count) => engine.enqueue(count)],
  steps3: ['3 plain steps, from 8 callers', 600, started('steps3')],
  slow3: ['3 steps of 20 ms, from 8 callers', 200, started('slow3')],
  inserts3: ['3 steps with an insert, from 8 callers', 400, started('inserts3')],
  parallel20: ['20 parallel steps, from 8 callers', 100, started('parallel20')],
  latency: ['3 plain steps, one workflow at a time', 100, awaited('steps3')],
  signal: ['A signal and the next step, one at a time', 100, signalled],
  fanout100: ['100 children at once', 5, awaited('fanout100')],
  children20: ['20 children in turn', 10, awaited('children20')],
  children200: ['200 children in turn', 1, awaited('children200')],
}

function sideOf(engine: Engine, count: number, round: Round): Side {
  let timed = (): Promise<unknown> => Promise.resolve()
  return {
    name: engine.name,
    async prepare() {
      timed = await round(engine, count)
    },
    async run() {
      await timed()
      await engine.untilEnded(count)
      return count
    },
    end: () => engine.clear(),
  }
}

/** `--case` selects cases by their names, separated by commas. `--messages` is the greatest number of workflows in a round. */
export const workflowsBenchmark: Benchmark = {
  summary: 'workflows against DBOS: steps, signals and children; the ratio is that of the first case',
  bar: 2,
  isDurable: true,
  async run(context) {
    const { case: wanted = Object.keys(cases).join(), messages = Infinity } = context.options
    await using scope = new AsyncDisposableStack()
    const litebus = await openLiteBus(scope, await context.createDatabase())
    const dbos = await openDbos(scope, await context.createDatabase())
    const results = new Map<string, Comparison>()
    for (const name of wanted.split(',')) {
      const [label, usual, round] = cases[name] ?? []
      if (label === undefined || usual === undefined || round === undefined)
        throw new Error(`expected a case among ${Object.keys(cases).join(', ')}, found ${name}`)
      const count = Math.min(usual, Number(messages))
      context.say(label)
      results.set(label, await compare(sideOf(litebus, count, round), sideOf(dbos, count, round), context))
    }
    const short = (value: number): number => Number(value.toPrecision(value < 100 ? 2 : 3))
    const rows = [...results].map(([label, { ratio, product, floor }]) => [
      label,
      ...[product.median, floor.median, ratio].map(short),
    ])
    context.say(markdownTable(['Workflow', 'LiteBus, per second', 'DBOS, per second', 'Ratio'], rows))
    const [first] = results.values()
    return {
      ratio: first?.ratio ?? Number.NaN,
      product: first?.product.median ?? Number.NaN,
      floor: first?.floor.median ?? Number.NaN,
      unit: 'workflows/s',
      runs: context.rounds,
      details: Object.fromEntries([...results].map(([label, { ratio }]) => [label, short(ratio)])),
    }
  },
}
