/* Finds the steps that fail in many workflows. Such workflows count as waiting, so no stall and no dead letter reveals them. */
import type { ExplainedMessage } from '@litebus/operations'
import { commandLine, type Flags } from '../command-line.ts'
import { paragraph } from '../terminal.ts'
import type { Invocation } from './invocation.ts'

/** A busy service always has single retries. */
const minWorkflows = 3
const maxSteps = 10
/** How many workflows of a step are searched for a failure. A step that was only postponed has none. */
const sampleSize = 20

/** A step for whose next attempt many workflows wait. */
export interface FailingStep {
  readonly step: string
  readonly count: number
  /** One of those workflows, with the last failure of the step. */
  readonly example: { readonly id: string; readonly contract: string } & NonNullable<
    ExplainedMessage['stepFailure']
  >
}

/** The steps with the most workflows first. */
export async function findFailingSteps(invocation: Invocation): Promise<FailingStep[]> {
  const { operations } = invocation
  const { retryingSteps = 0 } = await operations.overview()
  if (retryingSteps < minWorkflows) return []
  const counts = await invocation.operations.counts('step', { activity: 'retry' })
  const failing: FailingStep[] = []
  for (const { name: step, count } of counts.filter((one) => one.count >= minWorkflows).slice(0, maxSteps)) {
    const { items } = await operations.messages({ activity: 'retry', step, limit: sampleSize })
    const [example] = items.flatMap(({ message: { id, contractName: contract }, stepFailure }) =>
      stepFailure === undefined ? [] : { id, contract, ...stepFailure },
    )
    if (example !== undefined) failing.push({ step, count, example })
  }
  return failing
}

/** The paragraph of `doctor` on one step. */
export function describeFailingStep({ step, count, example }: FailingStep, scope: Flags): string {
  const { id, contract, code, text } = example
  return paragraph(
    `The step ${JSON.stringify(step)} keeps failing: ${String(count)} workflows wait for its next attempt.`,
    `The last error of ${id} (${contract}) is ${code}${text === undefined ? '' : `: ${text}`}`,
    'If the step calls a provider, follow the runbook "A provider is down" of the manual.',
    commandLine('messages', undefined, { why: 'step-retry', step, ...scope }),
  )
}
