/* Which messages a rerun takes, whether it repeats them whole or from a step. */
import { ArgumentError } from '@litebus/core'
import type { MessageSelection } from './service-types.ts'
import { note, type Note } from './notes/note.ts'

/** A faulty release seldom breaks all handlers of a contract, and the others would repeat their effects. */
export function refusalOfGroups(
  { ids, group }: MessageSelection,
  groups: Iterable<string>,
): Note | undefined {
  const names = [...new Set(groups)].sort()
  return (ids ?? group) === undefined && names.length > 1
    ? note('severalGroups', { groups: names.join(', ') })
    : undefined
}

/** @throws ArgumentError unless a selection names whose work it repeats or continues. */
export function requireScope({ ids, group, contract }: MessageSelection, action: string, what: string): void {
  if ((ids ?? group ?? contract) === undefined)
    throw new ArgumentError(`expected ids, a group or a contract for ${action}, found none: name ${what}`)
}
