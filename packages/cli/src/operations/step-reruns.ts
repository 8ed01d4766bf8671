import { createStepReruns, type StepRerunRequest } from '@litebus/operations'
import type { Command } from 'commander'
import { several } from '../option-parsers.ts'
import { plain } from '../terminal.ts'
import { UsageError } from '../usage-error.ts'
import type { Invocation } from './invocation.ts'
import { operationsOptionsOf } from './options.ts'
import { approvalOf, performWith, type ActionOptions } from './perform.ts'

/** Stands in a suggested command for the step that the operator has to choose. */
export const stepPlaceholder = 'STEP'

/** The options of a rerun from a step. */
export interface StepOptions extends Pick<
  StepRerunRequest,
  'newSignals' | 'asNew' | 'again' | 'skipOvertaken'
> {
  readonly fromStep?: string
  readonly alone?: boolean
  readonly keepStep?: readonly string[]
  readonly keepId?: readonly string[]
  readonly send?: readonly string[]
  readonly sendNothing?: boolean
}

/** Adds `--from-step`, and the choices that only it has. */
export function fromStep(command: Command): Command {
  return command
    .option('--from-step <name>', 'run a workflow again from this step, and keep the earlier ones')
    .addOption(
      several('--keep-step <name>', 'with --from-step: a later step that stays as it is; may be repeated'),
    )
    .addOption(
      several(
        '--keep-id <name>',
        'with --from-step and --as-new: a step that keeps its stepId; may be repeated',
      ),
    )
    .option('--alone', 'with --from-step: repeat only that step, and keep all later ones')
    .option('--new-signals', 'with --from-step: repeated steps wait for new signals')
}

/** The choices that every rerun has. */
export function rerunChoicesOf({
  send,
  sendNothing = false,
  asNew,
  again,
  skipOvertaken,
}: StepOptions): Pick<StepRerunRequest, 'sends' | 'asNew' | 'again' | 'skipOvertaken'> {
  return { sends: sendNothing ? [] : send, asNew, again, skipOvertaken }
}

/** Undefined without `--from-step`. */
export function stepRequestOf(options: StepOptions): StepRerunRequest | undefined {
  const { fromStep: name, keepStep: keepSteps, keepId: keepIds, alone, newSignals } = options
  if (name !== undefined)
    return { fromStep: name, keepSteps, keepIds, alone, newSignals, ...rerunChoicesOf(options) }
  if ((keepSteps ?? keepIds ?? alone ?? newSignals) === undefined) return undefined
  throw new UsageError(
    'expected --from-step with --keep-step, --keep-id, --alone or --new-signals, found none: name the first step to repeat',
  )
}

/** Runs the selected workflows again from a step. Returns false if some of the plan are left. */
export async function rerunFromStep(
  invocation: Invocation<ActionOptions>,
  request: StepRerunRequest,
): Promise<boolean> {
  const reruns = createStepReruns(await operationsOptionsOf(invocation))
  const plan = await reruns.preview(request)
  if (request.fromStep === stepPlaceholder && plan.count === 0)
    throw new UsageError(
      `expected --from-step with the name of a step, found the placeholder ${stepPlaceholder}: choose one of the steps that litebus show lists`,
    )
  const { count } = await performWith(invocation, 'stepRerun', Promise.resolve(plan), (approval) =>
    reruns.act(request, approval),
  )
  return invocation.options.dryRun === true || count >= plan.count
}

/** Prints the plan of the rerun that follows a correction, before either is made. Returns the function that makes it. */
export async function planAfterCorrection(
  invocation: Invocation<ActionOptions>,
  id: string,
  given: StepRerunRequest,
): Promise<() => Promise<boolean>> {
  const { operations, terminal } = invocation
  const details = await operations.message('inbox', id)
  if (details?.isWorkflow !== true || details.steps === undefined)
    throw new UsageError(
      'expected a workflow with steps for --from-step, found another message: leave it out, since a correction starts that afresh',
    )
  const reruns = createStepReruns(await operationsOptionsOf(invocation))
  const request = { ...given, ids: [id], again: true }
  const { count, notes, refusal } = await reruns.preview(request)
  for (const note of notes) terminal.err(plain(note))
  if (count === 0 || refusal !== undefined)
    throw new UsageError(
      'expected a workflow that can run from that step, found the obstacle above: nothing was changed',
    )
  return async () => {
    const isDone = (await reruns.act(request, approvalOf(invocation))).count > 0
    terminal.err(
      isDone
        ? 'The workflow runs again from that step.'
        : 'A worker has leased the workflow since the correction: use litebus rerun --from-step.',
    )
    return isDone
  }
}
