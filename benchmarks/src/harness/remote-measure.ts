/*
 * Preloaded by `against.ts` into a benchmark of any checkout, where it replaces `measure.ts`: only the product runs, one
 * round whenever the parent process asks for it.
 */
import { once } from 'node:events'
import { registerHooks } from 'node:module'
import type { BenchmarkContext, Side } from './benchmark.ts'
import { rateOf, type Measured } from './measure.ts'

export { median, medianRatio } from './measure.ts'

/** What the parent asks for: a step of a round, or the next comparison. */
export type Request = 'prepare' | 'run' | 'next'

/** The name of a side that is ready, or the rate of its round. */
export type Answer = string | number

registerHooks({
  resolve(specifier, context, next) {
    const resolved = next(specifier, context)
    return resolved.url.endsWith('/harness/measure.ts') ? { ...resolved, url: import.meta.url } : resolved
  },
})

/** Runs the product of a comparison, which is its second side. */
export async function measure(
  sides: readonly Side[],
  { seconds = 'clock' }: Pick<BenchmarkContext, 'seconds'>,
): Promise<Measured[]> {
  const [, product] = sides
  if (product !== undefined) {
    for (let request = await answer(product.name); request !== 'next';) {
      if (request === 'prepare') await product.prepare()
      request = await answer(request === 'run' ? (await rateOf(product, seconds)).rate : product.name)
    }
  }
  return sides.map(({ name }) => ({ name, rates: [], median: Number.NaN }))
}

async function answer(value: Answer): Promise<Request> {
  const asked = once(process, 'message')
  process.send?.(value)
  const [request] = (await asked) as [Request]
  return request
}
