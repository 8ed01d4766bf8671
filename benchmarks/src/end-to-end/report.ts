import { medianAndRange, ratioOfMedians } from '../harness/figure.ts'
import { markdownTable } from '../harness/markdown-table.ts'
import { median } from '../harness/measure.ts'
import type { Outcome } from './contest.ts'
import type { Figures } from './contestant.ts'

const columns: readonly (readonly [figure: keyof Figures, title: string])[] = [
  ['highestRate', 'Highest rate'],
  ['database', 'Database'],
  ['sender', 'Sender'],
  ['receiver', 'Receiver'],
  ['broker', 'Broker'],
  ['all', 'All CPU'],
  ['p50Ms', 'Latency p50'],
  ['p99Ms', 'Latency p99'],
]

function roundsOf({ rounds }: Outcome, figure: keyof Figures): number[] {
  return rounds.map((round) => round[figure])
}

export function medianOf(outcome: Outcome, figure: keyof Figures): number {
  return median(roundsOf(outcome, figure))
}

export function ratioOf(outcome: Outcome, baseline: Outcome, figure: keyof Figures): number {
  return ratioOfMedians(roundsOf(outcome, figure), roundsOf(baseline, figure))
}

/** A Markdown table of the medians, each with its range and its ratio to the first case. */
export function tableOf(outcomes: readonly Outcome[]): string {
  const [baseline] = outcomes
  const cellOf = (outcome: Outcome, figure: keyof Figures): string => {
    const text = medianAndRange(roundsOf(outcome, figure))
    const ratio = baseline && baseline !== outcome ? ratioOf(outcome, baseline, figure) : Number.NaN
    return Number.isFinite(ratio) && ratio > 0 ? `${text}, ${ratio.toFixed(2)}×` : text
  }
  return markdownTable(
    ['Case', ...columns.map(([, title]) => title)],
    outcomes.map((outcome) => [outcome.label, ...columns.map(([figure]) => cellOf(outcome, figure))]),
  )
}
