import type { ControlChange } from '@litebus/operations'
import { contractOfScope, describeReach } from '@litebus/core/internal'
import { requirePermissions, type Permissions } from '../http/access.ts'
import { signatureOf } from '../http/form.ts'
import {
  actionForm,
  actionLink,
  buttons,
  card,
  choices,
  notice,
  reasonField,
  relativeTime,
  urlOf,
} from '../ui/components.ts'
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
      'Handlers start again within a few seconds. A pause of the service and a pause of a group are ended separately. The holds that handlers or steps have asked for end too.',
  },
}

const ofHold = {
  label: 'End the hold',
  effect:
    'This ends the hold of the group, and the holds of all its keys. Work starts again within a few seconds, although a provider may have asked for the wait. If the group is paused, it is resumed too.',
}

const ofContract = {
  continue: {
    label: 'Handling only',
    effect:
      'Within a few seconds, this service stops handling its messages, also after a restart. They are still stored and published. Later messages of their ordering keys wait.',
  },
  pause: {
    label: 'Handling and publishing',
    effect:
      'Within a few seconds, its messages are neither handled nor published, also after a restart. Other services that wait for them may time out. They are still stored, and later messages of their ordering keys wait.',
  },
}

/** The choice for the pause of a contract. */
function publishingOf(change: Change, { query }: Visit): ControlChange['publishing'] {
  if (change !== 'pause' || contractOfScope(query.get('group') ?? undefined) === undefined) return undefined
  return query.get('publishing') === 'continue' ? 'continue' : 'pause'
}

/** What a pause applies to. */
export function scopeOf(group: string | undefined): string {
  const contract = contractOfScope(group)
  if (contract !== undefined) return `Contract “${contract}”`
  return group === undefined ? 'The whole service' : `Handler group “${group}”`
}

/** What a pause or resume needs besides `act`. Only that of a contract affects publishing. */
function grantsFor(group: string | undefined): Permissions {
  return contractOfScope(group) === undefined ? [] : ['pauseContracts']
}

function permittedScope({ query, access }: Visit): string | undefined {
  const group = query.get('group') ?? undefined
  requirePermissions(access, grantsFor(group))
  return group
}

/** A link to the form, for users who may submit it. */
export function changeLink(visit: Visit, change: Change, group: string | undefined, label: string): Content {
  const publishing = change === 'pause' && contractOfScope(group) !== undefined ? 'continue' : undefined
  return (
    grantsFor(group).every((one) => visit.access.permissions.includes(one)) &&
    actionLink(visit, urlOf(change, { group, publishing }), label)
  )
}

/** A link to the resume of a group, which ends its holds. */
export function endHoldLink(visit: Visit, group: string): Content {
  return actionLink(visit, urlOf('resume', { group, hold: 'on' }), `${ofHold.label}…`)
}

export function pauseNotice({ group, actor, reason, at, publishing }: ControlChange, visit: Visit): Content {
  return notice(
    'warning',
    tag('strong', `${scopeOf(group)} is paused${describeReach(group, publishing)}.`),
    tag('p', tag('bdi', actor), ', ', relativeTime(at, visit), ': ', reason),
    changeLink(visit, 'resume', group, 'Resume…'),
  )
}

/** The form that confirms a pause or a resume. */
export function pausePage(change: Change, visit: Visit): View {
  const group = permittedScope(visit)
  const endsHold = change === 'resume' && visit.query.has('hold')
  const { label, effect } = endsHold ? ofHold : texts[change]
  const publishing = publishingOf(change, visit)
  return {
    heading: endsHold ? label : `${label} handlers`,
    section: 'workers',
    content: card(
      scopeOf(group),
      publishing &&
        buttons(
          choices(visit, 'publishing', publishing, ['continue', 'pause'], (one) => ofContract[one].label),
        ),
      publishing === undefined
        ? tag('p', effect)
        : notice(publishing === 'pause' ? 'warning' : 'info', ofContract[publishing].effect),
      actionForm(urlOf(change, { group, publishing }), label, reasonField(visit)),
    ),
  }
}

export async function changePause(change: Change, visit: Visit, form: URLSearchParams): Promise<string> {
  const group = permittedScope(visit)
  await visit.operations[change]({
    ...(group !== undefined && { group }),
    publishing: publishingOf(change, visit),
    ...signatureOf(visit, form),
  })
  return urlOf('workers')
}
