import type { MessageDetails } from '@litebus/operations'
import { card, link, table, urlOf } from '../ui/components.ts'
import type { Content } from '../ui/elements.ts'
import { formatTime } from '../ui/format.ts'

/** The part of the message page that lists the steps of a resumable handler. */
export function stepsSection({ message: { axis }, steps }: MessageDetails): Content {
  if (steps === undefined) return undefined
  return card(
    'Steps',
    table(steps, '', {
      Step: ({ name }) => name,
      Started: ({ startedAt }) => formatTime(startedAt),
      Ended: ({ endedAt }) => endedAt && formatTime(endedAt),
      State: ({ text, waitsFor: id }) =>
        id === undefined ? text : link(urlOf('message', { axis, id }), text),
    }),
  )
}
