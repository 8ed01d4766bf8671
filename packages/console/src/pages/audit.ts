import { badge, card, detail, link, pager, relativeTime, table } from '../ui/components.ts'
import { tag } from '../ui/elements.ts'
import { counted, formatTime } from '../ui/format.ts'
import { refreshMs, requestedPage, type View, type Visit } from '../visit.ts'
import { scopeOf } from './pause.ts'

const tones = { redrive: 'info', replay: 'info', purge: 'bad', pause: 'warning', resume: 'good' } as const

export async function auditPage(visit: Visit): Promise<View> {
  const { items, next } = await visit.read(visit.operations.audit(requestedPage(visit)))
  return {
    heading: 'Audit',
    refreshMs: 3 * refreshMs,
    content: card(
      'Actions of operators, newest first',
      table(items, 'Nobody has redriven, purged or paused anything.', {
        Action: ({ action }) => badge(tones[action], action),
        Scope: ({ action, redriveId, count = 0, group }) => {
          if (redriveId === undefined) return scopeOf(group)
          const url = visit.runs.get(redriveId)?.url
          const label = counted(count, action === 'replay' ? 'message' : 'dead letter')
          return [url === undefined ? label : link(url, label), detail(tag('code', redriveId))]
        },
        Actor: ({ actor }) => actor,
        Reason: ({ reason }) => reason,
        When: ({ at }) => [relativeTime(at, visit), detail(formatTime(at))],
      }),
      pager(visit, next),
    ),
  }
}
