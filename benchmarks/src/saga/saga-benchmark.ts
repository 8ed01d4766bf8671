import type { Benchmark } from '../harness/benchmark.ts'
import { compare, figures } from '../harness/compare.ts'
import { measure, medianRatio } from '../harness/measure.ts'
import { dbosSide, processSide } from './process-sides.ts'
import { openSteps } from './step-sides.ts'

/** `--keys` is the number of open instances in the second case. */
export const sagaBenchmark: Benchmark = {
  summary: 'saga step / transactional handler with one update; a saga of three steps against DBOS',
  bar: 0.7,
  async run(context) {
    const messages = Number(context.options['messages'] ?? 3000)
    const compareSteps = async (instances: number) => {
      await using scope = new AsyncDisposableStack()
      const { sides, peakHeapMiB } = await openSteps(scope, await context.createDatabase(), {
        instances,
        messages,
      })
      const [floor, product, ordered] = await measure(sides, context)
      if (!product || !floor || !ordered) throw new Error('expected three measurements')
      return {
        instances,
        ratio: medianRatio(product, floor),
        ratioToOrdered: medianRatio(product, ordered),
        product: product.median,
        floor: floor.median,
        peakHeapMiB: peakHeapMiB(),
      }
    }
    const few = await compareSteps(messages)
    const many = await compareSteps(Number(context.options['keys'] ?? 1_000_000))
    await using scope = new AsyncDisposableStack()
    const processes = Math.ceil(messages / 3)
    const dbos = await dbosSide(scope, await context.createDatabase(), processes)
    const saga = await processSide(scope, await context.createDatabase(), processes)
    const againstDbos = { bar: 2, ...figures(await compare(saga, dbos, context)) }
    const { ratio, product, floor } = few
    return {
      ratio,
      product,
      floor,
      unit: 'steps/s',
      runs: context.rounds,
      details: { few, many, againstDbos },
    }
  },
}
