/* The retry of a job for the application. It follows the rules of an operator's redrive. */
import { ArgumentError, type Job } from '@litebus/core'
import { optionFaults, type FamilyMember, type JobRecord, type OperationsStore } from '@litebus/core/adapter'
import { isStorableText } from '@litebus/core/internal'
import { Family, isWorkflow, refusalsOf, reopenedParents, revivalOf } from '@litebus/processing/internal'

type Retry = Job<unknown>['retry']

/** @throws ArgumentError unless the options name an actor. */
export function checkRetryOptions(options: Parameters<Retry>[0]): void {
  const faults = optionFaults('', Object(options) as typeof options, { shape: { actor: 'text' } })
  if (faults.length > 0) throw new ArgumentError(`retry: ${faults.join('; ')}`)
  if (!isStorableText(options.actor))
    throw new ArgumentError('retry: expected an actor that is valid Unicode without NUL, found another text')
}

/** The store changes only rows that are still failed or delayed, so concurrent retries have one effect. */
export async function retryJob(
  { work, families }: Pick<OperationsStore, 'work' | 'families'>,
  { id, state }: JobRecord,
  actor: string,
): ReturnType<Retry> {
  const family = new Family(families)
  const [job] = await family.read([id])
  const change = async (action: 'retry' | 'runNow', ids: readonly string[]): ReturnType<Retry> => {
    const changed = await work.changeMessages(
      { action, axis: 'inbox', filter: { ids } },
      { actor, reason: 'retried through the application', subject: `job ${id}` },
      { limit: ids.length },
    )
    return changed.ids.includes(id) ? 'retried' : 'notFailed'
  }
  // A pending timer has no row.
  if (job === undefined) return 'notFailed'
  if (job.isErased || job.state === 'setAside') return 'refused'
  if (job.state === 'delayed' && (isWorkflow(job) ? hasStepInBackoff(job) : state === 'retryScheduled'))
    return change('runNow', [id])
  if (job.state !== 'failed') return 'notFailed'
  if ((await refusalsOf(family, [id])).length > 0) return 'refused'
  const { members, links } = await revivalOf(family, [id], false)
  if (members.some((member) => member.state === 'setAside')) return 'refused'
  const outcome = await change(
    'retry',
    members.map((member) => member.id),
  )
  if (outcome === 'retried')
    for (const parent of reopenedParents(links)) await families.reopenChildren(parent)
  return outcome
}

function hasStepInBackoff({ steps }: FamilyMember): boolean {
  return steps.some(
    ({ kind, endedAt, dueAt, failureCode }) =>
      kind === 'step' && endedAt === undefined && dueAt !== undefined && failureCode !== undefined,
  )
}
