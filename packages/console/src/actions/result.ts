/* The result of an action is read from its audit, so it is the same on every replica, and after a repeated submit. */
import { selectedIn } from '@litebus/core/internal'
import type { Action, ActionResult } from '@litebus/operations'
import { countedFor, describeEffects } from '@litebus/operations/internal'
import { headedNotice, partOf, type Query } from '../ui/components.ts'
import type { Content } from '../ui/elements.ts'
import { formatCount } from '../ui/format.ts'
import type { Visit } from '../visit.ts'
import { actionNames } from './catalog.ts'

/** The parameters with which a page shows a result. */
export function resultQuery(done: Action['action'], { actionId, count, missed }: ActionResult): Query {
  return { done, 'action-id': actionId, limit: String(count + missed) }
}

/** The result of the action that has led to this page. */
export async function resultNotice({ query, operations }: Visit): Promise<Content> {
  const name = [...actionNames, 'signal' as const].find((one) => one === query.get('done'))
  if (name === undefined || query.has('after')) return undefined
  const result = operations.effectsOf(query.get('action-id') ?? '').then((effects) => {
    if (effects === undefined) return undefined
    const [headline, ...others] = describeEffects(name, effects, { isPlan: false, formatCount })
    const missed = Number(query.get('limit')) - selectedIn(effects)
    const advice = `${countedFor(name, missed, formatCount)} no longer matched. Repeat the action only for those that it has missed.`
    return headedNotice(missed > 0 ? 'warning' : 'good', `Done: ${headline}`, ...others, missed > 0 && advice)
  })
  return partOf('The result', result)
}
