import type { Benchmark, BenchmarkContext, BenchmarkResult } from '../harness/benchmark.ts'
import { besideOpenTransaction, workloads } from './open-transaction.ts'
import { besideBacklog, besideSchedules, idleStatements, overtaking } from './scenarios.ts'

type CaseResult = Pick<BenchmarkResult, 'product' | 'floor' | 'unit' | 'details'>

const cases: Readonly<Record<string, (context: BenchmarkContext, keys: number) => Promise<CaseResult>>> = {
  'waiting-keys': (context, keys) => compareBacklogs(context, 'waiting', keys),
  // A blocked key has two rows, so half as many keys make a table of the same size.
  'blocked-keys': (context, keys) => compareBacklogs(context, 'blocked', Math.ceil(keys / 2)),
  async overtaken(context, keys) {
    const details = await overtaking(context, Math.ceil(keys / 10))
    return {
      product: details.overtakenBy + 1,
      floor: 1,
      unit: 'as the position among newer messages',
      details,
    }
  },
  async schedules(context, keys) {
    const small = await besideSchedules(context, 10)
    const large = await besideSchedules(context, Math.ceil(keys / 2))
    const details = { small, large, heapGrowth: large.heapBytes / small.heapBytes }
    return {
      product: large.statementsPerSecond,
      floor: small.statementsPerSecond,
      unit: 'statements/s',
      details,
    }
  },
  async idle(context) {
    const oneGroup = await idleStatements(context, 1)
    const twentyGroups = await idleStatements(context, 20)
    const details = { oneGroup, twentyGroups, statementGrowth: twentyGroups / oneGroup }
    return { product: twentyGroups, floor: oneGroup, unit: 'statements/s', details }
  },
  ...Object.fromEntries(
    Object.keys(workloads).map((name) => [
      `open-${name}`,
      (context: BenchmarkContext) => compareWindows(context, name),
    ]),
  ),
}

/** What a default bus costs while work waits, piles up or is absent. `--case` selects a case, `--keys` sets the size. */
export const badDayBenchmark: Benchmark = {
  summary:
    'latency beside 2 000 waiting keys / beside 200 000; also blocked keys, overtaking, schedules, idle groups and open transactions',
  bar: 1 / 1.5,
  async run(context) {
    const { case: wanted, keys = '200000' } = context.options
    if (!/^[1-9]\d*$/u.test(keys)) throw new Error(`expected --keys to be a positive integer, found ${keys}`)
    const details: Record<string, unknown> = {}
    let first: CaseResult | undefined
    for (const [name, run] of Object.entries(cases)) {
      if (name !== (wanted ?? name)) continue
      const result = await run(context, Number(keys))
      first ??= result
      details[name] = result.details
      context.say(`${name}: ${JSON.stringify(result.details)}`)
    }
    if (first === undefined)
      throw new Error(
        `expected --case to be one of ${Object.keys(cases).join(', ')}, found ${String(wanted)}`,
      )
    return { ...first, ratio: first.floor / first.product, runs: context.rounds, details }
  },
}

/** `--messages` sets the units of a window. */
async function compareWindows(context: BenchmarkContext, workload: string): Promise<CaseResult> {
  const { messages = '250' } = context.options
  if (!/^[1-9]\d*$/u.test(messages))
    throw new Error(`expected --messages to be a positive integer, found ${messages}`)
  const details = await besideOpenTransaction(context, workload, Number(messages))
  return { product: details.last, floor: details.before, unit: 'buffers', details }
}

async function compareBacklogs(
  context: BenchmarkContext,
  kind: 'waiting' | 'blocked',
  keys: number,
): Promise<CaseResult> {
  const beside = async (count: number) => ({ keys: count, ...(await besideBacklog(context, kind, count)) })
  const small = await beside(Math.ceil(keys / 100))
  const large = await beside(keys)
  const details = { small, large, latencyGrowth: large.latencyMs / small.latencyMs }
  return { product: large.latencyMs, floor: small.latencyMs, unit: 'ms', details }
}
