/* With `from-step`, the page of a rerun applies to workflows in any state. */
import { definedOptions } from '@litebus/core/internal'
import type { PlannedStep, StepRerunRequest } from '@litebus/operations'
import { button, buttons, card, choiceButton, currentUrl, link, table, type Query } from '../ui/components.ts'
import { tag, type Content } from '../ui/elements.ts'
import { selectionFacts } from '../ui/filters.ts'
import { counted, formatTime } from '../ui/format.ts'
import { onOrOff, parameterForm, selectionSummary, type PlanRows } from '../ui/plan.ts'
import type { Visit } from '../visit.ts'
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
    alone: query.get('alone') === 'on' || undefined,
    renew: query.getAll('renew-step'),
  }
}

/** The steps of a plan, each with the choices to keep it and to renew it. */
export function plannedSteps(
  visit: Visit,
  { fromStep, keepSteps = [], alone, renew = [] }: StepRerunRequest,
  steps: readonly PlannedStep[],
): Content {
  const { query } = visit
  const urlWith = (list: string, name: string, isListed: boolean): string => {
    const target = new URLSearchParams(query)
    // A step is kept or renewed, but not both.
    for (const other of ['keep-step', 'renew-step']) target.delete(other, name)
    if (isListed) target.append(list, name)
    return `?${target.toString()}`
  }
  const keepLink = ({ name }: PlannedStep, isKept: boolean): Content =>
    button(urlWith('keep-step', name, isKept), isKept ? 'Keep' : 'Repeat')
  const renewal = ({ name, kind }: PlannedStep): Content =>
    buttons(
      [false, true].map((isNew) =>
        choiceButton(
          urlWith('renew-step', name, isNew),
          renew.includes(name) === isNew,
          `${isNew ? 'New' : 'Same'} ${kind === 'signal' ? 'signal' : 'stepId'}`,
        ),
      ),
    )
  const shown = steps.filter(
    ({ name, fate }, index) =>
      index < shownSteps || fate !== 'repeats' || renew.includes(name) || query.has('all-steps'),
  )
  return card(
    'Steps',
    table(shown, 'No step would run again.', {
      Step: ({ name }) => name,
      Workflows: ({ count }) => count,
      Effect: ({ kind, fate }) =>
        tag(fate === 'undecided' ? 'strong' : 'span', effects[fate === 'repeats' ? kind : fate]),
      With: (step) =>
        step.fate === 'repeats' && (step.kind === 'step' || step.kind === 'signal') && renewal(step),
      Instead: (step) =>
        step.name !== fromStep && alone !== true && keepLink(step, !keepSteps.includes(step.name)),
    }),
    shown.length < steps.length &&
      link(
        `?${query.toString()}&all-steps=`,
        `Show ${counted(steps.length - shown.length, 'more step')} to repeat`,
      ),
  )
}

/** What the plan selects. */
export async function stepSubject(
  visit: Visit,
  { handledFrom, handledBefore, ...request }: StepRerunRequest,
): Promise<PlanRows> {
  const { ids } = request
  return {
    Selection: selectionSummary(
      {
        // With ids, it shows no default state.
        ...selectionFacts({ ...request, ids: ids ?? [] }),
        'Step ran before': handledBefore && formatTime(handledBefore),
        'Step ran from': handledFrom && formatTime(handledFrom),
      },
      ids,
      await widenLink(visit, ids),
    ),
    'From the step': parameterForm(visit, 'from-step', 'First step to repeat'),
    'Later steps': onOrOff(visit, 'alone', 'Repeat them', 'Keep all'),
    'Only if it ran from (UTC)':
      ids === undefined ? parameterForm(visit, 'handled-from', 'Step ran from', 'datetime-local') : undefined,
  }
}

/** Leads from the plan for one workflow to that for all of its contract with the same state, current step and failure code. */
async function widenLink(visit: Visit, [id, other]: readonly string[] = []): Promise<Content> {
  const details =
    id === undefined || other !== undefined ? undefined : await visit.operations.message('inbox', id)
  if (details === undefined) return undefined
  const { contractName: contract, group, state, step, failures } = details.message
  const filters = { contract, group, state, step: step?.name, error: failures.at(-1)?.code }
  const url = currentUrl(visit, {
    id: undefined,
    message: undefined,
    again: undefined,
    ...definedOptions<Query>(filters),
  })
  return link(url, `Plan this for all workflows of ${contract} in the same situation`)
}
