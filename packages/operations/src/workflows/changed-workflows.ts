/*
 * Keeps a repair away from a job that is held because its workflow has changed. That hold is all that keeps a renamed step from
 * running a second time, and both a rerun from a step and a correction would end it.
 */
import { readSituation, reasonOf } from '@litebus/processing/internal'
import { itemsOf } from '../inbox-reads.ts'
import type { Context } from '../options.ts'

/** Those of up to 1000 jobs that wait because the deployed function no longer calls one of their stored steps. */
export async function heldByChange(context: Context, ids: readonly string[]): Promise<Set<string>> {
  const held = new Set<string>()
  if (ids.length === 0) return held
  // A pause, which often precedes a repair, would be given as the reason instead.
  const situation = { ...(await readSituation(context)), pauses: [] }
  for (const item of await itemsOf(context, 'inbox', ids))
    if ((await reasonOf(item, situation))?.hold === 'changedWorkflow') held.add(item.message.id)
  return held
}
