import { button, card, empty, pager, urlOf } from '../ui/components.ts'
import { tag } from '../ui/elements.ts'
import { gapNotice, outputHeading, outputText } from '../ui/output.ts'
import type { View, Visit } from '../visit.ts'

/** Shows all output of one step, a page at a time. It does not refresh, so its reader keeps their place. */
export async function outputPage(visit: Visit): Promise<View> {
  const { id = '', step = '', after } = Object.fromEntries(visit.query)
  const page = await visit.operations.output(id, { step, after })
  const { text } = outputText(page)
  return {
    heading: 'Output',
    section: 'messages',
    tools: button(urlOf('message', { axis: 'inbox', id }), 'Back to the message'),
    content: card(
      outputHeading(step),
      gapNotice(page),
      pager(visit, page.next),
      text === ''
        ? empty('There is no output. Retention or an erasure may have deleted it.')
        : [tag('pre', text), pager(visit, page.next)],
    ),
  }
}
