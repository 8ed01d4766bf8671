import type { Finding } from '@litebus/operations'
import { signatureOf } from '../http/form.ts'
import { actionForm, actionLink, buttons, card, reasonField, urlOf } from '../ui/components.ts'
import { tag, type Content } from '../ui/elements.ts'
import type { View, Visit } from '../visit.ts'

/** Links to the repair of a loss, and to the end of its alarm. */
export function alarmLinks({ name, replay }: NonNullable<Finding['alarm']>, visit: Visit): Content {
  return buttons(
    replay && actionLink(visit, urlOf('replay', replay), 'Replay…'),
    actionLink(visit, urlOf('acknowledge', { name }), 'Acknowledge…'),
  )
}

export function acknowledgePage(visit: Visit): View {
  const name = visit.query.get('name') ?? ''
  return {
    heading: 'Acknowledge an alarm',
    section: 'stalls',
    content: card(
      `Stream or queue “${name}”`,
      tag(
        'p',
        'Within 20 seconds, all instances stop reporting it and publish the events that they hold. This restores no messages. A later loss is reported again.',
      ),
      actionForm(urlOf('acknowledge', { name }), 'Acknowledge', reasonField(visit)),
    ),
  }
}

export async function acknowledge(visit: Visit, form: URLSearchParams): Promise<string> {
  await visit.operations.acknowledge({ name: visit.query.get('name') ?? '', ...signatureOf(visit, form) })
  return urlOf('stalls')
}
