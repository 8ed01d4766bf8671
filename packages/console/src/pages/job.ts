import type { MessageDetails } from '@litebus/operations'
import { card, link, notice, urlOf } from '../ui/components.ts'
import { tag, type Content } from '../ui/elements.ts'
import { outputEnd, outputHeading } from '../ui/output.ts'
import { formatPayload, maxPayloadBytes } from '../ui/payload.ts'
import type { Visit } from '../visit.ts'

/** The part of the message page that shows the course of a job. Progress, output and result count as payload. */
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
    return notice('info', 'Its progress, output and result need the permission for payloads.')
  const {
    progress,
    result,
    output,
    encryptedParts = [],
    decryptionError = '',
  } = (await visit.operations.payload(axis, id)) ?? {}
  const closed = (heading: string): Content =>
    card(heading, notice('warning', `It cannot be decrypted: ${decryptionError}.`))
  const shown = (heading: string, text: string | undefined): Content =>
    text &&
    card(
      heading,
      tag('pre', formatPayload(Buffer.from(text))),
      Buffer.byteLength(text) > maxPayloadBytes && notice('info', 'Only its start is shown.'),
    )
  return [
    encryptedParts.includes('progress') ? closed('Progress') : shown('Progress', progress),
    encryptedParts.includes('output') && closed('Output'),
    output?.steps.map((one) =>
      card(outputHeading(one.step), outputEnd(one, urlOf('output', { id, step: one.step }))),
    ),
    encryptedParts.includes('result') ? closed('Result') : shown('Result', result),
  ]
}
