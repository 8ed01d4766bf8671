/* The decisions about workflows that every store makes in the same way. */
import { isAbortedStep } from '../../api/jobs/job-rules.ts'
import type { ServiceInstance } from '../../ports/runtime/instance-registry.ts'
import type { JobRecord } from '../../ports/features/job-store.ts'
import type { StepRecord } from '../../ports/features/step-record.ts'
import type {
  AcceptedPayload,
  OpenedJob,
  RepairedPath,
  WorkflowOpening,
  WorkflowTerms,
} from '../../ports/features/workflow-lifetime.ts'

/** What a store keeps of a job that a workflow has begun. */
export interface WorkflowRecord {
  /** The options of the workflow that last opened it. */
  terms: WorkflowTerms
  /** When its cancellation was stored. */
  cancelledAt?: number | undefined
  /**
   * Whether an operator has corrected it, or has rerun it from a step. The path of `WorkflowLifetime.saveRepairedPath`
   * takes the place of `true`, so the next repair removes that path.
   */
  isRepaired?: boolean | RepairedPath | undefined
  /** Its payload as its schema has returned it. */
  accepted?: AcceptedPayload | undefined
}

/** What a store keeps of a job beside its steps. */
interface JobFacts extends Pick<OpenedJob, 'parentOnCancel' | 'isKeyReleased'> {
  readonly workflow?: WorkflowRecord | undefined
  readonly progress?: string | undefined
}

/** What a waiting job can be woken by. */
interface WakeFacts {
  /** Whether the job has a signal with one of these names that no step has received. */
  hasSignal(names: readonly string[]): boolean
  /** Whether a child is unfinished, and will wake the job when it ends. */
  isWatched(childId: string): boolean
}

/** How soon a job runs while only some of its children have ended. It copies their results before retention deletes them. */
const copyResultsMs = 60_000

/** The record of a job after `WorkflowLifetime.open`. A workflow with a lower revision than its job changes nothing. */
export function withOpening<T extends WorkflowRecord>(
  record: T | undefined,
  steps: readonly StepRecord[],
  { terms, accepted }: WorkflowOpening,
): T | WorkflowRecord | undefined {
  const hasBegun = record !== undefined || steps.some(({ kind }) => kind !== 'correction')
  const revision = hasBegun ? record?.terms.revision : terms.revision
  if ((terms.revision ?? 1) < (revision ?? 1)) return record
  const isNewVersion = accepted !== undefined && accepted.version !== record?.accepted?.version
  const opened = { terms: { ...terms, revision }, ...(isNewVersion && { accepted }) }
  return record === undefined ? opened : { ...record, ...opened }
}

/** The result of `WorkflowLifetime.open`. */
export function openedJobOf(job: JobFacts, steps: readonly StepRecord[]): OpenedJob {
  const { workflow: record, parentOnCancel, isKeyReleased, progress } = job
  const { terms, cancelledAt, isRepaired = false, accepted } = record ?? {}
  return {
    steps,
    isWorkflow: record !== undefined,
    revision: terms?.revision ?? 1,
    cancelledAt,
    isRepaired: isRepaired !== false,
    ...(typeof isRepaired === 'object' && { repairedPath: isRepaired }),
    ...(parentOnCancel !== undefined && { parentOnCancel }),
    ...(isKeyReleased === true && { isKeyReleased }),
    ...(progress !== undefined && { hasProgress: true }),
    accepted,
  }
}

/** The `onCancel` that applies to a job. Undefined unless a workflow has begun it. */
export function onCancelOf({ workflow, parentOnCancel }: JobFacts): JobRecord['onCancel'] {
  return workflow && (workflow.terms.onCancel ?? parentOnCancel ?? 'unchosen')
}

/** The `onCancel` that a job passes on to its children. */
export function onCancelOfChildren(parent: JobFacts): WorkflowTerms['onCancel'] {
  const choice = onCancelOf(parent)
  return choice === 'unchosen' ? undefined : choice
}

/** Whether a running instance has a workflow with `onCancel` for a contract. A waiting job records that only at its next run. */
export function declaresOnCancel(instances: readonly ServiceInstance[], contractName: string): boolean {
  return instances.some(({ workflows = [] }) =>
    workflows.some(({ contract, onCancel }) => contract === contractName && onCancel !== undefined),
  )
}

/** The choice that a workflow needs before it can be cancelled. */
export const onCancelRemedy =
  "set onCancel: 'throw' to run its catch and finally blocks, with mustFinish: true on each step of the cleanup, or onCancel: 'stop' if it needs no cleanup"

/** Whether a stored step can no longer be replaced. */
export function isFinalStep({ kind, endedAt, hasFailures }: StepRecord): boolean {
  return endedAt !== undefined && !(kind === 'children' && hasFailures === true)
}

/** Whether saving a step resets the attempts of its job. The first write of a wait does, and the end of a workflow's step. */
export function resetsAttempts(
  { endedAt, kind }: Pick<StepRecord, 'endedAt' | 'kind'>,
  { isNew, isWorkflow }: { readonly isNew: boolean; readonly isWorkflow: boolean },
): boolean {
  return endedAt === undefined ? isNew && kind !== 'step' : isWorkflow
}

/** What a redrive makes of a step; undefined if it leaves the step as it is. See `StepRecord.hasFailures`. */
export function reopenedStep(step: StepRecord): StepRecord | undefined {
  if (step.hasFailures !== true || isAbortedStep(step)) return undefined
  const untried = { hasFailures: undefined, value: undefined, attempts: undefined, failureCode: undefined }
  return { ...step, endedAt: undefined, ...(step.kind === 'step' && untried) }
}

/** How long a job may go on waiting after a wake-up: 0 if one of its steps can end, and `Infinity` if nothing has changed. */
export function wakeDelayMs(steps: Iterable<StepRecord>, facts: WakeFacts): number {
  let delayMs = Infinity
  for (const { endedAt, children, signals } of steps) {
    if (endedAt !== undefined) continue
    if (signals !== undefined && facts.hasSignal(signals)) return 0
    if (children === undefined) continue
    // Children tend to end in their order, so the search begins with the last.
    if (children.findLast((id) => facts.isWatched(id)) === undefined) return 0
    delayMs = copyResultsMs
  }
  return delayMs
}

/** How long a stopping job that waits for its children stays out of the line. Their ends wake it earlier. */
export const stoppingRestMs = 86_400_000
