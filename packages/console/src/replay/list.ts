import type { Replay } from '@litebus/operations'
import { missedBy } from '@litebus/operations/internal'
import { HttpError } from '../http/errors.ts'
import {
  actionForm,
  actionLink,
  badge,
  card,
  detail,
  inputField,
  notice,
  pagedTable,
  relativeTime,
  urlOf,
} from '../ui/components.ts'
import { tag, type Content } from '../ui/elements.ts'
import { counted, formatTime } from '../ui/format.ts'
import { refreshMs, requestedPage, type View, type Visit } from '../visit.ts'

/** The replays of all operators, with their progress. */
export async function replaysPage(visit: Visit): Promise<View> {
  const { replays, access } = visit
  const page = await visit.operations.replays(requestedPage(visit))
  const actionOf = ({ id }: Replay): Content =>
    replays.has(id)
      ? actionForm(urlOf('stop-replay', { id }), 'Stop')
      : actionLink(visit, urlOf('resume-replay', { id }), 'Resume…')
  return {
    heading: 'Replays',
    refreshMs,
    tools: actionLink(visit, urlOf('replay'), 'New replay…'),
    content: [
      replays.problem && notice('bad', replays.problem),
      card(
        'Newest first',
        pagedTable(visit, page, 'Nothing has been replayed.', {
          Selection: selectionOf,
          State: (replay) => stateOf(replay, visit),
          Done: ({ queued, pending, blocked }) => queued - pending - blocked,
          Pending: ({ pending }) => pending,
          Blocked: ({ blocked }) => blocked,
          Deleted: ({ deleted }) => deleted,
          Started: ({ actor, at, reason }) => [
            tag('bdi', actor),
            ', ',
            relativeTime(at, visit),
            detail(reason),
          ],
          Action: (replay) => !replay.isFinished && access.permissions.includes('act') && actionOf(replay),
        }),
      ),
    ],
  }
}

function selectionOf({ id, filter: { to, group, plan, ...rest } }: Replay): Content {
  return [
    group === undefined ? `To ${to ?? 'all subscribers'}` : `To the handler group ${group}`,
    Object.entries(rest).map(([name, value]) =>
      detail(
        `${name}: ${value instanceof Date ? formatTime(value) : ((value as readonly string[] | undefined) ?? []).join(' ')}`,
      ),
    ),
    plan && detail(`Planned at ${formatTime(plan.at)}: ${counted(plan.count, 'message')}`),
    detail(tag('code', id)),
  ]
}

function stateOf(replay: Replay, { replays }: Visit): Content {
  const { id, isFinished, blocked } = replay
  if (isFinished && blocked > 0) return badge('bad', 'Needs a redrive')
  const missed = missedBy(replay)
  if (missed > 0)
    return [
      badge('warning', 'Incomplete'),
      detail(`Deleted or replaced since the plan: ${counted(missed, 'message')}`),
    ]
  if (isFinished) return badge('good', 'Finished')
  return replays.has(id)
    ? badge('info', 'Running')
    : [badge('warning', 'Unfinished'), detail('Not running in this process')]
}

export function resumeReplayPage({ query }: Visit): View {
  const id = query.get('id') ?? ''
  return {
    heading: 'Resume a replay',
    section: 'replays',
    content: card(
      `Replay ${id}`,
      tag(
        'p',
        'It continues where it has stopped. If another process still runs it, they take turns, and no message is repeated.',
      ),
      actionForm(urlOf('resume-replay', { id }), 'Resume', rateField()),
    ),
  }
}

export async function resumeReplay(visit: Visit, form: URLSearchParams): Promise<string> {
  const { operations } = visit
  const { id } = await operations.resumeReplay(visit.query.get('id') ?? '', { signal: AbortSignal.abort() })
  visit.replays.start(operations, id, rateOf(form))
  return urlOf('replays')
}

export async function stopReplay({ replays, query }: Visit): Promise<string> {
  const id = query.get('id') ?? ''
  if (!replays.has(id))
    throw new HttpError(409, 'Not stopped: this replay has ended, or another process runs it.')
  await replays.stop(id)
  return urlOf('replays')
}

export function rateField(): Content {
  return inputField(
    'Messages per second',
    { name: 'rate', inputmode: 'numeric' },
    'If empty, there is no limit.',
  )
}

export function rateOf(form: URLSearchParams): number | undefined {
  const text = form.get('rate')?.trim() ?? ''
  if (text === '') return undefined
  if (/^[1-9]\d{0,8}$/u.test(text)) return Number(text)
  throw new HttpError(400, 'Give a whole number of messages per second, or none. Nothing was changed.')
}
