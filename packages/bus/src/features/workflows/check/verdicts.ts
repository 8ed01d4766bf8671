/* The verdicts of `checkWorkflows`, and their texts. A text describes all jobs of a finding, and contains no payload. */
import type { Hold } from '@litebus/core/adapter'
import type { Change } from '../engine/replay.ts'
import type { Stall } from './dry-run.ts'
import type { WorkflowFinding } from './types.ts'

/** What is wrong with a job, or why it could not be checked. */
export type Problem = Pick<WorkflowFinding, 'severity' | 'problem' | 'remedy'>

/** `fits` is for a job whose function has been run. Of a job that has `notBegun`, only the payload is checked. */
export type Verdict = Problem | 'fits' | 'notBegun'

const conflict = (problem: string, remedy: string): Problem => ({ severity: 'conflict', problem, remedy })
const unchecked = (problem: string, remedy: string): Problem => ({ severity: 'unchecked', problem, remedy })

const guard = 'Raise revision, and keep the former path for jobs with an earlier context.revision.'
const accept = 'Let the function and its schemas accept the stored shapes until these jobs have ended.'
const review = 'Compare their stored steps with the function by hand.'

const placeOf = (after: string | undefined): string =>
  after === undefined ? 'at its start' : `after "${after}"`

/** The function does not call a stored step. With `isHeld`, the job would wait. */
export function omitsStep({ step, instead }: Change, isHeld: boolean): Problem {
  const stored = `They have stored "${step}"`
  if (isHeld)
    return conflict(
      `${stored}, but the function ${instead === undefined ? 'no longer calls it' : `now calls "${instead}"`} there, so they would wait.`,
      guard,
    )
  return conflict(
    instead === undefined
      ? `${stored}, which the function no longer calls there.`
      : `${stored}, but would now run "${instead}" in its place or before it.`,
    guard,
  )
}

/** The engine would return the stored outcomes, whatever the items are. An unchanged function may read its items outside a step. */
export function hasOtherCount(step: string): Problem {
  return unchecked(
    `They have stored the children of "${step}", but the function now passes another number of items, so the outcomes may not match the items.`,
    `Read the items in a step. If the release has changed them: ${guard}`,
  )
}

/** A conflict that the function may have only because the check has made up the result of a write. */
export function afterGuess({ problem, remedy }: Problem): Problem {
  return unchecked(
    `${problem} This may be due to the result of a send, timer or signal outside a step, which the check has made up.`,
    `Move that call into a step. If the function ignores the result: ${remedy}`,
  )
}

/** A conflict that the function may have only because it lacks what the middleware sets, such as a tenant. */
export function withoutMiddleware(found: Problem): Problem {
  return {
    ...found,
    remedy: `${found.remedy} If the function needs the middleware of the bus, check with --middleware, or with middleware: true.`,
  }
}

/** The engine would postpone the job until another deployment. */
export function waits({ text, remedy }: Hold): Problem {
  return conflict(`Each of them would wait. ${text}`, remedy)
}

/** The function throws an error of its own. */
export function throws(type: string, after: string | undefined): Problem {
  return conflict(`The function throws ${type} ${placeOf(after)}, outside a step.`, accept)
}

/** The function or the engine fails the attempt with a code. */
export function fails(code: string, after: string | undefined, reason: string | undefined): Problem {
  return conflict(
    `They would fail with ${code} ${placeOf(after)}${reason === undefined ? '' : `: ${reason}`}.`,
    guard,
  )
}

/** The release has no workflow for the job. */
export function hasNoWorkflow(version: number): Problem {
  return conflict(
    `No workflow of their group takes version ${String(version)} of the contract, so they could not continue.`,
    'Keep the workflow until these jobs have ended. Add an upcaster for a new version, and movedFrom for a new group.',
  )
}

/** A recurring timer never ends, and a release usually replaces or cancels it at its start, which the check cannot see. */
export function ofRecurringTimer(verdict: Verdict | undefined): Verdict | undefined {
  if (typeof verdict !== 'object') return verdict
  return unchecked(
    `They are recurring timers, and their next messages would not fit this release. ${verdict.problem}`,
    'Schedule them again with scheduleRecurring when this release starts, or cancel them.',
  )
}

/** The running instances have another name for the handler. */
export function isRenamed(former: string, name: string): Problem {
  return conflict(
    `The running instances call their handler "${former}", but this release calls it "${name}". That changes each stepId and the ids of their sends, so a retry could repeat an effect.`,
    `Set name: '${former}' on the workflow until these jobs have ended.`,
  )
}

/** Stands for the problems of a workflow that the report has no room for. */
export function furtherProblems({ severity }: Problem): Problem {
  return {
    severity,
    problem: 'They have further problems, too many to list. This happens if the names of steps contain ids.',
    remedy: 'Resolve the other findings of this workflow, and check again.',
  }
}

/** The schema of the contract throws something other than a refusal. */
export function cannotBeDecoded(type: string): Problem {
  return unchecked(
    `Reading their payload or their steps has failed with ${type}.`,
    'Remove the cause, and check again.',
  )
}

/** The problems whose texts are the same for all jobs. */
export const problems: Readonly<
  Record<'refusedPayload' | 'wrapped' | 'resumable' | 'repaired' | 'failsAlready' | 'gone' | Stall, Problem>
> = {
  refusedPayload: conflict('The schema refuses their payload.', accept),
  wrapped: unchecked(
    'Their handler does not come directly from defineWorkflow, so calling it could do real work.',
    'Give the check a bus that has the workflow without its wrapper, or review the changes by hand.',
  ),
  resumable: unchecked(
    'A resumable handler has stored some of their steps, and their order is not checked.',
    review,
  ),
  repaired: unchecked('An operator has repaired them, so they may rightly take another path.', review),
  failsAlready: unchecked(
    'They fail as they have failed before, without getting to all of their stored steps.',
    review,
  ),
  hangs: unchecked(
    'The function has waited too long for something outside a step.',
    'Move that work into a step, or make it available to the check.',
  ),
  needsWrite: unchecked(
    'The function needs a write outside a step, such as bus.transaction or a cancellation, which the check does not make.',
    'Move that work into a step.',
  ),
  skipped: unchecked(
    'A middleware has ended their replay without calling the function.',
    'Make what the middleware needs available to the check, or check without middleware.',
  ),
  gone: unchecked('They were deleted or moved while they were being read.', 'Check again.'),
}
