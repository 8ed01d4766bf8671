/* Which messages a rerun takes, whether it repeats them whole or from a step. */
import type { MessageSelection } from './service-types.ts'

/** Why a message is left out if its ordering key has moved on. */
export const isOvertakenText =
  'their ordering key has a newer message, whose data they could overwrite. To include them, pass overtaken (--overtaken)'

/** A faulty release seldom breaks all handlers of a contract, and the others would repeat their effects. */
export function refusalOfGroups(
  { ids, group }: MessageSelection,
  groups: Iterable<string>,
): string | undefined {
  const names = [...new Set(groups)].sort()
  return (ids ?? group) === undefined && names.length > 1
    ? `expected the messages of one handler group, found those of ${names.join(', ')}: select the group that was faulty (--handler-group)`
    : undefined
}
