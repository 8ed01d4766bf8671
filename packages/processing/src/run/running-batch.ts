import { isTransactionEndedByHandler } from '@litebus/core/internal'
import { classifyHandlerFailure } from '../policies/classify-handler-failure.ts'
import type { BatchDispatcher, DispatchOutcome } from '../dispatcher.ts'
import type { HeldWork } from '../held-work.ts'
import type { KeyRun, RunQueue } from './run-queue.ts'

/** Two or more rows that share one dispatch. */
export interface RunningBatch {
  /** The row that carries the signals and the timeout. */
  readonly first: HeldWork
  /** All rows. */
  readonly works: readonly HeldWork[]
  /** The same rows by ordering key. */
  readonly runs: readonly KeyRun[]
  /** Never rejects. */
  dispatch(): Promise<DispatchOutcome>
}

/**
 * A message that has failed before, or may crash the process, runs alone. One crash is no such failure, since it costs each leased
 * message an attempt. If the batch crashes the process again, its messages become suspects.
 */
function mayShare(
  { envelope, expiredHere, lostInStore, mayStore, policy }: HeldWork,
  isolated: ReadonlySet<string>,
): boolean {
  // A batch that fails runs again in halves.
  if (policy.isSingleAttempt) return false
  if (mayStore !== 'now' || isolated.has(envelope.message.id)) return false
  const { attempt, lostLeases = 0, suspect } = envelope
  return attempt <= 1 + lostLeases && !suspect && !expiredHere && !lostInStore
}

/** A batch that a stop has aborted may be too long for its worker. Each try costs a whole run, so it shrinks fast. */
const shrinkPerAbort = 10

/** Adds queued rows to a row that is starting. Returns undefined if it runs alone. */
export function formBatch(
  first: HeldWork,
  queue: RunQueue,
  batches: BatchDispatcher,
  isolated: ReadonlySet<string>,
): RunningBatch | undefined {
  const kind = batches.of(first.envelope.message)
  if (kind === undefined || !mayShare(first, isolated)) return undefined
  const { batchLimit, startedAt } = first
  const { abortedRuns = 0 } = first.envelope
  const runs = queue.takeBatch(
    first,
    Math.min(Math.ceil(kind.maxMessages / shrinkPerAbort ** abortedRuns) || 1, batchLimit),
    (work) =>
      work.batchLimit === batchLimit &&
      (work.envelope.abortedRuns ?? 0) <= abortedRuns &&
      mayShare(work, isolated) &&
      batches.of(work.envelope.message) === kind &&
      work.mayBegin(startedAt),
  )
  const works = runs.flat()
  const others = works.slice(1)
  if (others.length === 0) return undefined
  for (const work of others) {
    work.join(first)
    work.stage = 'running'
    work.startedAt = startedAt
    work.startRun()
    work.endsAt = Number.POSITIVE_INFINITY
  }
  const { signal, givenUp, stopping } = first.context
  const begin = (): boolean => others.every((work) => work.mayBegin()) && first.begin()
  return {
    first,
    works,
    runs,
    async dispatch() {
      try {
        return await batches.dispatch([first.envelope, ...others.map(({ envelope }) => envelope)], {
          signal,
          givenUp,
          stopping,
          begin,
          waitToBegin: first.context.waitToBegin.bind(first.context),
          runMs: () => first.runMs(),
          abortOnStopping: first.context.abortOnStopping.bind(first.context),
          // A batch that fails is split, and makes no dead letter.
          identifyError: () => undefined,
          keepToLease() {
            for (const work of works) work.keepsToLease = true
          },
        })
      } catch (error) {
        return { kind: 'failed', failure: classifyHandlerFailure(error), error }
      }
    },
  }
}

/**
 * Prepares the rows of a batch that did not complete for smaller batches: halves, or single rows after a timeout, which
 * each halving would wait for again. Returns the first row of each key; the others are queued behind it.
 */
export function splitBatch({ first, works, runs }: RunningBatch, queue: RunQueue): HeldWork[] {
  const limit = first.overdue ? 1 : Math.ceil(works.length / 2)
  for (const work of works) {
    work.reset()
    work.batchLimit = limit
  }
  for (const run of runs) queue.putBehind(run)
  return runs.map(([head]) => head)
}

const maxIsolated = 10_000

/** Remembers that the messages of a batch run alone, also after they are released and leased again. */
export function isolate({ works }: RunningBatch, isolated: Set<string>): void {
  for (const { envelope } of works) isolated.add(envelope.message.id)
  for (const id of isolated) {
    if (isolated.size <= maxIsolated) break
    isolated.delete(id)
  }
}

/** Whether the handler ended the transaction. Its writes may be committed, so no message of the batch may run again. */
export function mayHaveCommitted(outcome: DispatchOutcome): boolean {
  return 'error' in outcome && isTransactionEndedByHandler(outcome.error)
}
