import { median } from './measure.ts'

/** Rounds a figure as tables show it: one decimal below 20, and a whole number from there on. */
function shown(value: number): number {
  return Math.abs(value) < 20 ? Number(value.toFixed(1)) : Math.round(value)
}

function textOf(value: number): string {
  const digits = Math.abs(shown(value)) < 20 ? 1 : 0
  return shown(value).toLocaleString('en', { minimumFractionDigits: digits })
}

/** The median of the rounds, and their lowest and highest figure, as in `316 (290–340)`. */
export function medianAndRange(rounds: readonly number[]): string {
  return `${textOf(median(rounds))} (${textOf(Math.min(...rounds))}–${textOf(Math.max(...rounds))})`
}

/** The quotient of two medians as {@link medianAndRange} shows them, so that a reader can check it. */
export function ratioOfMedians(rounds: readonly number[], baseline: readonly number[]): number {
  return shown(median(rounds)) / shown(median(baseline))
}
