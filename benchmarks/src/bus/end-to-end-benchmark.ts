import { randomBytes } from 'node:crypto'
import type { Transport } from '@litebus/core'
import type { Benchmark, BenchmarkContext } from '../harness/benchmark.ts'
import { compare } from '../harness/compare.ts'
import { brokers } from './brokers.ts'
import { openChain, type ChainCase } from './chain.ts'
import { withDelay } from './delay-proxy.ts'
import { bareSide, createInvoices, invoiceBatchHandler } from './one-insert.ts'

type Case = ChainCase & { readonly delayMs?: number }

const encryption = {
  keys: { data: randomBytes(32), identity: randomBytes(32) },
  currentKey: 'data',
  identityKey: 'identity',
}

const cases: readonly Case[] = [
  { name: 'one key per message', keys: Infinity },
  { name: 'ten keys', keys: 10 },
  { name: 'no keys', keys: 0 },
  { name: '2 ms to the database', keys: Infinity, delayMs: 2 },
  { name: 'batch handler', keys: Infinity, handler: invoiceBatchHandler },
  { name: 'encrypted', keys: Infinity, tuning: { encryption } },
  { name: 'tuned', keys: Infinity, handler: invoiceBatchHandler, tuning: { maxMessageBytes: 256 * 1024 } },
]

/** Two buses with default options, against the bare transactions of their handler. `--case` selects by name. */
export const endToEndBenchmark: Benchmark = {
  summary: 'outbox, broker, inbox and a transactional handler with default options / bare transactions',
  bar: 0.3,
  async run(context) {
    const details: Record<string, Awaited<ReturnType<typeof runCase>>> = {}
    for (const [broker, open] of Object.entries(brokers)) {
      for (const one of cases) {
        const name = `${broker}, ${one.name}`
        if (!name.includes(context.options['case'] ?? '')) continue
        await using scope = new AsyncDisposableStack()
        details[name] = await runCase({ ...one, name }, await open(scope), context)
        context.say(`${name}: ${JSON.stringify(details[name])}`)
      }
    }
    const [first] = Object.values(details)
    if (first === undefined) throw new Error('expected --case to be part of a name such as "Kafka, ten keys"')
    return {
      ratio: first.ratio,
      product: first.perSecond,
      floor: first.barePerSecond,
      unit: 'messages/s',
      runs: context.rounds,
      details,
    }
  },
}

async function runCase(one: Case, transport: () => Transport, context: BenchmarkContext) {
  await using scope = new AsyncDisposableStack()
  const messages = Number(context.options['messages'] ?? 4000) / (one.delayMs === undefined ? 1 : 4)
  const directUrl = await context.createDatabase()
  const databaseUrl = one.delayMs === undefined ? directUrl : await withDelay(scope, directUrl, one.delayMs)
  const invoices = scope.use(await createInvoices(directUrl))
  const setup = { databaseUrl, directUrl, transport, invoices, messages: Math.ceil(messages) }
  const chain = await openChain(scope, one, setup)
  const { ratio, product, floor } = await compare(
    chain,
    scope.use(bareSide(databaseUrl, invoices, setup.messages)),
    context,
  )
  const clear = one.tuning?.encryption && (await openChain(scope, { name: 'clear', keys: one.keys }, setup))
  const ofClear = clear && (await compare(chain, clear, context)).ratio
  const livePerSecond = await chain.liveRate()
  return {
    perSecond: Math.round(product.median),
    barePerSecond: Math.round(floor.median),
    ratio: Number(ratio.toFixed(2)),
    ...(ofClear !== undefined && { ratioToClear: Number(ofClear.toFixed(2)) }),
    livePerSecond,
    idleP50P99Ms: await chain.latency(20, 100),
    halfLoadP50P99Ms: await chain.latency(livePerSecond / 2, 2 * livePerSecond),
  }
}
