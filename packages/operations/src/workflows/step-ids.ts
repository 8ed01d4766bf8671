/* A `stepId` is not stored. It derives from the message, the name of its handler, and the repairs that the job has had. */
import type { MessageSummary, ServiceInstance, StepRecord } from '@litebus/core/adapter'
import { identityOfStep } from '@litebus/core/internal'
import type { Context } from '../options.ts'
import type { MessageDetails, StepSummary } from '../types.ts'

interface Sources {
  readonly records: readonly StepRecord[]
  readonly summaries: readonly StepSummary[] | undefined
  /** Only the running instances know the name of the handler. */
  readonly instances: readonly ServiceInstance[]
}

/** Gives each step that does work the `stepId` that the workflow passes to it. */
export async function withStepIds(
  { storage }: Context,
  { axis, id, contractName, group }: MessageSummary,
  { records, summaries, instances }: Sources,
): Promise<Pick<MessageDetails, 'steps' | 'assumesHandlerName'>> {
  if (summaries === undefined) return {}
  const stored = summaries.some(({ kind }) => kind === 'step') ? await storage[axis].get(id) : undefined
  if (stored === undefined) return { steps: summaries }
  const names = new Set(
    instances
      .flatMap(({ workflows = [] }) => workflows)
      .filter((one) => one.contract === contractName && one.group === group)
      .map(({ name }) => name),
  )
  const [handler = contractName] = names.size === 1 ? names : []
  const workflow = { messageId: stored.message.originalId ?? id, handler }
  const { position: corrections = 0, rewind = [] } = records.find(({ kind }) => kind === 'correction') ?? {}
  const renewals = new Map(rewind.map(({ name, renewedBy }) => [name, renewedBy]))
  const idOf = (name: string): string =>
    identityOfStep(workflow, name, renewals.get(name) ?? corrections).stepId
  return {
    steps: summaries.map((step) => (step.kind === 'step' ? { ...step, stepId: idOf(step.name) } : step)),
    ...(names.size !== 1 && { assumesHandlerName: true }),
  }
}
