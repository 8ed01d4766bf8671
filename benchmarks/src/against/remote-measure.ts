/*
 * Preloaded into a benchmark of any checkout, where it replaces `measure.ts`: only the product runs, one step whenever
 * the parent process asks for it.
 */
import { registerHooks } from 'node:module'
import type { BenchmarkContext, Side } from '../harness/benchmark.ts'
import { processorSeconds, type Measured } from '../harness/measure.ts'

export { median, medianRatio } from '../harness/measure.ts'

/** What the parent asks for: a step of a run, or the next comparison. */
export type Request = 'prepare' | 'run' | 'end' | 'next'

/** Sent after each step, and when a comparison is ready. */
export interface Answer {
  /** Name of the side. */
  readonly name: string
  /** What a run did. */
  readonly units?: number
  /** What it took, where the benchmark counts processor time; otherwise the parent times it. */
  readonly seconds?: number
}

registerHooks({
  resolve(specifier, context, next) {
    const resolved = next(specifier, context)
    return resolved.url.endsWith('/harness/measure.ts') ? { ...resolved, url: import.meta.url } : resolved
  },
})

/** Runs the product of a comparison, which is its second side, or among libraries each side with its name. */
export async function measure(
  sides: readonly Side[],
  { seconds = 'clock' }: Pick<BenchmarkContext, 'seconds'>,
): Promise<Measured[]> {
  const named = sides.filter(({ name }) => name.startsWith('LiteBus'))
  for (const product of named.length > 0 ? named : sides.slice(1, 2)) {
    let request = await answer({ name: product.name })
    while (request !== 'next') request = await answer(await step(product, request, seconds))
  }
  return sides.map(({ name }) => ({ name, rates: [], median: Number.NaN }))
}

async function step(
  side: Side,
  request: Exclude<Request, 'next'>,
  seconds: 'clock' | 'processor',
): Promise<Answer> {
  const { name } = side
  if (request !== 'run') {
    await side[request]?.()
    return { name }
  }
  const before = processorSeconds()
  const units = await side.run()
  return seconds === 'clock' ? { name, units } : { name, units, seconds: processorSeconds() - before }
}

async function answer(value: Answer): Promise<Request> {
  const asked = new Promise<Request>((resolve) => process.once('message', resolve))
  process.send?.(value)
  return asked
}
