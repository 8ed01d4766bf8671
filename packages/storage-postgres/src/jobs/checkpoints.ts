/* Opens jobs and saves steps outside any transaction of the application. Concurrent runs share a statement. */
import { maxSharedLength, shareWrites } from '@litebus/core/internal'
import { checkpointCall, maxArguments, type Checkpoint } from '../schema/current/checkpoints.ts'
import { textArray, type Row } from '../sql/statement.ts'
import type { JobParts } from './job-store.ts'

type Values = readonly (string | null)[]

/** Calls `open_job` or `save_step`, and resolves with its rows once they are committed. */
export type WriteCheckpoint = (name: Checkpoint, values: Values) => Promise<readonly Row[]>

const doing = { open_job: 'read steps', save_step: 'save a step' }

export function createCheckpoints({ database, axis }: Pick<JobParts, 'database' | 'axis'>): WriteCheckpoint {
  const alone = {
    open_job: `select * from ${checkpointCall(axis, 'open_job')}`,
    save_step: `select ${checkpointCall(axis, 'save_step')}`,
  }
  const together = `select o_at::text, o_json, o_value from ${axis.fn('checkpoints')}($1::text::text[])`
  const share = shareWrites<Values, Row[]>(async (calls) => {
    const lists = calls.map((call) =>
      textArray(Array.from({ length: 1 + maxArguments }, (_, at) => call[at] ?? null)),
    )
    const answers: Row[][] = []
    for (const [at, ...row] of await database.run(doing.save_step, together, [`{${lists.join()}}`]))
      (answers[Number(at)] ??= []).push(row)
    return answers
  })
  return async (name, values) => {
    const isSmall = values.every((value) => value === null || value.length <= maxSharedLength)
    const shared = isSmall ? await share([name, ...values]) : undefined
    return shared ?? database.run(doing[name], alone[name], values)
  }
}
