import { queryObjects } from 'node:v8'
import type { Benchmark, Side } from '../harness/benchmark.ts'
import { compare, figures } from '../harness/compare.ts'
import { productSide, type ProductRound } from './product-side.ts'

/** Fair shares must cost little, and keep no state that grows. */
export const storeFairBenchmark: Benchmark = tenantsWith('fair shares', 0.6, { fairTenants: true })

/** The same for limits, which are counted for each message but too high to delay any. */
export const storeTenantsBenchmark: Benchmark = tenantsWith('limits', 0.5, {
  tenantLimits: { concurrency: 5, rateLimit: { max: 100, perMs: 1000 } },
})

function tenantsWith(name: string, bar: number, feature: Partial<ProductRound>): Benchmark {
  return {
    summary: `10 000 tenants with ${name} / without`,
    bar,
    async run(context) {
      const { messages = '50000', keys } = context.options
      const round = {
        kind: 'small' as const,
        messages: Number(messages),
        batch: 100,
        tenants: 10_000,
        ...(keys === undefined ? {} : { keys: Number(keys) }),
      }
      await using plain = await productSide({ ...round, databaseUrl: await context.createDatabase() })
      await using fair = await productSide({
        ...round,
        ...feature,
        databaseUrl: await context.createDatabase(),
      })
      const heapMegabytes: number[] = []
      const watched: Side = {
        ...fair,
        name,
        end() {
          // Forces a full garbage collection.
          queryObjects(Map)
          heapMegabytes.push(Math.round(process.memoryUsage().heapUsed / 1e5) / 10)
          return Promise.resolve()
        },
      }
      const result = await compare(watched, plain, context)
      return {
        ratio: result.ratio,
        product: result.product.median,
        floor: result.floor.median,
        unit: 'messages/s',
        runs: context.rounds,
        details: { ...figures(result), heapMegabytes },
      }
    },
  }
}
