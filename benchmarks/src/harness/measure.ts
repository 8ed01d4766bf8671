import type { BenchmarkContext, Side } from './benchmark.ts'

/** Rates of one side, one a round. */
export interface Measured {
  readonly name: string
  /** Units a second, in the order of the rounds. */
  readonly rates: readonly number[]
  readonly median: number
  /** CPU time of this process for each unit, in microseconds, in the order of the rounds. */
  readonly cpuTimes?: readonly number[]
  /** Requests for each unit in the last round, where the side counts them. */
  readonly requestsPerUnit?: number
}

/**
 * Runs all sides in turn, round after round, so that noise of the machine meets them alike. One round of each comes
 * first and does not count.
 */
export async function measure(
  sides: readonly Side[],
  { rounds, say, seconds = 'clock' }: Pick<BenchmarkContext, 'rounds' | 'say' | 'seconds'>,
): Promise<Measured[]> {
  const requests = new Map<Side, number>()
  const rates = sides.map((): number[] => [])
  const cpuTimes = sides.map((): number[] => [])
  for (let round = 0; round <= rounds; round++) {
    for (const [index, side] of sides.entries()) {
      await side.prepare()
      const before = side.requests?.() ?? 0
      const { rate, units, cpuMicros } = await rateOf(side, seconds)
      if (side.requests !== undefined) requests.set(side, (side.requests() - before) / units)
      if (round > 0) {
        rates[index]?.push(rate)
        cpuTimes[index]?.push(cpuMicros)
      }
      say(
        `${round === 0 ? 'warm-up' : `round ${String(round)}`}  ${side.name.padEnd(28)} ${rate.toFixed(0).padStart(9)}/s`,
      )
    }
  }
  return sides.map((side, index) => {
    const requestsPerUnit = requests.get(side)
    return {
      name: side.name,
      rates: rates[index] ?? [],
      median: median(rates[index] ?? []),
      cpuTimes: cpuTimes[index] ?? [],
      ...(requestsPerUnit === undefined ? {} : { requestsPerUnit }),
    }
  })
}

/** Units a second of one run. */
async function rateOf(
  side: Side,
  seconds: 'clock' | 'processor',
): Promise<{ readonly rate: number; readonly units: number; readonly cpuMicros: number }> {
  const now = seconds === 'clock' ? () => performance.now() / 1000 : processorSeconds
  try {
    const [startedAt, cpuBefore] = [now(), processorSeconds()]
    const units = await side.run()
    const cpuMicros = ((processorSeconds() - cpuBefore) * 1_000_000) / units
    return { rate: units / (now() - startedAt), units, cpuMicros }
  } finally {
    await side.end?.()
  }
}

/** Seconds that this process has had on its processors. */
export function processorSeconds(): number {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1_000_000
}

/** Median of the ratios of two sides, round by round. */
export function medianRatio(product: Measured, floor: Measured): number {
  return median(product.rates.map((rate, index) => rate / (floor.rates[index] ?? Number.NaN)))
}

/** The middle value; of an even number of values the mean of the two in the middle. */
export function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b)
  const middle = sorted.length / 2
  if (sorted.length === 0) return Number.NaN
  if (sorted.length % 2 === 1) return sorted[Math.floor(middle)] ?? Number.NaN
  return ((sorted[middle - 1] ?? Number.NaN) + (sorted[middle] ?? Number.NaN)) / 2
}
