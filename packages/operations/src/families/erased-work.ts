/*
 * Names the work of workflows that an erasure abandons. An erasure runs no function, so it also runs no cleanup, and it deletes the
 * steps that a later repair would need. An order that was charged would then get neither its goods nor a refund.
 */
import type { Erasure, FamilyMember } from '@litebus/core/adapter'
import type { Context } from '../options.ts'
import { select } from '../selection/select-messages.ts'
import { maxMembers, noteOnLostSteps } from './fallout.ts'
import { isDead, isQueued, isWorkflow, portionsOf, type Family } from './family.ts'
import { noteOn } from './notes.ts'

/** The jobs that an erasure selects, and that may have begun work without completing it. */
export interface OpenWork {
  readonly members: readonly FamilyMember[]
  /** The unfinished ones that no cancellation has reached. Children are left out, since their parent decides whether they end. */
  readonly toCancel: readonly string[]
}

/** The ids of the unfinished and failed jobs with steps, for an erasure that has no trail to list them. */
export async function openJobsOf(
  context: Context,
  family: Family,
  { tenant, orderingKey, correlationId, ids, encryptionKey }: Erasure,
): Promise<string[]> {
  // No store lists by correlation id.
  if (correlationId !== undefined) return []
  const found: string[] = []
  for (const state of [undefined, 'parked'] as const) {
    const filter = { tenant, orderingKey, ids, encryptionKey, state }
    const action = state === undefined ? 'cancel' : 'purge'
    for (const some of portionsOf(await family.store.select({ action, axis: 'inbox', filter }, maxMembers)))
      found.push(
        // A store may ignore the encryption key of a filter.
        ...(encryptionKey === undefined
          ? some
          : (await select(context, { ids: some, encryptionKey })).batches.flat()),
      )
  }
  return found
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
export function warnOfOpenWork(members: readonly FamilyMember[], cancelsUnfinished: boolean): string[] {
  const [unfinished, dead] = [members.filter(isQueued), members.filter(isDead)]
  return [
    ...(cancelsUnfinished
      ? noteOn(
          'Unfinished workflows that end without their cleanup',
          unfinished,
          'No catch or finally runs. To let them clean up, cancel them first, and erase when they have ended.',
        )
      : noteOn(
          'Unfinished workflows that are not erased',
          unfinished,
          'Cancel them first, and erase again after their cleanup. With cancelUnfinished (--cancel-unfinished), they would end without it.',
        )),
    ...noteOn(
      'Workflows that are dead letters, and cannot be repaired after their erasure',
      dead,
      'First complete or undo their work, for example by a refund.',
    ),
    ...noteOnLostSteps(cancelsUnfinished ? members : dead),
  ]
}
