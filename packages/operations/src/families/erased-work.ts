/*
 * Names the work of workflows that an erasure abandons. An erasure runs no function, so it also runs no cleanup, and it deletes the
 * steps that a later repair would need. An order that was charged would then get neither its goods nor a refund.
 */
import type { Erasure, FamilyMember } from '@litebus/core/adapter'
import { isSelected } from '@litebus/core/internal'
import { isDead, isQueued, isWorkflow, portionsOf, type Family } from '@litebus/processing/internal'
import type { Context } from '../options.ts'
import { select } from '../selection/select-messages.ts'
import { noteOnLostSteps } from './fallout.ts'
import { noteOn, type Note } from '../notes/note.ts'

/** The jobs that an erasure selects, and that may have begun work without completing it. */
export interface OpenWork {
  readonly members: readonly FamilyMember[]
  /** The unfinished ones that no cancellation has reached. Children are left out, since their parent decides whether they end. */
  readonly toCancel: readonly string[]
}

/** How many unfinished jobs, and how many failed ones, are read with their steps in each store. A tenant can have any number. */
const maxExamined = 1000

/** The warning of an erasure that has more. */
export const partialWarning: string = `Only ${String(maxExamined)} unfinished and ${String(maxExamined)} failed jobs of a store are examined, so there are at least as many workflows and steps as are named. Read the plan again when you have dealt with these.`

/** Some of the jobs that an erasure selects. */
interface Sample {
  readonly jobs: readonly FamilyMember[]
  /** The kinds of which there are more. */
  readonly more: ReadonlySet<'unfinished' | 'failed'>
}

/** The first unfinished and failed jobs with steps, for an erasure that has no trail to list them. */
export async function openJobsOf(context: Context, family: Family, erasure: Erasure): Promise<Sample> {
  const { tenant, orderingKey, correlationId, ids, encryptionKey } = erasure
  const more = new Set<'unfinished' | 'failed'>()
  // No store lists by correlation id.
  if (correlationId !== undefined) return { jobs: [], more }
  const found: string[] = []
  for (const state of [undefined, 'parked'] as const) {
    const filter = { tenant, orderingKey, ids, encryptionKey, state }
    const action = state === undefined ? 'cancel' : 'purge'
    const listed = await family.store.select({ action, axis: 'inbox', filter }, maxExamined + 1)
    if (listed.length > maxExamined) more.add(state === undefined ? 'unfinished' : 'failed')
    for (const some of portionsOf(listed.slice(0, maxExamined)))
      found.push(
        // A store may ignore the encryption key of a filter.
        ...(encryptionKey === undefined
          ? some
          : (await select(context, { ids: some, encryptionKey })).batches.flat()),
      )
  }
  const jobs = new Set(await family.read(found))
  // A child must not be cancelled in place of a parent that the limit has left out.
  for (let level = more.has('unfinished') ? [...jobs] : []; level.length > 0;)
    level = (await family.above(level))
      .map(({ parent }) => parent)
      .filter((one) => isQueued(one) && isSelected(erasure, one) && jobs.size < jobs.add(one).size)
  return { jobs: [...jobs], more }
}

/** Finds the open work among the selected rows of one store. */
export async function openWorkOf(family: Family, selected: readonly FamilyMember[]): Promise<OpenWork> {
  const members = selected.filter((one) =>
    isQueued(one) ? isWorkflow(one) || one.steps.length > 0 : isDead(one) && one.steps.length > 0,
  )
  const unfinished = members.filter(isQueued)
  const children = new Set(await family.descendants(unfinished, ({ child }) => isQueued(child)))
  return {
    members,
    toCancel: unfinished.flatMap((one) => (children.has(one) || one.hasCancellation === true ? [] : one.id)),
  }
}

/** The warnings of an erasure about that work. */
export function warnOfOpenWork(members: readonly FamilyMember[], cancelsUnfinished: boolean): Note[] {
  const [unfinished, dead] = [members.filter(isQueued), members.filter(isDead)]
  return [
    ...noteOn(cancelsUnfinished ? 'erasedWithoutCleanup' : 'notErased', unfinished),
    ...noteOn('erasedDeadLetters', dead),
    ...noteOnLostSteps(cancelsUnfinished ? members : dead),
  ]
}
