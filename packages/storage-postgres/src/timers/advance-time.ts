import { cancelledByOperator } from '@litebus/core/internal'
import type { Database } from '../database/database.ts'
import { isPending } from '../schema/current/timer-tables.ts'
import type { Names } from '../sql/names.ts'

/** Moves the due times of an installation back, which has the effect of advancing the database's clock. */
export async function advanceTime(database: Database, names: Names, ms: number): Promise<void> {
  const earlier = "due_at - $1::float8 * interval '1 millisecond'"
  await database.transaction('advance time', async (run) => {
    // Not into the past, which the lease scans have already passed. They rely on a writer's id preceding its time.
    await run('select pg_current_xact_id()::text', [])
    await run(
      `update ${names.inbox.queue} set due_at = greatest(${earlier}, (select clock_timestamp())) where due_at > now()`,
      [ms],
    )
    await run(
      `update ${names.groupLimit} set counted_at = counted_at - $1::float8 * interval '1 millisecond',
        held_until = held_until - $1::float8 * interval '1 millisecond'`,
      [ms],
    )
    await run(
      `update ${names.timer} set due_at = ${earlier}, deadline_at = deadline_at - $1::float8 * interval '1 millisecond'
      where ${isPending} or deadline_at is not null`,
      [ms],
    )
    await run(
      `update ${names.inbox.tenant} set counted_at = counted_at - $1::float8 * interval '1 millisecond',
        held_until = held_until - $1::float8 * interval '1 millisecond'`,
      [ms],
    )
    await run(
      `update ${names.ticket} set reserved_until = reserved_until - $1::float8 * interval '1 millisecond' where reserved_until is not null`,
      [ms],
    )
    await run(
      `update ${names.saga} set ended_at = ended_at - $1::float8 * interval '1 millisecond' where ended_at is not null`,
      [ms],
    )
    // A redrive adds the time since the cancellation to the timeout of children.
    await run(
      `update ${names.inbox.dead} set ended_at = ended_at - $1::float8 * interval '1 millisecond' where code = $2::text`,
      [ms, cancelledByOperator.code],
    )
  })
}
