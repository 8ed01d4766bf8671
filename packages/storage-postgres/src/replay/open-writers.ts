import { setTimeout as sleep } from 'node:timers/promises'
import type { AxisNames } from '../sql/names.ts'
import type { Row, Run } from '../sql/statement.ts'

/** Waits up to about five seconds for the transactions that have drawn a sequence so far. It blocks none of them. */
export async function writersHaveEnded(run: Run, { sequence }: AxisNames): Promise<boolean> {
  let writers: string | null = null
  for (let round = 0; round < 200; round += 1) {
    const rows: readonly Row[] = await run(
      `select array_agg(l.virtualtransaction)::text from pg_locks l join pg_database b on b.oid = l.database
      where b.datname = current_database() and l.relation = $1::text::regclass and l.mode = 'RowExclusiveLock'
        and l.pid is distinct from pg_backend_pid() and ($2::text[] is null or l.virtualtransaction = any ($2::text[]))`,
      [sequence, writers],
    )
    writers = rows[0]?.[0] ?? null
    if (writers === null) return true
    await sleep(25)
  }
  return false
}
