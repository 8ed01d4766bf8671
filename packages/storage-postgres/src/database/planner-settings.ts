import type { PartitionWatch } from '../partition/watch.ts'
import type { Run } from '../sql/statement.ts'
import type { Database } from './database.ts'

/**
 * Runs an operator's query with planner settings. Its transaction has a timeout on the server, so an abandoned query
 * does not keep running. JIT is off, since compiling these queries takes longer than running them.
 */
export function withPlannerSettings(
  database: Database,
  doing: string,
  settings: Readonly<Record<string, string>> = {},
  watch?: PartitionWatch,
): Run {
  return (text, values) =>
    database.transaction(doing, async (run) => {
      await (watch?.along(run) ?? run)('select set_config(key, value, true) from json_each_text($1::json)', [
        JSON.stringify({ jit: 'off', ...settings }),
      ])
      return run(text, values)
    })
}
