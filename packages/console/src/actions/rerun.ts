/* The choices of a rerun. They are in the URL, so that the plan and its confirmation always follow what is visible. */
import type { RerunRequest, WorkCount } from '@litebus/operations'
import { buttons, currentUrl, detail } from '../ui/components.ts'
import { element, tag, type Content } from '../ui/elements.ts'
import { choiceOnRequest, onOrOff, type PlanRows } from '../ui/plan.ts'
import type { Visit } from '../visit.ts'
import { readSelection } from './selection.ts'

/** The request of a URL. An empty `send` chooses no contract. */
export function rerunOf(query: URLSearchParams): RerunRequest {
  const [renew, again, overtaken] = ['renew', 'again', 'overtaken'].map(
    (name) => query.get(name) === 'on' || undefined,
  )
  const sends = query.has('send')
    ? [...new Set(query.getAll('send').map((name) => name.trim()))].filter(Boolean)
    : undefined
  return { ...readSelection(query), renew, again, overtaken, sends }
}

export function rerunChoices(visit: Visit, sent: readonly WorkCount[], notes: readonly string[]): PlanRows {
  const { query } = visit
  const { sends } = rerunOf(query)
  const fateLink = (name: string, isSent: boolean): Content => {
    const target = new URLSearchParams(query)
    target.set('send', isSent ? name : '')
    for (const other of sends ?? []) if (other !== name) target.append('send', other)
    return element(
      'a.button',
      {
        href: `?${target.toString()}`,
        'aria-current': sends?.includes(name) === isSent ? 'true' : undefined,
      },
      isSent ? 'Send again' : 'Withhold',
    )
  }
  const contracts = [...new Set([...sent.map(({ name }) => name), ...(sends ?? [])])]
  return {
    'Follow-ups': buttons(
      element(
        'a.button',
        { href: currentUrl(visit, { send: '' }), 'aria-current': sends?.length === 0 ? 'true' : undefined },
        'Send nothing',
      ),
    ),
    ...Object.fromEntries(
      contracts.map((name) => [`Follow-up ${name}`, buttons(fateLink(name, false), fateLink(name, true))]),
    ),
    'Other follow-ups': [
      element(
        'form.search',
        {},
        [...query].map(
          ([name, value]) => name !== 'service' && element('input', { type: 'hidden', name, value }),
        ),
        element('input', { name: 'send', placeholder: 'Contract', 'aria-label': 'Another contract to send' }),
        tag('button', 'Add'),
      ),
      sends && detail('They are withheld, unless you add them.'),
    ],
    'Message id for the handler': query.has('from-step')
      ? undefined
      : onOrOff(visit, 'renew', 'The same', 'A new one'),
    'If its key has a newer message': choiceOnRequest(visit, 'overtaken', notes, 'Leave out', 'Run'),
    'If it was rerun before': choiceOnRequest(visit, 'again', notes, 'Leave out', 'Run'),
  }
}
