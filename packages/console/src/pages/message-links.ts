import { definedOptions } from '@litebus/core/internal'
import type { MessageSummary } from '@litebus/operations'
import type { LinkedMessage, MessageLink } from '../types.ts'
import { buttons, notice } from '../ui/components.ts'
import { element, type Content } from '../ui/elements.ts'
import type { Visit } from '../visit.ts'

const maxLinks = 20

/** The clocks of the database and of the logs differ, and a handler may log after its message has ended. */
const marginMs = 60_000

/** The links of the option `links`. If that function fails, the rest of the page is still shown. */
export function messageLinks({ links, name, now }: Visit, message: MessageSummary): Content {
  if (links === undefined) return undefined
  const { id, sourceId, correlationId, causationId, group, tenantId, createdAt, endedAt } = message
  const linked = definedOptions<LinkedMessage>({
    ...{ id, sourceId, correlationId, causationId, group, tenantId, createdAt, endedAt },
    contract: message.contractName,
    service: name,
    fromMs: createdAt.getTime() - marginMs,
    toMs: (endedAt?.getTime() ?? now) + marginMs,
  })
  try {
    return buttons(...links(linked).slice(0, maxLinks).map(anchorOf))
  } catch {
    // The message of an application's error may quote a credential.
    return notice(
      'warning',
      'The option "links" of the console has thrown, or has not returned a list of links.',
    )
  }
}

function anchorOf({ label, url }: MessageLink): Content {
  const parsed = URL.parse(url)
  return (
    (parsed?.protocol === 'http:' || parsed?.protocol === 'https:') &&
    typeof label === 'string' &&
    element('a.button', { href: parsed.href, target: '_blank', rel: 'noopener noreferrer' }, label, ' ↗')
  )
}
