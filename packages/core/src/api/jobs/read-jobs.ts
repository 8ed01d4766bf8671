import type { Accepted } from '../contracts/accepted-payload.ts'
import type { JobRecord, JobStore } from '../../ports/job-store.ts'
import { cancelledByOperator } from '../../store-kit/stores/work-rules.ts'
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

/** Whether a workflow waits for this child. An operator's cancellation is no outcome, since a redrive undoes it. */
export function keepsWorkflowWaiting(child: JobRecord): boolean {
  return isUnfinished(child) || child.failure?.code === cancelledByOperator.code
}

/** The end of a child, copied because its row can expire first. A result keeps its text and version, for `upcastResult`. */
export type ChildEnd =
  | {
      readonly text: string
      readonly version: number | undefined
      /** What the schema has made of it when the parent first got it, in that version of its contract. */
      readonly accepted?: Accepted & { readonly version: number }
    }
  | { readonly state: string; readonly failure?: { readonly text?: string | undefined } }

/** The value of a step with children. `null` stands for an unfinished one. */
export interface ChildEnds {
  /** The name of their job. */
  readonly contract: string
  /** In the order of the children. */
  readonly ends: (ChildEnd | null)[]
}
