import type { FamilyMember } from '@litebus/core/adapter'
import { hasCondition } from '@litebus/processing/internal'
import type { Context } from '../options.ts'

const maxNames = 20

/** Lists different names, each with its count. */
export function tally(names: readonly string[]): string {
  const all = [...Map.groupBy(names, (name) => name)].map(
    ([name, { length }]) => `${name} (${String(length)})`,
  )
  const more = all.length > maxNames ? `, and ${String(all.length - maxNames)} more` : ''
  return all.slice(0, maxNames).join(', ') + more
}

/** A note that counts messages by contract, unless there are none. */
export function noteOn(
  subject: string,
  given: readonly Pick<FamilyMember, 'id' | 'contractName'>[],
  advice = '',
): string[] {
  const members = [...new Set(given)]
  if (members[0] === undefined) return []
  const example = `${members.length > 1 ? 'such as' : 'id'} ${members[0].id}`
  return [
    `${subject}: ${tally(members.map(({ contractName }) => contractName))}, ${example}. ${advice}`.trimEnd(),
  ]
}

/** Names the selected messages that an action does not change, unless there are none. */
export function noteOnOmitted(count: number, reason: string): string[] {
  return count > 0 ? [`${String(count)} left out: ${reason}.`] : []
}

/** The same, with their ids. */
export function noteOnOmittedIds(ids: readonly string[], reason: string): string[] {
  const more = ids.length > maxNames ? `, and ${String(ids.length - maxNames)} more` : ''
  return noteOnOmitted(ids.length, `${reason}. Their ids: ${ids.slice(0, maxNames).join(' ')}${more}`)
}

/** A note that counts steps or signals by name, unless there are none. */
export function noteOnSteps(
  subject: string,
  steps: readonly { readonly name: string }[],
  advice = '',
): string[] {
  return steps.length === 0
    ? []
    : [`${subject}: ${tally(steps.map(({ name }) => JSON.stringify(name)))}. ${advice}`.trimEnd()]
}

/** A role may be allowed to change messages, but not to read their steps. */
export function isDenial({ storage }: Context, error: unknown): boolean {
  return hasCondition(storage.inbox, error, 'denied')
}

/** The note for such a role. Any other error is thrown. */
export function noteOnDenial(context: Context, error: unknown): string[] {
  if (!isDenial(context, error)) throw error
  return ['Parents and child jobs are not listed, since this database role may not read steps.']
}
