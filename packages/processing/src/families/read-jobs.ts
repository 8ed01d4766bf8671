import type { JobRecord, JobStore } from '@litebus/core/adapter'
import { type Accepted, cancelledByOperator, isUuid } from '@litebus/core/internal'

const idsPerRead = 1000
const maxMoves = 100

/**
 * Reads the current row of each job that exists. If a job has moved with its handler to another group, this
 * returns the new row in that group, under the id that was asked for.
 */
export async function readJobs(
  store: Pick<JobStore, 'read'>,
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

/**
 * Chooses which row represents a job: `row`, or the row `next` that has replaced it. The answer is normally `next`.
 * The exception is a rerun: if `row` still has its result and the rerun's copy has no result yet, `row` is
 * returned.
 */
function successorOf(row: JobRecord, next: JobRecord | undefined): JobRecord | undefined {
  if (row.wasRerun !== true) return next
  return row.result !== undefined && next?.result === undefined ? row : next && { ...next, wasRerun: true }
}

/** Whether a job is waiting, running, or waiting for a retry. */
export function isUnfinished({ state }: JobRecord): boolean {
  return state === 'awaiting' || state === 'retryScheduled' || state === 'leased'
}

/**
 * True if a workflow has to keep waiting for this child: the child is unfinished, or an operator has
 * cancelled it. A child that an operator has cancelled counts because a redrive can undo that cancellation.
 */
export function keepsWorkflowWaiting(child: JobRecord): boolean {
  return isUnfinished(child) || child.failure?.code === cancelledByOperator.code
}

/**
 * How a child job has ended. The parent stores this copy, because the child's row can expire before the
 * parent ends. A result is kept as its original text with its contract version, so that `upcastResult` can
 * convert it later.
 */
export type ChildEnd =
  | {
      readonly text: string
      readonly version: number | undefined
      /**
       * The output of the contract's `result` schema, recorded when the parent first read this result, so that later
       * runs of the parent get the same value. `accepted.version` is the version that the parent's contract had then.
       */
      readonly accepted?: Accepted & { readonly version: number }
    }
  | {
      readonly state: string
      readonly failure?: { readonly text?: string | undefined }
      /** The `errorIdentity` of the child's last failure. */
      readonly errorIdentity?: string
    }

/** The stored value of a step that has sent child jobs. */
export interface ChildEnds {
  /** The contract name of the children. */
  readonly contract: string
  /** How each child has ended, in the order of the children. `null` stands for an unfinished child. */
  readonly ends: (ChildEnd | null)[]
  /** Set once `run` has thrown because its child did not succeed. Release 1.7 returned such an outcome. */
  isThrown?: true
}
