import type { Benchmark } from '../harness/benchmark.ts'
import { countPath, pathsOf } from './count-path.ts'
import { tableOf } from './report.ts'

/** The work of Node for one message, in units that do not depend on the load of the machine. */
export const instructionsBenchmark: Benchmark = {
  summary: 'instructions, promises and allocations of one send and of one transactional handler',
  bar: 0,
  async run({ createDatabase, options, say }) {
    const rows = []
    for (const path of pathsOf(options))
      rows.push({ label: path, ...(await countPath({ path, databaseUrl: await createDatabase() })) })
    say(tableOf(rows))
    const none = Number.NaN
    return { ratio: none, product: none, floor: none, unit: 'instructions', runs: 1, details: { rows } }
  },
}
