/* A `stepId` is not stored. It derives from the message, the name of its handler, and the repairs that the job has had. */
import type { MessageSummary, ServiceInstance, StepRecord } from '@litebus/core/adapter'
import { identityOfStep } from '@litebus/core/internal'
import { ifDenied } from '../families/denial.ts'
import type { Context } from '../options.ts'
import type { ExplainedMessage } from '../service-types.ts'
import type { MessageDetails, StepSummary } from '../types.ts'
import { readStepRecords } from '../inbox-reads.ts'

interface Sources {
  readonly records: readonly StepRecord[]
  /** Only the running instances know the name of the handler. */
  readonly instances: readonly ServiceInstance[]
}

/** Gives each step that does work the `stepId` that the workflow passes to it. */
export async function withStepIds(
  context: Context,
  message: MessageSummary,
  { summaries, ...sources }: Sources & { readonly summaries: readonly StepSummary[] | undefined },
): Promise<Pick<MessageDetails, 'steps' | 'assumesHandlerName'>> {
  if (summaries === undefined) return {}
  const ids = summaries.some(({ kind }) => kind === 'step')
    ? await stepIdsOf(context, message, sources)
    : undefined
  if (ids === undefined) return { steps: summaries }
  const { idOf, ...doubt } = ids
  return {
    steps: summaries.map((step) => (step.kind === 'step' ? { ...step, stepId: idOf(step.name) } : step)),
    ...doubt,
  }
}

/** The `stepId` of the current step. Empty if that step does no work, or if this role may not read steps. */
export async function currentStepIdOf(
  context: Context,
  message: MessageSummary,
  instances: Sources['instances'],
): Promise<Pick<ExplainedMessage, 'stepId' | 'assumesHandlerName'>> {
  const { axis, id, step } = message
  if (step === undefined) return {}
  const records = await readStepRecords(context, axis, id).catch(ifDenied(context, undefined))
  // A step that does work has no record during its first attempt.
  const { kind = 'step' } = records?.find(({ name }) => name === step.name) ?? {}
  if (records === undefined || kind !== 'step') return {}
  const ids = await stepIdsOf(context, message, { records, instances }).catch(ifDenied(context, undefined))
  if (ids === undefined) return {}
  const { idOf, ...doubt } = ids
  return { stepId: idOf(step.name), ...doubt }
}

/** Undefined if the message has been deleted meanwhile. */
async function stepIdsOf(
  { storage }: Context,
  { axis, id, contractName, group }: MessageSummary,
  { records, instances }: Sources,
): Promise<{ readonly idOf: (name: string) => string; readonly assumesHandlerName?: true } | undefined> {
  const stored = await storage[axis].get(id)
  if (stored === undefined) return undefined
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
  return {
    idOf: (name) => identityOfStep(workflow, name, renewals.get(name) ?? corrections).stepId,
    ...(names.size !== 1 && { assumesHandlerName: true }),
  }
}
