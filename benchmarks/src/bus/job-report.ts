import { medianAndRange, ratioOfMedians } from '../harness/figure.ts'
import { markdownTable } from '../harness/markdown-table.ts'
import type { Measured } from '../harness/measure.ts'

const [transactional, batch, plain] = [
  'LiteBus, defaults',
  'LiteBus, batch handler',
  'LiteBus, plain handler',
]

/** The name of each side, its label, and the side of LiteBus that does the same work. The order is that of the table. */
const rows: readonly (readonly [name: string, label: string, like?: string])[] = [
  [transactional, '**One job per transaction:** LiteBus, transactional handler'],
  ['pg-boss, single jobs', 'pg-boss, 8 workers without pauses', transactional],
  ['bare transactions', 'Bare transactions, without a queue', transactional],
  [batch, '**100 jobs per transaction:** LiteBus, batch handler'],
  ['pg-boss, batches of 100', 'pg-boss, 8 workers without pauses', batch],
  ['LiteBus, shared commits', '**20 jobs per transaction:** LiteBus, `maxPerCommit: 20`'],
  [plain, '**Completed after the insert:** LiteBus, plain handler'],
  ['BullMQ', 'BullMQ on PostgreSQL, concurrency 8', plain],
  ['graphile-worker, defaults', 'graphile-worker, defaults', plain],
  ['graphile-worker, 8 workers', 'graphile-worker, 8 workers with a local queue', plain],
  ['graphile-worker, 24 workers', 'graphile-worker, 24 workers with a local queue', plain],
]

/** A Markdown table of the sides, with the ratio of LiteBus to each peer that does the same work. */
export function jobTableOf(measured: readonly Measured[]): string {
  const byName = new Map(measured.map((one) => [one.name, one]))
  return markdownTable(
    ['Case', 'Jobs per second', 'LiteBus to this case', 'Application CPU per job, µs'],
    rows.map(([name, label, like]) => {
      const { rates = [], cpuTimes = [] } = byName.get(name) ?? {}
      const own = like === undefined ? undefined : byName.get(like)
      return [
        label,
        medianAndRange(rates),
        own === undefined ? '' : ratioOfMedians(own.rates, rates).toFixed(2),
        medianAndRange(cpuTimes),
      ]
    }),
  )
}
