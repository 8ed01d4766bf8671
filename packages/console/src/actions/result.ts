/* The result of an action is read from its audit, so it is the same on every replica, and after a repeated submit. */
import { describeNote, type Action, type ActionApproval, type ActionResult } from '@litebus/operations'
import { describeEffects, shortfallOf } from '@litebus/operations/internal'
import { headedNotice, partOf, type Query } from '../ui/components.ts'
import type { Content } from '../ui/elements.ts'
import { formatCount, formatTime } from '../ui/format.ts'
import { consoleWords } from '../ui/words.ts'
import type { Visit } from '../visit.ts'
import { actionNames, ownPages } from './catalog.ts'

/** The parameters with which a page shows a result, and compares it with its plan. */
export function resultQuery(
  done: Action['action'],
  { actionId, count, missed }: ActionResult,
  { relatives = 0 }: Pick<ActionApproval, 'relatives'> = {},
): Query {
  return {
    done,
    'action-id': actionId,
    limit: String(count + missed),
    relatives: relatives > 0 ? String(relatives) : undefined,
  }
}

/** The result of the action that has led to this page. */
export async function resultNotice({ query, operations }: Visit): Promise<Content> {
  const name = [...actionNames, ...ownPages, 'signal' as const].find((one) => one === query.get('done'))
  if (name === undefined || query.has('after')) return undefined
  const result = operations.effectsOf(query.get('action-id') ?? '').then((effects) => {
    if (effects === undefined) return undefined
    const [headline, ...others] = describeEffects(name, effects, { isPlan: false, formatCount })
    const planned = { limit: Number(query.get('limit')), relatives: Number(query.get('relatives')) }
    const { unfinished } = shortfallOf(planned, effects)
    const due = new Date(query.get('due') ?? '')
    return headedNotice(
      unfinished ? 'warning' : 'good',
      `${unfinished ? 'Incomplete' : 'Done'}: ${headline}`,
      ...others,
      !Number.isNaN(due.getTime()) && `Its new time is ${formatTime(due)}.`,
      ...(unfinished ?? []).map((note) => describeNote(note, consoleWords)),
      unfinished && 'Repeat the action only for those that it has missed.',
    )
  })
  return partOf('The result', result)
}
