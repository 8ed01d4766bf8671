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

export function medianOf({ rounds }: Outcome, figure: keyof Figures): number {
  return median(rounds.map((round) => round[figure]))
}

/** The median of the ratios, round by round. */
export function ratioOf({ rounds }: Outcome, baseline: Outcome, figure: keyof Figures): number {
  return median(
    rounds.map((round, index) => round[figure] / (baseline.rounds[index]?.[figure] ?? Number.NaN)),
  )
}

/** A Markdown table of the medians, each with its ratio to the first case. */
export function tableOf(outcomes: readonly Outcome[]): string {
  const [baseline] = outcomes
  const cellOf = (outcome: Outcome, figure: keyof Figures): string => {
    const value = medianOf(outcome, figure)
    const text = value < 20 ? value.toFixed(1) : Math.round(value).toLocaleString('en')
    const ratio = baseline && baseline !== outcome ? ratioOf(outcome, baseline, figure) : Number.NaN
    return Number.isFinite(ratio) && ratio > 0 ? `${text} (${ratio.toFixed(2)})` : text
  }
  return markdownTable(
    ['Case', ...columns.map(([, title]) => title)],
    outcomes.map((outcome) => [outcome.label, ...columns.map(([figure]) => cellOf(outcome, figure))]),
  )
}
