/* No rule orders events that happen at once. So a workflow is right if plain JavaScript ends in the same way with some timing. */
import { isDeepStrictEqual } from 'node:util'
import { randomOf } from '../programs.ts'
import type { Ending } from './programs.ts'

const maxTimings = 20_000

/** Returns an ending that equals `found`, or else the closest one. Every other timing varies that of the closest so far. */
export async function closestEnding(
  found: Ending,
  run: (durationOf?: (name: string) => number) => Promise<Ending>,
): Promise<Ending> {
  const { below } = randomOf(1)
  let closest = { ending: await run(), seeds: new Map<string, number>() }
  for (let timing = 1; timing < maxTimings && !isDeepStrictEqual(closest.ending, found); timing++) {
    const seeds = new Map(timing % 2 === 0 ? [...closest.seeds].filter(() => below(5) > 0) : [])
    const durations = new Map<string, () => number>()
    const ending = await run((name) => {
      const seed = seeds.get(name) ?? below(2 ** 31)
      const next = durations.get(name) ?? durationsOf(seed)
      seeds.set(name, seed)
      durations.set(name, next)
      return next()
    })
    if (distance(ending, found) <= distance(closest.ending, found)) closest = { ending, seeds }
  }
  return closest.ending
}

/** Between a millisecond and ten seconds. Some names are always fast or slow, and others vary. */
function durationsOf(seed: number): () => number {
  const { below } = randomOf(seed)
  const digits = (most: number) => (most * below(1000)) / 1000
  const least = digits(3)
  const spread = digits(4 - least)
  return () => 10 ** (least + digits(spread))
}

/** The number of effects and outcomes that only one ending has. */
function distance(...endings: [Ending, Ending]): number {
  const [left = [], right = []] = endings.map(({ effects, outcomes }) => [
    ...effects.map((effect, index) => `${effect} ${String(index - effects.indexOf(effect))}`),
    ...Object.entries(outcomes).map((outcome) => JSON.stringify(outcome)),
  ])
  return left.length + right.length - 2 * left.filter((one) => right.includes(one)).length
}
