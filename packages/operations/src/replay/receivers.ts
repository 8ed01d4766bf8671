/* Who gets a replay. A sender does not know the subscribers of its streams, so it can only compare a name with those that it does know. */
import type { ReplayFilter, ReplayStore } from '@litebus/core/adapter'
import type { ReplayReceivers } from './types.ts'
import { note, type Note } from '../notes/note.ts'

/** Refuses a replay without a receiver, or with a misspelt one. */
export async function checkReceivers(
  replays: ReplayStore,
  { to, group, from }: ReplayFilter,
  { toAll = false, services = [], asTyped = false }: ReplayReceivers,
): Promise<{ readonly refusal?: Note; readonly warnings: readonly string[] }> {
  if ((to ?? group) === undefined && !toAll) return { refusal: note('noReceiver'), warnings: [] }
  if (to === undefined || services.includes(to)) return { warnings: [] }
  // Without a receiver, a filter omits all commands.
  const { omitted = [] } = await replays.survey(from === undefined ? {} : { from })
  const known = [...services, ...omitted.flatMap(({ receiver }) => receiver ?? [])]
  if (known.includes(to)) return { warnings: [] }
  const meant = asTyped ? undefined : known.find((name) => differByOneSlip(name, to))
  return {
    ...(meant !== undefined && { refusal: note('misspeltReceiver', { to, meant }) }),
    warnings: [
      `The name ${to} cannot be checked here. If it is misspelt, every subscriber skips the events, so look for them in that service afterwards.`,
    ],
  }
}

/** Whether one character was added, left out, replaced or moved. */
function differByOneSlip(one: string, other: string): boolean {
  const variantsOf = (name: string): string[] => [
    name,
    ...Array.from(name, (_, index) => name.slice(0, index) + name.slice(index + 1)),
  ]
  return variantsOf(one).some((variant) => variantsOf(other).includes(variant))
}
