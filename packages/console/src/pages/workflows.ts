import type { WorkCount } from '@litebus/operations'
import { selectionUrl } from '../actions/selection.ts'
import { buttons, detail, empty, link, notice, table, type Tone } from '../ui/components.ts'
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

/** The steps of each contract and state cost a query. */
const maxContracts = 20

/** To find the steps that retry, the waiting messages of a contract are read. */
const maxScanned = 5000

/** How many workflows of a contract are in one state at one step. */
interface StepCount extends WorkCount {
  readonly contract: string
  readonly state: State
  /** Set for those that are shown as retrying, but stored as waiting. */
  readonly activity?: 'retry'
}

/** Counts workflows by contract, current step and state. With a contract, it lists them. */
export async function workflowsPage(visit: Visit): Promise<View | Redirect> {
  if (visit.query.get('contract')) return messagesPage(visit)
  const found = await Promise.all(states.map((state) => countIn(state, visit)))
  const contracts = Map.groupBy(
    found.flatMap(({ counts }) => counts),
    ({ contract }) => contract,
  )
  return {
    heading: 'Workflows',
    refreshMs: 6 * refreshMs,
    content: [
      filterBar({ ...visit, query: new URLSearchParams({ page: 'workflows' }) }, ['contract']),
      found.some(({ isCutOff }) => isCutOff) &&
        notice(
          'warning',
          `Of each state, only the ${String(maxContracts)} contracts with the most messages were examined. Search for any other by its name.`,
        ),
      contracts.size === 0 && tag('section.card', empty('No workflow is at a step.')),
      [...contracts]
        .sort(([one], [other]) => one.localeCompare(other))
        .map(([contract, counts]) => contractCard(contract, counts)),
      detail(
        'Dead letters include workflows that were cancelled without a cleanup. One that is at no step, as before its first run, after its end or while it is held for a deployment, is only in the list of its contract. ',
        `Beyond ${formatCount(maxScanned)} waiting workflows of a contract, those that retry a step count as waiting.`,
      ),
    ],
  }
}

async function countIn(state: State, visit: Visit): Promise<{ counts: StepCount[]; isCutOff: boolean }> {
  const { read, operations } = visit
  const hasWorkflows = (await read(operations.counts('step', { state }))).length > 0
  const contracts = hasWorkflows ? await read(operations.counts('contract', { state })) : []
  const counts: StepCount[] = []
  const mayRetry =
    state === 'awaiting' && hasWorkflows && (await read(operations.overview())).retryingSteps !== undefined
  for (const { name: contract, count: total } of contracts.slice(0, maxContracts)) {
    const all = await read(operations.counts('step', { state, contract }))
    const activity = 'retry'
    const retrying =
      mayRetry && all.length > 0 && total <= maxScanned
        ? await read(operations.counts('step', { state, contract, activity }))
        : []
    for (const { name, count } of all) {
      const retries = Math.min(count, retrying.find((one) => one.name === name)?.count ?? 0)
      if (count > retries) counts.push({ name, count: count - retries, contract, state })
      if (retries > 0) counts.push({ name, count: retries, contract, state: 'retryScheduled', activity })
    }
  }
  return { counts, isCutOff: contracts.length > maxContracts }
}

function sumOf(counts: readonly StepCount[]): number {
  return counts.reduce((sum, { count }) => sum + count, 0)
}

function contractCard(contract: string, counts: readonly StepCount[]): Content {
  const steps = [...Map.groupBy(counts, ({ name }) => name)].sort(([, a], [, b]) => sumOf(b) - sumOf(a))
  const largest = sumOf(steps[0]?.[1] ?? [])
  const countLinks = (state: State, [step, ofStep]: (typeof steps)[number]): Content =>
    ofStep
      .filter((one) => one.state === state)
      .map(({ count, activity }) =>
        element(
          `a.badge.${tones[state]}`,
          { href: selectionUrl('workflows', { contract, ...(activity ? { activity } : { state }), step }) },
          formatCount(count),
        ),
      )
  return tag(
    'section.card.workflow',
    tag(
      'div.views',
      buttons(
        tag('h2', link(selectionUrl('workflows', { contract }), contract)),
        detail(`${formatCount(sumOf(counts))} at a step`),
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
        x: percentOf(sumOf(counts.slice(0, index))),
        width: percentOf(count),
        height: 8,
      }),
    ),
  )
}
