/* Opens jobs and saves steps outside any transaction of the application. Concurrent runs share a unit. */
import type { Lease } from '@litebus/core/adapter'
import { shareWrites } from '@litebus/core/internal'
import type { Context } from '../database/context.ts'
import { seqOf, type QueueRow } from '../database/queue-row.ts'
import { Unit } from '../database/unit.ts'

/** `row` is the locked row of the job, or undefined if its lease has ended or the job is stopping. */
type Work<T> = (unit: Unit, row: QueueRow | undefined) => Promise<T>

interface Checkpoint<T> {
  readonly doing: string
  readonly lease: Lease
  readonly work: Work<T>
}

/** Resolves with the result of the work once it is committed. Work that is large or locks other rows must go alone. */
export type WriteCheckpoint = <T>(
  checkpoint: Checkpoint<T>,
  terms?: { readonly isAlone: boolean },
) => Promise<T>

export function createCheckpoints(context: Context): WriteCheckpoint {
  const apply = <T>(unit: Unit, { lease, work }: Checkpoint<T>): Promise<T> => {
    const row = unit.heldBy(lease)
    return work(unit, row?.job.isStopping === true ? undefined : row)
  }
  const share = shareWrites<Checkpoint<unknown>, { readonly result: unknown }>((all) =>
    Unit.run(context, { doing: 'save steps', isSingle: true }, async (unit) => {
      await unit.lock(
        all.map(({ lease }) => seqOf(lease)),
        'SKIP LOCKED',
      )
      const results = all.map(async (one) => unit.get(seqOf(one.lease)) && { result: await apply(unit, one) })
      // No statement may follow the rollback.
      await Promise.allSettled(results)
      return Promise.all(results)
    }),
  )
  return async <T>(checkpoint: Checkpoint<T>, { isAlone } = { isAlone: false }) => {
    const shared = isAlone ? undefined : await share(checkpoint)
    if (shared !== undefined) return shared.result as T
    return Unit.run(context, { doing: checkpoint.doing }, async (unit) => {
      await unit.lock([seqOf(checkpoint.lease)])
      return apply(unit, checkpoint)
    })
  }
}
