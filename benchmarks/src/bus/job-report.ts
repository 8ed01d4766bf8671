import { medianAndRange, ratioOfMedians } from '../harness/figure.ts'
import { markdownTable } from '../harness/markdown-table.ts'
import type { Measured } from '../harness/measure.ts'

const [after, together] = ['After the insert', 'With the insert']

/** By the name of a side: its label, and when it completes a job. The order is that of the table. */
const rows = new Map([
  ['bare transactions', ['Bare transactions, without a queue', '']],
  ['LiteBus, plain handler', ['LiteBus, plain handler, defaults', after]],
  ['graphile-worker, defaults', ['graphile-worker, defaults', after]],
  ['graphile-worker, tuned', ['graphile-worker, 24 workers with a local queue', after]],
  ['LiteBus, defaults', ['LiteBus, transactional handler, defaults', together]],
  ['LiteBus, shared commits', ['LiteBus, `maxPerCommit: 20`', together]],
  ['LiteBus, batch handler', ['LiteBus, batch handler', together]],
  ['pg-boss, defaults', ['pg-boss, defaults', together]],
  ['pg-boss, batches of 100', ['pg-boss, 8 workers with batches of 100', together]],
])

/** A Markdown table of the sides, with the ratio of each to the first. */
export function jobTableOf(measured: readonly Measured[]): string {
  const order = [...rows.keys()]
  return markdownTable(
    ['Case', 'Completes the job', 'Jobs per second', 'Ratio', 'Application CPU per job, µs'],
    measured
      .toSorted((one, other) => order.indexOf(one.name) - order.indexOf(other.name))
      .map(({ name, rates, cpuTimes }) => [
        ...(rows.get(name) ?? [name, '']),
        medianAndRange(rates),
        ratioOfMedians(rates, measured[0]?.rates ?? []).toFixed(2),
        // It mostly waits, so its CPU time says nothing about a job.
        name === 'pg-boss, defaults' || cpuTimes === undefined ? '' : medianAndRange(cpuTimes),
      ]),
  )
}
