import type { LeaseRequest } from '@litebus/core/adapter'
import { postgresStorage, type PostgresStorage } from '@litebus/storage-postgres'
import pg from 'pg'
import type { Benchmark, Side } from '../harness/benchmark.ts'
import { compare, figures, type Comparison } from '../harness/compare.ts'
import { fill } from './product-side.ts'

const leases = 100

/** Each request excludes the backlog in another way. */
const requests: Readonly<Record<string, Partial<LeaseRequest>>> = {
  group: {},
  contracts: { group: 'bulk', contracts: ['order-placed'] },
  tenants: { group: 'bulk', tenants: [''] },
}

/** A lease must not read the backlog of others. The ratio is that of the slowest request. */
export const storeForeignBenchmark: Benchmark = {
  summary: 'a lease beside 1 000 000 foreign rows and as many timers / beside 10 000',
  bar: 0.5,
  async run(context) {
    await using small = await withBacklog(await context.createDatabase(), 10_000)
    await using large = await withBacklog(
      await context.createDatabase(),
      Number(context.options['messages'] ?? 1_000_000),
    )
    const results: [string, Comparison][] = []
    for (const [name, request] of Object.entries(requests))
      results.push([
        name,
        await compare(
          sideOf(`${name}, large`, large, request),
          sideOf(`${name}, small`, small, request),
          context,
        ),
      ])
    const [, worst] = results.reduce((a, b) => (a[1].ratio < b[1].ratio ? a : b))
    return {
      ratio: worst.ratio,
      product: worst.product.median,
      floor: worst.floor.median,
      unit: 'leases/s',
      runs: context.rounds,
      details: Object.fromEntries(results.map(([name, result]) => [name, figures(result)])),
    }
  },
}

/** Half of the rows have an ordering key of their own. */
async function withBacklog(url: string, rows: number): Promise<PostgresStorage> {
  const storage = postgresStorage({ connection: url, listen: false })
  await storage.schema.migrate()
  const foreign = { group: 'bulk', contractName: 'report', tenantId: 'large' }
  for (const keys of [{}, { keys: rows }])
    await fill(storage, { kind: 'small', messages: rows / 2, ...keys }, foreign)
  const pool = new pg.Pool({ connectionString: url })
  await pool.query(
    `insert into litebus.timer (due_at, tenant, contract_name, key)
    select now() + interval '1 day', '', 'order-placed', n from generate_series(1, $1::integer) n`,
    [rows],
  )
  await pool.query('vacuum analyze')
  await pool.end()
  return storage
}

/** Writes, leases and settles one message at a time, so that each lease searches to the end. */
function sideOf(name: string, storage: PostgresStorage, filter: Partial<LeaseRequest>): Side {
  const request = { owner: name, limit: 100, leaseMs: 60_000, maxAttempts: 10, group: 'default', ...filter }
  return {
    name,
    prepare: () => Promise.resolve(),
    async run() {
      let leased = 0
      for (let count = 0; count < leases; count += 1) {
        await fill(
          storage,
          { kind: 'small', messages: 1, ...(count % 2 === 0 ? {} : { keys: 1 }) },
          { group: request.group },
        )
        const { envelopes } = await storage.inbox.lease(request)
        await storage.inbox.settle(envelopes.map(({ lease }) => ({ kind: 'succeeded', lease })))
        leased += envelopes.length
      }
      return leased
    },
  }
}
