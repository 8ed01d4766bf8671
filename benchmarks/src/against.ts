/* `pnpm bench:against <checkout> <name> [--rounds N] [--runs N] …`: the product of this checkout / that of another, installed one. */
import { fork } from 'node:child_process'
import { on } from 'node:events'
import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { postgres, startKeeper } from '@litebus/integration-tests/services'
import { median } from './harness/measure.ts'
import type { Answer, Request } from './harness/remote-measure.ts'

/** A benchmark in a process of its own. */
interface Remote extends Disposable {
  /** Sends a request, if any, and waits for the answer; undefined when the benchmark has ended. */
  ask(request?: Request): Promise<Answer | undefined>
}

function startRemote(main: string, args: readonly string[]): Remote {
  const child = fork(main, args, {
    execArgv: [
      '--conditions=@litebus/source',
      '--import',
      import.meta.resolve('./harness/remote-measure.ts'),
    ],
    stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
  })
  child.once('exit', (code) => {
    if (code !== 0) process.exitCode = 1
  })
  const answers = on(child, 'message', { close: ['exit'] }) as AsyncIterator<[Answer], undefined>
  return {
    async ask(request) {
      if (request !== undefined && child.connected) child.send(request)
      return (await answers.next()).value?.[0]
    },
    [Symbol.dispose]() {
      child.kill()
    },
  }
}

type Rates = readonly [here: number, there: number]

/** One run of each, back to back, since the speed of a machine drifts. Each goes first in every other pair. */
async function ratesOfPair(here: Remote, there: Remote, pair: number): Promise<Rates> {
  const [first, second] = pair % 2 === 0 ? [here, there] : [there, here]
  await first.ask('prepare')
  await second.ask('prepare')
  const rates = [Number(await first.ask('run')), Number(await second.ask('run'))] as const
  if (rates.some(Number.isNaN)) throw new Error('expected both benchmarks to run, found one ended: see above')
  return first === here ? rates : [rates[1], rates[0]]
}

/** Rates over several pairs of runs of one size: a single run is shorter than the swings of a shared machine. */
async function ratesOfRound(here: Remote, there: Remote, round: number, runs: number): Promise<Rates> {
  const pairs: Rates[] = []
  for (let run = 0; run < runs; run++) pairs.push(await ratesOfPair(here, there, round * runs + run))
  const rateOf = (side: 0 | 1): number => runs / pairs.reduce((time, rates) => time + 1 / rates[side], 0)
  return [rateOf(0), rateOf(1)]
}

const [checkout = '', ...given] = process.argv.slice(2).filter((argument) => argument !== '--')
const otherMain = resolve(checkout, 'benchmarks/src/main.ts')
if (checkout === '' || !existsSync(otherMain)) {
  process.stderr.write(`expected the folder of another checkout first, found ${JSON.stringify(checkout)}\n`)
  process.exit(1)
}
const { values, tokens } = parseArgs({
  args: given,
  strict: false,
  tokens: true,
  options: { rounds: { type: 'string', default: '5' }, runs: { type: 'string', default: '4' } },
})
const runs = Number(values.runs)
if (!Number.isInteger(runs) || runs < 1) {
  process.stderr.write(`expected a whole number of at least 1 for --runs, found ${String(values.runs)}\n`)
  process.exit(1)
}
// The benchmarks themselves do not know `--runs`.
const own = tokens.flatMap((token) =>
  token.kind === 'option' && token.name === 'runs'
    ? [token.index, token.index + Number(!token.inlineValue)]
    : [],
)
const args = given.filter((_, index) => !own.includes(index))
await using resources = new AsyncDisposableStack()
resources.use(await startKeeper())
// One server for both.
process.env['DATABASE_URL'] = (await postgres()).url
using here = startRemote(resolve(import.meta.dirname, 'main.ts'), args)
using there = startRemote(otherMain, args)
for (let request: Request | undefined; ; request = 'next') {
  const [name] = await Promise.all([here.ask(request), there.ask(request)])
  if (name === undefined) break
  const ratios: number[] = []
  for (let round = 0; round <= Number(values.rounds); round++) {
    const [ours, theirs] = await ratesOfRound(here, there, round, round === 0 ? 2 : runs)
    if (round > 0) ratios.push(ours / theirs)
    const label = round === 0 ? 'warm-up' : `round ${String(round)}`
    process.stdout.write(`${label}  here ${ours.toFixed(0)}/s, there ${theirs.toFixed(0)}/s\n`)
  }
  process.stdout.write(`${String(name)}: here / there ${median(ratios).toFixed(3)}\n`)
}
