import type { Why, Page } from '@litebus/operations'
import { entriesOf, messageOutcomes, textFields, timeFields, waitReasons } from '@litebus/operations/internal'
import { readSelection, type Filters, isOfUnfinished } from '../actions/selection.ts'
import type { Visit } from '../visit.ts'
import { currentUrl, notice, keptParameters } from './components.ts'
import { element, tag, type Content } from './elements.ts'
import { formatTime } from './format.ts'
import { outcomeLabel, stateLabel, stateNames } from './messages.ts'

const ownLabels = {
  axis: 'Store',
  state: 'State',
  outcome: 'Outcome',
  message: 'Message id',
  why: 'Why it waits',
  activity: 'The step is',
  payload: 'Payload (field=value)',
  q: 'Key',
  actor: 'Actor',
  action: 'Action',
} as const

type Parameter = (typeof textFields & typeof timeFields)[
  keyof typeof textFields | keyof typeof timeFields]['parameter']

/** The fields of filters, by their parameters. */
const labels: Readonly<Record<Field, string>> = {
  ...(Object.fromEntries([
    ...Object.values(textFields).map(({ parameter, label }) => [parameter, label]),
    ...Object.values(timeFields).map(({ parameter, label }) => [parameter, `${label} (UTC)`]),
  ]) as Record<Parameter, string>),
  ...ownLabels,
}

export type Field = Parameter | keyof typeof ownLabels
type Choices = readonly (readonly [value: string, label: string])[]

const inWords = (why: Why): string => why.replace(/[A-Z]/u, (letter) => ` ${letter.toLowerCase()}`)

const choices: Partial<Record<Field, Choices>> = {
  axis: [
    ['inbox', 'inbox'],
    ['outbox', 'outbox'],
  ],
  state: [undefined, ...stateNames, 'cancelled' as const].map((state) => [state ?? '', stateLabel(state)]),
  outcome: [['', 'any outcome'], ...messageOutcomes.map((one) => [one, outcomeLabel(one)] as const)],
  activity: [
    ['', 'in any state'],
    ['retry', 'retrying'],
  ],
  why: [['', 'any reason'], ...waitReasons.map((why) => [why, inWords(why)] as const)],
}

/** Whether the URL has a value for one of the fields. */
export function isFiltered({ query }: Visit, fields: readonly Field[]): boolean {
  return fields.some((name) => query.get(name))
}

/** The parameters that belong to one result, and so end with a change of the filters. */
const ofResult = ['after', 'held-after', 'by', 'done', 'action-id', 'limit', 'relatives', 'due', 'find']

/** The other parameter that a field stands for. */
const aliases: Partial<Record<Field, string>> = { message: 'id', tenant: 'no-tenant' }

/**
 * The start of a list: one search field, the active filters, and the other fields folded away.
 * Without `search`, the first field is the search field.
 */
export function filterBar(
  visit: Visit,
  fields: readonly [Field, ...Field[]],
  { search, options = {} }: { readonly search?: Content; readonly options?: typeof choices } = {},
): Content {
  const { query } = visit
  const [first, ...others] = fields
  const folded = search === undefined ? others : fields
  const optionsOf = (name: Field): Choices | undefined => options[name] ?? choices[name]
  return element(
    'form.filter-bar',
    // After Back, a browser would restore filters that this page does not have.
    { role: 'search', autocomplete: 'off' },
    keptParameters(query, [...fields, ...Object.values(aliases), ...ofResult]),
    search ??
      element('input', {
        type: 'search',
        name: first,
        value: query.get(first) ?? undefined,
        placeholder: labels[first],
        'aria-label': labels[first],
      }),
    tag('button', 'Search'),
    folded.length > 0 &&
      tag(
        'details',
        tag('summary.button', 'Filters'),
        tag(
          'div.filters',
          folded.map((name) => fieldOf(query, name, optionsOf(name))),
          tag('button', 'Apply'),
        ),
      ),
    folded.map((name) => activeFilter(visit, name, optionsOf(name))),
  )
}

/** A filter that has a value, as a link that removes it. */
function activeFilter(visit: Visit, name: Field, options: Choices | undefined): Content {
  const value = valueOf(visit.query, name) || undefined
  const isWithoutTenant = name === 'tenant' && value === undefined && visit.query.has('no-tenant')
  if (!isWithoutTenant && (value === undefined || (name === 'axis' && value === 'inbox'))) return undefined
  const removed = [name, aliases[name] ?? name, ...ofResult].map((one) => [one, undefined] as const)
  const shown = isTime(name)
    ? value?.replace('T', ' ')
    : name === 'state'
      ? stateLabel(readSelection(visit.query).state)
      : (options?.find(([one]) => one === value)?.[1] ?? value)
  return element(
    'a.chip',
    { href: currentUrl(visit, Object.fromEntries(removed)), title: 'Remove this filter' },
    tag('span', isWithoutTenant ? 'Without a tenant' : [`${labels[name]}: `, tag('strong', shown)]),
  )
}

function isTime(name: Field): boolean {
  return /from$|before$/u.test(name)
}

function valueOf(query: URLSearchParams, name: Field): string | undefined {
  if (name !== 'message') return query.get(name) ?? undefined
  return query.getAll(query.has('id') ? 'id' : name).join(' ')
}

function fieldOf(query: URLSearchParams, name: Field, options: Choices | undefined): Content {
  const value = valueOf(query, name)
  if (name === 'tenant' && !value && query.has('no-tenant'))
    return tag(
      'label',
      'Without a tenant',
      element('input', { type: 'checkbox', name: 'no-tenant', checked: true }),
    )
  const time = isTime(name) && { type: 'datetime-local', step: 1 }
  return tag(
    'label',
    labels[name],
    options === undefined
      ? element('input', { name, value, ...time })
      : element(
          'select',
          { name },
          options.map(([one, label]) => element('option', { value: one, selected: one === value }, label)),
        ),
  )
}

/** The fields of a selection by their labels, except its ids. */
export function selectionFacts(selection: Filters): Record<string, string | undefined> {
  const { axis, state, tenant, why, payload, activity, outcome } = selection
  return {
    [labels.axis]: axis,
    [labels.state]: state !== undefined || isOfUnfinished(selection) ? stateLabel(state) : undefined,
    [labels.outcome]: outcome && outcomeLabel(outcome),
    ...Object.fromEntries(
      entriesOf(textFields).map(([name, { label }]) => [label, selection[name] || undefined]),
    ),
    'Without a tenant': tenant === '' ? 'yes' : undefined,
    [labels.why]: why && inWords(why),
    [labels.activity]: activity && 'retrying',
    ...Object.fromEntries(
      entriesOf(timeFields).map(([name, { label }]) => [
        label,
        selection[name] && formatTime(selection[name]),
      ]),
    ),
    Payload: payload && `${payload.field}=${payload.equals}`,
  }
}

/** Says that a page shows only what a part of a long queue has. */
export function partialNotice({ stoppedEarly }: Page<unknown>): Content {
  return (
    stoppedEarly === true &&
    notice(
      'info',
      'The queue is long, so each page examines only a part of it. The first has the front of each group, where messages run and are retried next.',
    )
  )
}
