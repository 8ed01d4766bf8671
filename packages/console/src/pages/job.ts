import type { MessageDetails } from '@litebus/operations'
import { card, link, notice, urlOf } from '../ui/components.ts'
import { tag, type Content } from '../ui/elements.ts'
import { formatPayload } from '../ui/payload.ts'
import type { Visit } from '../visit.ts'

/** The part of the message page that shows the course of a job. Progress and result count as payload. */
export async function jobSection(
  { message: { axis, id }, job, actions = [] }: MessageDetails,
  visit: Visit,
): Promise<Content> {
  if (job === undefined) return undefined
  if (job.isCancelled) return notice('info', 'This job was cancelled.')
  if (job.movedTo !== undefined)
    return notice(
      'info',
      link(
        urlOf('message', { axis, id: job.movedTo }),
        actions.some(({ rerunId }) => rerunId !== undefined)
          ? 'It was run again as a copy.'
          : 'It has moved to another handler group, or its saga has deferred it.',
      ),
    )
  if (!visit.access.permissions.includes('payloads'))
    return notice('info', 'Its progress and result need the permission for payloads.')
  const { progress, result } = (await visit.read(visit.operations.payload(axis, id))) ?? {}
  return Object.entries({ Progress: progress, Result: result }).map(
    ([heading, text]) => text && card(heading, tag('pre', formatPayload(Buffer.from(text)))),
  )
}
