/* The choices of a rerun. They are in the URL, so that the plan and its confirmation always follow what is visible. */
import type { RerunRequest, ActionPlan, NoteCode } from '@litebus/operations'
import { buttons, currentUrl, detail, button, choiceButton, keptParameters } from '../ui/components.ts'
import { element, tag, type Content } from '../ui/elements.ts'
import { onOrOff, type PlanRows } from '../ui/plan.ts'
import type { Visit } from '../visit.ts'
import { readSelection } from './selection.ts'
import { unchosenStep } from './step-choice.ts'

/** The request of a URL. An empty `send` chooses no contract. */
export function rerunOf(query: URLSearchParams): RerunRequest {
  const sends = query.has('send')
    ? [...new Set(query.getAll('send').map((name) => name.trim()))].filter(Boolean)
    : undefined
  return { ...readSelection(query), renew: query.get('renew') === 'on' || undefined, sends }
}

export function rerunChoices(visit: Visit, { sent = [], omitted, refusal }: ActionPlan): PlanRows {
  const { query } = visit
  const { sends } = rerunOf(query)
  const fateLink = (name: string, isSent: boolean): Content => {
    const target = new URLSearchParams(query)
    target.set('send', isSent ? name : '')
    for (const other of sends ?? []) if (other !== name) target.append('send', other)
    return choiceButton(
      `?${target.toString()}`,
      sends?.includes(name) === isSent,
      isSent ? 'Send again' : 'Withhold',
    )
  }
  const contracts = [...new Set([...sent.map(({ name }) => name), ...(sends ?? [])])]
  return {
    'Follow-ups': buttons(choiceButton(currentUrl(visit, { send: '' }), sends?.length === 0, 'Send nothing')),
    ...Object.fromEntries(
      contracts.map((name) => [`Follow-up ${name}`, buttons(fateLink(name, false), fateLink(name, true))]),
    ),
    'Other follow-ups': [
      tag(
        'form.search',
        keptParameters(query),
        element('input', { name: 'send', placeholder: 'Contract', 'aria-label': 'Another contract to send' }),
        tag('button', 'Add'),
      ),
      sends && detail('They are withheld, unless you add them.'),
    ],
    'Message id for the handler': query.has('from-step')
      ? undefined
      : onOrOff(visit, 'renew', 'The same', 'A new one'),
    Workflows: [...omitted, refusal].some((note) => note && needsStep.includes(note.code))
      ? buttons(button(currentUrl(visit, { 'from-step': unchosenStep }), 'Rerun from a step…'))
      : undefined,
  }
}

/** The notes that advise a rerun from a step. */
const needsStep: readonly NoteCode[] = ['notSucceeded', 'waitedForSignal', 'renewsAllSteps']
