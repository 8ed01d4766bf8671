import type { StepLoad } from '@litebus/operations'
import { collect, sumOf } from '@litebus/operations/internal'
import { selectionUrl } from '../actions/selection.ts'
import { buttons, detail, empty, link, table, type Tone } from '../ui/components.ts'
import { element, tag, type Content } from '../ui/elements.ts'
import { filterBar } from '../ui/filters.ts'
import { formatCount } from '../ui/format.ts'
import { stateLabel } from '../ui/messages.ts'
import { refreshMs, type Redirect, type View, type Visit } from '../visit.ts'
import { messagesPage } from './messages.ts'

/** The states in which a workflow has a current step. */
const tones = {
  leased: 'good',
  awaiting: 'info',
  retryScheduled: 'warning',
  parked: 'bad',
} as const satisfies Record<string, Tone>

type State = keyof typeof tones

const states = Object.keys(tones) as readonly State[]

/** A workflow that retries a step is stored as waiting, and shown as retrying. */
const retriesStep = ({ state, isRetrying }: StepLoad): boolean => state === 'awaiting' && isRetrying

const countOf = (counts: readonly { count: number }[]): number => sumOf(collect(counts, 'count'))

/** The count of one link. */
interface StepCount extends Pick<StepLoad, 'count' | 'isEstimate'> {
  readonly name: string
  readonly state: State
  readonly activity?: 'retry'
}

/** Counts workflows by contract, current step and state. With a contract, it lists them. */
export async function workflowsPage(visit: Visit): Promise<View | Redirect> {
  if (visit.query.get('contract')) return messagesPage(visit)
  const contracts = Map.groupBy(await visit.operations.stepCounts(), ({ contract }) => contract)
  return {
    heading: 'Workflows',
    refreshMs: 6 * refreshMs,
    content: [
      filterBar({ ...visit, query: new URLSearchParams({ page: 'workflows' }) }, ['contract']),
      contracts.size === 0 && tag('section.card', empty('No workflow is at a step.')),
      [...contracts]
        .sort(([one], [other]) => one.localeCompare(other))
        .map(([contract, loads]) => contractCard(contract, countsOf(loads))),
      detail(
        'A workflow that is at no step, as before its first run, after its end or while it is held for a deployment, is only in the list of its contract. ',
        'A contract with thousands of waiting messages may be missing if its oldest are at no step.',
      ),
    ],
  }
}

function countsOf(loads: readonly StepLoad[]): StepCount[] {
  const alike = Map.groupBy(loads, (load) => JSON.stringify([load.step, load.state, retriesStep(load)]))
  return states.flatMap((state) =>
    [...alike.values()].flatMap((all) => {
      const [first] = all
      if (first?.state !== state) return []
      const shown = retriesStep(first) ? ({ state: 'retryScheduled', activity: 'retry' } as const) : { state }
      return {
        name: first.step,
        count: countOf(all),
        isEstimate: all.some((one) => one.isEstimate),
        ...shown,
      }
    }),
  )
}

function contractCard(contract: string, counts: readonly StepCount[]): Content {
  const steps = [...Map.groupBy(counts, ({ name }) => name)].sort(([, a], [, b]) => countOf(b) - countOf(a))
  const largest = countOf(steps[0]?.[1] ?? [])
  const countLinks = (state: State, [step, ofStep]: (typeof steps)[number]): Content =>
    ofStep
      .filter((one) => one.state === state)
      .map(({ count, activity, isEstimate }) =>
        element(
          `a.badge.${tones[state]}`,
          { href: selectionUrl('workflows', { contract, ...(activity ? { activity } : { state }), step }) },
          `${isEstimate === true ? 'about ' : ''}${formatCount(count)}`,
        ),
      )
  return tag(
    'section.card.workflow',
    tag(
      'div.views',
      buttons(
        tag('h2', link(selectionUrl('workflows', { contract }), contract)),
        detail(`${formatCount(countOf(counts))} at a step`),
      ),
      buttons(
        link(selectionUrl('workflows', { contract, outcome: 'cancelled' }), 'Show cancelled'),
        link(selectionUrl('workflows', { contract, state: 'succeeded' }), 'Show succeeded'),
      ),
    ),
    table(steps, '', {
      'Current step': ([step]) => step,
      Share: ([, ofStep]) => shareBar(ofStep, largest),
      ...Object.fromEntries(
        states.map((state) => [stateLabel(state), (row: (typeof steps)[number]) => countLinks(state, row)]),
      ),
    }),
  )
}

/** The states of one step as a stacked bar. */
function shareBar(counts: readonly StepCount[], largest: number): Content {
  const percentOf = (count: number): string => `${((100 * count) / largest).toFixed(2)}%`
  return element(
    'svg.track',
    { height: 8, 'aria-hidden': 'true' },
    counts.map(({ state, count }, index) =>
      element(`rect.${tones[state]}`, {
        x: percentOf(countOf(counts.slice(0, index))),
        width: percentOf(count),
        height: 8,
      }),
    ),
  )
}
