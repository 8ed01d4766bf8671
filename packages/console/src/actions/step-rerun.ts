/* With `from-step`, the page of a rerun applies to workflows in any state. */
import type { MessageSummary, PlannedStep, StepRerunRequest } from '@litebus/operations'
import { button, buttons, card, choices, facts, link, table, urlOf } from '../ui/components.ts'
import { element, tag, type Content } from '../ui/elements.ts'
import { selectionFacts } from '../ui/filters.ts'
import { counted, formatTime } from '../ui/format.ts'
import { selectionSummary, type PlanRows } from '../ui/plan.ts'
import type { Visit } from '../visit.ts'
import { permissionsFor } from './catalog.ts'
import { rerunOf } from './rerun.ts'

const shownSteps = 20

const effects: Readonly<Record<PlannedStep['kind'] | Exclude<PlannedStep['fate'], 'repeats'>, string>> = {
  step: 'Runs again',
  sleep: 'Sleeps again',
  signal: 'Receives again',
  children: 'Runs new child jobs',
  stays: 'Stays as it is',
  rereads: 'Reads its former child jobs again',
  undecided: 'Keep it, or send its child jobs again',
}

/** The request of a URL; undefined if that names no step. */
export function stepRerunOf(query: URLSearchParams): StepRerunRequest | undefined {
  const fromStep = query.get('from-step')
  if (fromStep === null) return undefined
  return {
    ...rerunOf(query),
    fromStep,
    keepSteps: query.getAll('keep-step'),
    newSignals: query.get('new-signals') === 'on' || undefined,
  }
}

/** The URL of the plan for one message, for users who may rerun. */
export function stepRerunUrl(
  { access }: Visit,
  { id, state, rerunId }: MessageSummary,
  step: string,
): string | undefined {
  if (state === 'leased' || !permissionsFor('rerun').every((one) => access.permissions.includes(one)))
    return undefined
  // A finished copy runs again through its original.
  return state === 'succeeded' && rerunId !== undefined
    ? undefined
    : urlOf('rerun', { id, 'from-step': step, send: '', again: 'on' })
}

/** The steps of a plan, each with the choice to keep it. */
export function plannedSteps(
  visit: Visit,
  { fromStep, keepSteps = [], newSignals }: StepRerunRequest,
  steps: readonly PlannedStep[],
): Content {
  const { query } = visit
  const keepLink = ({ name }: PlannedStep, isKept: boolean): Content => {
    const target = new URLSearchParams(query)
    target.delete('keep-step', name)
    if (isKept) target.append('keep-step', name)
    return button(`?${target.toString()}`, isKept ? 'Keep' : 'Repeat')
  }
  const shown = steps.filter(
    ({ fate }, index) => index < shownSteps || fate !== 'repeats' || query.has('all-steps'),
  )
  return card(
    'Steps',
    table(shown, 'No step would run again.', {
      Step: ({ name }) => name,
      Workflows: ({ count }) => count,
      Effect: ({ kind, fate }) =>
        tag(fate === 'undecided' ? 'strong' : 'span', effects[fate === 'repeats' ? kind : fate]),
      Instead: (step) => step.name !== fromStep && keepLink(step, !keepSteps.includes(step.name)),
    }),
    shown.length < steps.length &&
      link(
        `?${query.toString()}&all-steps=`,
        `Show ${counted(steps.length - shown.length, 'more step')} to repeat`,
      ),
    steps.some(({ kind, fate }) => kind === 'signal' && fate === 'repeats') &&
      facts({
        Signals: buttons(
          choices(visit, 'new-signals', newSignals === true ? 'on' : 'off', ['off', 'on'], (one) =>
            one === 'on' ? 'Wait for new ones' : 'Use the same',
          ),
        ),
      }),
  )
}

/** What the plan selects. */
export async function stepSubject(
  visit: Visit,
  { handledFrom, handledBefore, ...request }: StepRerunRequest,
): Promise<PlanRows> {
  const { ids, fromStep } = request
  return {
    Selection: selectionSummary(
      {
        // With ids, it shows no default state.
        ...selectionFacts({ ...request, ids: ids ?? [] }),
        'Step ran before': handledBefore && formatTime(handledBefore),
        'Step ran from': handledFrom && formatTime(handledFrom),
      },
      ids,
      await widenLink(visit),
    ),
    'From the step': fromStep,
    'Only if it ran from (UTC)': ids === undefined ? periodForm(visit) : undefined,
  }
}

function periodForm({ query }: Visit): Content {
  const name = 'handled-from'
  return tag(
    'form.search',
    [...query].map(
      ([key, value]) =>
        key !== 'service' && key !== name && element('input', { type: 'hidden', name: key, value }),
    ),
    element('input', {
      type: 'datetime-local',
      name,
      value: query.get(name) ?? '',
      'aria-label': 'Step ran from',
    }),
    tag('button', 'Apply'),
  )
}

/** Leads from the plan for one workflow to that for all of its contract. */
async function widenLink({ query, operations, read }: Visit): Promise<Content> {
  const id = query.get('id')
  const [message] = id === null ? [] : (await read(operations.find(id, { by: ['id'] }))).items
  if (message === undefined) return undefined
  const target = new URLSearchParams(query)
  for (const name of ['id', 'again']) target.delete(name)
  target.set('contract', message.contractName)
  target.set('group', message.group)
  return tag('p', link(`?${target.toString()}`, `Plan this for all workflows of ${message.contractName}`))
}
