/* The page before the plan of a rerun from a step. No button chooses that step, since a later step may have undone an earlier one. */
import { button, card, currentUrl, headedNotice, table } from '../ui/components.ts'
import { parameterForm } from '../ui/plan.ts'
import { withReadableTimes } from '../ui/words.ts'
import type { View, Visit } from '../visit.ts'
import { readSelection } from './selection.ts'

/** The value of `from-step` that leads to this page. */
export const unchosenStep = ''

/** The route of this page, for a form whose button can set only one parameter. */
export const stepChoiceRoute = 'rerun-step'

/** A workflow can have 1,000 steps. The others are chosen by name. */
const shownSteps = 50

/** Lets the operator choose among the steps of the first selected workflow, or name another step. */
export async function stepChoicePage(visit: Visit): Promise<View> {
  const { operations } = visit
  const query = new URLSearchParams(visit.query)
  query.set('page', 'rerun')
  const { items } = await visit.operations.messages({ ...readSelection(query), limit: 100 })
  const first = items.find(({ message }) => message.step !== undefined) ?? items[0]
  const details = first && (await operations.message('inbox', first.message.id))
  const steps = (details?.steps ?? []).filter(({ state }) => state !== 'unreceived').slice(0, shownSteps)
  return {
    heading: 'Rerun from a step',
    content: [
      headedNotice(
        'warning',
        'Choose the first step to repeat. Earlier steps do not run again, and no effect is undone.',
        'If a later step has undone an earlier one, as by releasing reserved stock, a rerun from the failed step continues without that work. The manual explains the choice in the runbook “A provider is down”, and for other failures in “Redrive a failed workflow”.',
      ),
      card(
        items.length > 1 ? 'Steps of the first selected workflow' : 'Steps',
        table(steps, 'The selection has no stored steps.', {
          Step: ({ name }) => name,
          State: ({ text }) => withReadableTimes(text),
          Action: ({ name }) =>
            button(currentUrl(visit, { page: 'rerun', 'from-step': name }), 'Plan from here…'),
        }),
      ),
      card('Another step', parameterForm({ ...visit, query }, 'from-step', 'First step to repeat')),
    ],
  }
}
