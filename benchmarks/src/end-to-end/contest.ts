import type { BenchmarkContext } from '../harness/benchmark.ts'
import type { Case } from './cases.ts'
import { startContestant, type Figures, type Pace } from './contestant.ts'
import { startBroker, type Server } from './servers.ts'

/** The figures of a case, in the order of the rounds. */
export interface Outcome {
  readonly label: string
  readonly rounds: readonly Figures[]
}

/** Warms up every case, and then measures them in turn, round after round. */
export async function runContest(
  cases: readonly Case[],
  { options, rounds, say }: Pick<BenchmarkContext, 'options' | 'rounds' | 'say'>,
): Promise<Outcome[]> {
  const pace = paceOf(options)
  if (!(Number.isInteger(rounds) && rounds >= 1 && rounds <= 100))
    throw new Error(`expected --rounds to be a whole number from 1 to 100, found ${String(rounds)}`)
  if (process.platform !== 'linux')
    throw new Error(`expected Linux, whose /proc is read, found ${process.platform}`)
  await using scope = new AsyncDisposableStack()
  const brokers = new Map<Case['broker'], Server>()
  const entries = []
  for (const one of cases) {
    const broker = brokers.get(one.broker) ?? (await startBroker(scope, one.broker))
    brokers.set(one.broker, broker)
    const contestant = await startContestant(scope, one, broker, pace)
    say(`warm-up  ${one.label}`)
    await contestant.warmUp()
    entries.push({ label: one.label, contestant, rounds: [] as Figures[] })
  }
  for (let round = 1; round <= rounds; round++)
    for (const entry of entries) {
      const figures = await entry.contestant.measure()
      entry.rounds.push(figures)
      const shown = Object.entries(figures).map(([name, value]) => `${name} ${value.toFixed(1)}`)
      say(`round ${String(round)}  ${entry.label}: ${shown.join(', ')}`)
    }
  return entries
}

function paceOf({ rate = '50', minutes = '0.125' }: BenchmarkContext['options']): Pace {
  const [perSecond, ms] = [Number(rate), Number(minutes) * 60_000]
  if (!(perSecond > 0 && perSecond <= 1000 && ms > 0 && ms <= 600_000))
    throw new Error(
      `expected a positive --rate up to 1000 and --minutes up to 10, found ${rate} and ${minutes}`,
    )
  return { perSecond, ms }
}
