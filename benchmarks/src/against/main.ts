/* `pnpm bench:against <checkout> <name> [--rounds N] [--runs N] [--turn-ms N] …`: the product of this checkout / that of another, installed one. */
import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { loadBenchmark } from '../benchmarks.ts'
import { benchmarkOptions } from '../harness/benchmark.ts'
import { median } from '../harness/measure.ts'
import { startContender, type Contender } from './contender.ts'
import { compareEndToEnd } from './end-to-end.ts'
import { compareInstructions } from './instructions.ts'
import { runInTurns } from './turns.ts'

function refuse(fault: string): never {
  process.stderr.write(`${fault}\n`)
  process.exit(1)
}

const { values, positionals } = parseArgs({
  args: process.argv.slice(2).filter((argument) => argument !== '--'),
  allowPositionals: true,
  options: {
    ...benchmarkOptions,
    rounds: { type: 'string', default: '5' },
    runs: { type: 'string', default: '4' },
    'turn-ms': { type: 'string', default: '50' },
  },
})
const countOf = (option: 'rounds' | 'runs' | 'turn-ms'): number =>
  /^[1-9]\d{0,8}$/.test(values[option])
    ? Number(values[option])
    : refuse(`expected a whole number of at least 1 for --${option}, found ${values[option]}`)
const [rounds, runs, turnMs] = [countOf('rounds'), countOf('runs'), countOf('turn-ms')]
const [checkout = '', name = ''] = positionals
const mains = [
  resolve(import.meta.dirname, '../main.ts'),
  resolve(checkout, 'benchmarks/src/main.ts'),
] as const
if (process.platform !== 'linux') refuse(`expected Linux, whose /proc is read, found ${process.platform}`)
if (checkout === '' || !existsSync(mains[1]))
  refuse(`expected the folder of another checkout first, found ${JSON.stringify(checkout)}`)
const { broker } =
  (await loadBenchmark(name)) ??
  refuse(`expected the name of a benchmark, found ${JSON.stringify(name)}: \`pnpm bench\` lists them`)
if (name === 'live') refuse('expected a benchmark of throughput, found live: run it in each checkout')
if (name === 'end-to-end' || name === 'instructions') {
  const say = (line: string): void => void process.stdout.write(`${line}\n`)
  const compare = name === 'instructions' ? compareInstructions : compareEndToEnd
  await compare(resolve(checkout), { options: values, rounds, say })
  process.exit()
}
// Its other cases run the product as `store` does.
if (name === 'peers') values.case = 'one-insert'
const selection = (['case', 'keys', 'messages'] as const).flatMap((option) =>
  values[option] === undefined ? [] : [`--${option}`, values[option]],
)

// Ending at once would leave processes suspended.
const interrupted = new AbortController()
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT']) {
  process.on(signal, () => {
    interrupted.abort()
  })
}

/** Units a second of both contenders, after one run that does not count. Each goes first in every other run. */
async function ratesOf(contenders: readonly Contender[]): Promise<number[]> {
  const totals = contenders.map((contender) => ({ contender, units: 0, seconds: 0 }))
  for (let run = 0; run <= runs; run++) {
    const order = run % 2 === 0 ? contenders : contenders.toReversed()
    const works = await runInTurns(order, turnMs, interrupted.signal)
    for (const total of run === 0 ? [] : totals) {
      total.units += works.get(total.contender)?.units ?? Number.NaN
      total.seconds += works.get(total.contender)?.seconds ?? Number.NaN
    }
  }
  return totals.map(({ units, seconds }) => units / seconds)
}

/** A round has new processes and servers: each process keeps a speed of its own, which more runs would not even out. */
async function* round(): AsyncGenerator<{ readonly side: string; readonly rates: readonly number[] }> {
  await using resources = new AsyncDisposableStack()
  const contenders = await Promise.all(
    mains.map(async (main) => resources.use(await startContender(main, [name, ...selection], broker))),
  )
  for (let request: 'next' | undefined; ; request = 'next') {
    const [ready, other] = await Promise.all(contenders.map((contender) => contender.ask(request)))
    interrupted.signal.throwIfAborted()
    // The older checkout may have fewer sides.
    if (ready === undefined || other === undefined) return
    yield { side: ready.name, rates: await ratesOf(contenders) }
  }
}

const ratios = new Map<string, number[]>()
for (let number = 1; number <= rounds; number++) {
  for await (const { side, rates } of round()) {
    const [here = Number.NaN, there = Number.NaN] = rates
    ratios.set(side, [...(ratios.get(side) ?? []), here / there])
    const figures = `here ${here.toFixed(0)}/s, there ${there.toFixed(0)}/s: ${(here / there).toFixed(3)}`
    process.stdout.write(`round ${String(number)}  ${side}  ${figures}\n`)
  }
}
for (const [side, each] of ratios) process.stdout.write(`${side}: here / there ${median(each).toFixed(3)}\n`)
