import type { Benchmark } from '../harness/benchmark.ts'
import { casesOf } from './cases.ts'
import { runContest } from './contest.ts'
import { medianOf, ratioOf, tableOf } from './report.ts'

/** An event from one service to another, with LiteBus and with what a team would use instead. */
export const endToEndBenchmark: Benchmark = {
  summary: 'highest rate of events between two services / a hand-made outbox; also CPU time and latency',
  bar: 0.5,
  async run(context) {
    const cases = casesOf(
      context.options['case'] ?? 'hand-made,litebus,shared-commits,pg-transactional-outbox',
    )
    const outcomes = await runContest(cases, context)
    context.say(tableOf(outcomes))
    const [product, floor] = ['litebus', 'hand-made'].map(
      (name) => outcomes[cases.findIndex(({ side }) => side === name)],
    )
    return {
      ratio: product && floor ? ratioOf(product, floor, 'highestRate') : Number.NaN,
      product: product ? medianOf(product, 'highestRate') : Number.NaN,
      floor: floor ? medianOf(floor, 'highestRate') : Number.NaN,
      unit: 'events/s',
      runs: context.rounds,
      details: { baseline: cases[0]?.label },
    }
  },
}
