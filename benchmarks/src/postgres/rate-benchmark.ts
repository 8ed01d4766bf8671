import { brokers } from '../bus/brokers.ts'
import { openChain, type Chain } from '../bus/chain.ts'
import { createInvoices } from '../bus/one-insert.ts'
import type { Benchmark } from '../harness/benchmark.ts'
import { compare, figures } from '../harness/compare.ts'

/** The chain of `end-to-end` on two transports in turn. `--keys` sets the number of ordering keys; by default each message has its own. */
export const rateBenchmark: Benchmark = {
  summary: 'end-to-end on the PostgreSQL transport / on RabbitMQ',
  bar: 0.7,
  async run(context) {
    await using scope = new AsyncDisposableStack()
    const messages = Number(context.options['messages'] ?? 4000)
    const keys = Number(context.options['keys'] ?? Infinity)
    const url = await context.createDatabase()
    const setup = {
      databaseUrl: url,
      directUrl: url,
      invoices: scope.use(await createInvoices(url)),
      messages,
    }
    const open = async (name: keyof typeof brokers): Promise<Chain> =>
      openChain(scope, { name, keys }, { ...setup, transport: await brokers[name](scope) })
    const compared = await compare(await open('PostgreSQL'), await open('RabbitMQ'), context)
    return {
      ratio: compared.ratio,
      product: compared.product.median,
      floor: compared.floor.median,
      unit: 'messages/s',
      runs: context.rounds,
      details: figures(compared),
    }
  },
}
