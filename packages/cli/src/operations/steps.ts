import type { StepSummary } from '@litebus/operations'
import { table, type Column, type Terminal } from '../terminal.ts'
import { timeOf } from './invocation.ts'

const columns: readonly Column<StepSummary>[] = [
  { title: 'step', value: ({ name }) => name },
  { title: 'started', value: ({ startedAt }) => timeOf(startedAt) },
  { title: 'ended', value: ({ endedAt }) => timeOf(endedAt) },
  { title: 'state', value: ({ text }) => text },
  { title: 'waits for', value: ({ waitsFor = '-' }) => waitsFor },
]

/** The lines of `show` for the steps of a resumable handler. */
export function stepLines(steps: readonly StepSummary[] | undefined, terminal: Terminal): string[] {
  return steps === undefined ? [] : ['', table(steps, columns, terminal)]
}
