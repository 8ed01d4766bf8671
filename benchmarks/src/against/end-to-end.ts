import { casesOf } from '../end-to-end/cases.ts'
import { runContest } from '../end-to-end/contest.ts'
import { tableOf } from '../end-to-end/report.ts'
import type { BenchmarkContext } from '../harness/benchmark.ts'

/** Runs `end-to-end` of this checkout on the packages of both, so that the other one need not have the same benchmark. */
export async function compareEndToEnd(
  checkout: string,
  context: Pick<BenchmarkContext, 'options' | 'rounds' | 'say'>,
): Promise<void> {
  const cases = casesOf(context.options['case'] ?? 'litebus')
  const other = cases.find(({ side }) => side !== 'litebus')
  if (other !== undefined) throw new Error(`expected --case to list cases of LiteBus, found ${other.label}`)
  for (const one of cases) {
    const there = { ...one, label: `${one.label}, there`, checkout }
    context.say(tableOf(await runContest([there, { ...one, label: `${one.label}, here` }], context)))
  }
}
