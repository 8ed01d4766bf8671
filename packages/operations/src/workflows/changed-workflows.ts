/*
 * Warns before a repair ends the hold of `onChange: 'wait'`. That hold is all that keeps a renamed step from running a second time, and
 * both a rerun from a step and a correction end it.
 */
import type { FamilyMember } from '@litebus/core/adapter'
import { readSituation, reasonOf } from '@litebus/core/internal'
import { noteOn } from '../families/notes.ts'
import type { Context } from '../options.ts'

/** Those of up to 1000 jobs that wait because the deployed function no longer calls one of their stored steps. */
export async function heldByChange(context: Context, ids: readonly string[]): Promise<Set<string>> {
  const held = new Set<string>()
  if (ids.length === 0) return held
  // A pause, which often precedes a repair, would be given as the reason instead.
  const situation = { ...(await readSituation(context)), pauses: [] }
  for (const { item } of await context.store.work.browse('inbox', { ids }, { limit: ids.length }))
    if ((await reasonOf(item, situation))?.hold === 'changedWorkflow') held.add(item.message.id)
  return held
}

/** The warning of a repair of such jobs, unless there are none. */
export function warnOfHeldJobs(held: readonly Pick<FamilyMember, 'id' | 'contractName'>[]): string[] {
  return noteOn(
    'Warning: jobs that are held because their workflow has changed',
    held,
    'This repair lets them continue with the changed function. A step that the release has renamed or added gets a new stepId, whatever this plan says of the stored steps. Its provider sees a new request, and acts a second time: a customer is charged again. First deploy a function that keeps the former path for their context.revision, or roll the release back.',
  )
}
