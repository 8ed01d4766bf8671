/* Compares the result of an action with its plan. */
import type { Effects } from '@litebus/core/adapter'
import { selectedIn } from '@litebus/core/internal'
import { totalOf } from '../notes/effects.ts'
import { noteOnCount, type Note } from '../notes/note.ts'
import type { ActionResult } from './plan-types.ts'

/** The number of parents and child jobs that have any effect. */
export function relativesIn(effects: Effects = {}): number {
  return totalOf(effects) - selectedIn(effects)
}

/** What a plan has and `effects` lack. `explained` has the reasons that the action itself knows, with the messages that each covers. */
export function shortfallOf(
  planned: { readonly limit: number; readonly relatives: number },
  effects: Effects,
  {
    missed = Math.max(0, planned.limit - selectedIn(effects)),
    explained = [],
  }: { readonly missed?: number | undefined; readonly explained?: readonly Note[] | undefined } = {},
): Pick<ActionResult, 'missed' | 'unfinished'> {
  const countOf = (wanted: Note['code']): number => explained.find(({ code }) => code === wanted)?.count ?? 0
  const relatives = planned.relatives - relativesIn(effects)
  const unfinished = [
    ...explained.filter(({ code }) => code !== 'relativesStayDead' || relatives > 0),
    ...noteOnCount('movedOn', missed - countOf('redriveStopped')),
    ...noteOnCount('relativesMovedOn', relatives - countOf('relativesStayDead')),
  ]
  return { missed, ...(unfinished.length > 0 && { unfinished }) }
}
