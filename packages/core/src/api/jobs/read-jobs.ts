import type { JobRecord, JobStore } from '../../ports/job-store.ts'
import { isUuid } from '../../util/ids/uuid.ts'

const idsPerRead = 1000
const maxMoves = 100

/** The current row of each job that exists. A job that has followed its handler to another group has a new row. */
export async function readJobs(
  store: JobStore,
  ids: readonly string[],
  movesLeft: number = maxMoves,
): Promise<ReadonlyMap<string, JobRecord | undefined>> {
  const unread = [...new Set(ids.filter(isUuid))]
  const records: JobRecord[] = []
  while (unread.length > 0) records.push(...(await store.read(unread.splice(0, idsPerRead))))
  const targets = records.flatMap(({ movedTo }) => movedTo ?? [])
  const moved =
    targets.length > 0 && movesLeft > 0 ? await readJobs(store, targets, movesLeft - 1) : undefined
  return new Map(
    records.map((one) => [
      one.id,
      one.movedTo === undefined ? one : successorOf(one, moved?.get(one.movedTo)),
    ]),
  )
}

/** A result that a rerun has kept stands until the copy has its own. */
function successorOf(row: JobRecord, next: JobRecord | undefined): JobRecord | undefined {
  if (row.wasRerun !== true) return next
  return row.result !== undefined && next?.result === undefined ? row : next && { ...next, wasRerun: true }
}

/** Whether a handler may still run for it. */
export function isUnfinished({ state }: JobRecord): boolean {
  return state === 'awaiting' || state === 'retryScheduled' || state === 'leased'
}
