import type { Database } from '../database/database.ts'
import { mergeLimit } from '../schema/current/timer-triggers.ts'
import type { Names } from '../schema/names.ts'

/** Enough for the largest `sendBatch`. A longer backlog must not hold up the due timers. */
const maxBatches = 20

/** Merges the committed triggers into their timers. Returns false if another instance is at work. */
export async function mergeTriggers(database: Database, names: Names): Promise<boolean> {
  for (let batch = 0; batch < maxBatches; batch++) {
    const [[count] = []] = await database.run(
      'merge triggers',
      `select ${names.fn('timer_merge')}()::text`,
      [],
    )
    if (count == null) return false
    if (Number(count) < mergeLimit) break
  }
  return true
}
