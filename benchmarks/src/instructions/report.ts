import { markdownTable } from '../harness/markdown-table.ts'
import type { Counts, PathCounts } from './count-path.ts'

const columns = [
  ['instructions', 'Instructions', 0],
  ['promises', 'Promises', 1],
  ['bytes', 'Allocated bytes', 0],
] as const

/** A Markdown table of the counts for one message, each with its ratio to the row's baseline. */
export function tableOf(
  rows: readonly (PathCounts & { readonly label: string; readonly baseline?: Counts })[],
): string {
  return markdownTable(
    ['Path', ...columns.map(([, title]) => title), 'Round trips', 'Instructions of the bare loop'],
    rows.map(({ label, own, bare, baseline }) => [
      label,
      ...columns.map(([name, , digits]) => {
        const ratio = baseline === undefined ? '' : `, ${(own[name] / baseline[name]).toFixed(2)}×`
        return own[name].toFixed(digits) + ratio
      }),
      own.roundTrips.toFixed(2),
      bare.instructions.toFixed(0),
    ]),
  )
}
