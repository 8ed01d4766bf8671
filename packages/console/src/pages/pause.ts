import type { ControlChange } from '@litebus/operations'
import { reasonOf } from '../http/form.ts'
import { actionForm, actionLink, card, notice, reasonField, relativeTime, urlOf } from '../ui/components.ts'
import { tag, type Content } from '../ui/elements.ts'
import type { View, Visit } from '../visit.ts'

type Change = 'pause' | 'resume'

const texts = {
  pause: {
    label: 'Pause',
    effect:
      'All instances stop starting handlers within a few seconds, and stay paused after a restart. Running handlers finish. Messages are still received and published.',
  },
  resume: {
    label: 'Resume',
    effect:
      'Handlers start again within a few seconds. A pause of the service and a pause of a group are ended separately.',
  },
}

/** What a pause applies to. */
export function scopeOf(group: string | undefined): string {
  return group === undefined ? 'The whole service' : `Handler group “${group}”`
}

export function pauseNotice({ group, actor, reason, at }: ControlChange, visit: Visit): Content {
  return notice(
    'warning',
    tag('strong', `${scopeOf(group)} is paused.`),
    tag('p', tag('bdi', actor), ', ', relativeTime(at, visit), ': ', reason),
    actionLink(visit, urlOf('resume', { group }), 'Resume…'),
  )
}

/** The form that confirms a pause or a resume. */
export function pausePage(change: Change, visit: Visit): View {
  const group = visit.query.get('group') ?? undefined
  const { label, effect } = texts[change]
  return {
    heading: `${label} handlers`,
    section: 'workers',
    content: card(
      scopeOf(group),
      tag('p', effect),
      actionForm(urlOf(change, { group }), label, reasonField(visit)),
    ),
  }
}

export async function changePause(
  change: Change,
  { operations, query, access }: Visit,
  form: URLSearchParams,
): Promise<string> {
  await operations[change]({
    group: query.get('group') ?? undefined,
    actor: access.actor,
    reason: reasonOf(form),
  })
  return urlOf('workers')
}
