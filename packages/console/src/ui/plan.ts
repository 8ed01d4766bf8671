/* A plan is one sentence and a table, beside the form that confirms it. */
import { describeNote, type Choice, type ChoiceName, type Note } from '@litebus/operations'
import { dashed, partsOfNote } from '@litebus/operations/internal'
import type { Visit } from '../visit.ts'
import {
  buttons,
  card,
  choices,
  urlOf,
  link,
  button,
  currentUrl,
  notice,
  keptParameters,
} from './components.ts'
import { element, tag, type Content } from './elements.ts'
import { counted } from './format.ts'
import { consoleWords, controls } from './words.ts'
import { selectionFacts } from './filters.ts'
import { selectionUrl, type Filters } from '../actions/selection.ts'

/** The rows of a plan by their subjects; undefined ones are left out. */
export type PlanRows = Readonly<Record<string, Content>>

/** More ids than this are only counted. */
const maxListedIds = 3

/** The cards of a plan, beside its form if it has one. */
export function planLayout(cards: Content, form: Content): Content {
  return form ? tag('div.plan-page', tag('div', cards), card('Confirm', form)) : cards
}

/** A note with a subject has a row of its own, and the others share one. A sentence stands for a note without a subject. */
export function planCard(
  heading: string,
  rows: PlanRows,
  notes: readonly (Note | string)[],
  ...more: Content[]
): Content {
  const parts = notes.map((note): ReturnType<typeof partsOfNote> =>
    typeof note === 'string'
      ? { subject: undefined, details: note, isWarning: false }
      : partsOfNote(note, consoleWords),
  )
  const row = (subject: string, content: Content, isWarning = false): Content =>
    tag(isWarning ? 'tr.warning' : 'tr', element('th', { scope: 'row' }, subject), tag('td', content))
  return card(
    heading,
    more,
    tag(
      'table.plan',
      tag(
        'tbody',
        Object.entries(rows).map(([subject, content]) => content !== undefined && row(subject, content)),
        [
          ...Map.groupBy(parts, ({ subject, isWarning }) => subject ?? (isWarning ? 'Warning' : 'Effect')),
        ].map(([subject, all]) =>
          row(
            subject,
            all.map(({ details, continuesSubject }) =>
              tag('p', continuesSubject ? details.replace(/^./u, (first) => first.toUpperCase()) : details),
            ),
            all[0]?.isWarning,
          ),
        ),
      ),
    ),
  )
}

/** Says why a plan cannot be confirmed. */
export function refusalNotice(refusal: Note | undefined): Content {
  return refusal && notice('warning', tag('strong', describeNote(refusal, consoleWords)))
}

const parameterOf = (name: ChoiceName) => controls[name].parameter ?? ([dashed(name), 'on'] as const)

/** Whether the URL has made a choice. */
export function isChosen(query: URLSearchParams, name: ChoiceName): boolean {
  const [parameter, value] = parameterOf(name)
  return query.get(parameter) === value
}

/** The controls of the choices that a plan names, and of those among `switches` that have been made. */
export function choiceRows(
  visit: Visit,
  offered: readonly Choice[],
  switches: readonly ChoiceName[],
): PlanRows {
  const names = [
    ...offered.map(({ name }) => name),
    ...switches.filter((name) => isChosen(visit.query, name)),
  ]
  return Object.fromEntries(
    names.map((name) => {
      const [parameter, value] = parameterOf(name)
      const { subject, label, undo } = controls[name]
      return [
        subject,
        undo === undefined
          ? buttons(button(currentUrl(visit, { [parameter]: value }), label))
          : onOrOff(visit, parameter, undo, label),
      ]
    }),
  )
}

/** The two values of a switch of the plan. */
export function onOrOff(visit: Visit, name: string, off: string, on: string): Content {
  const chosen = visit.query.get(name) === 'on' ? 'on' : 'off'
  return buttons(choices(visit, name, chosen, ['off', 'on'], (one) => (one === 'on' ? on : off)))
}

/** A field that changes one parameter of the plan. */
export function parameterForm({ query }: Visit, name: string, label: string, type = 'text'): Content {
  return tag(
    'form.search',
    keptParameters(query, [name]),
    element('input', {
      type,
      name,
      value: query.get(name) ?? '',
      'aria-label': label,
      ...(type === 'datetime-local' && { step: 1 }),
    }),
    tag('button', 'Apply'),
  )
}

/** The row of a plan for its selection, with a link to the list of those messages. */
export function selectionRow(selection: Filters): Content {
  const list = link(selectionUrl('messages', selection), 'Show the selection')
  return selectionSummary(selectionFacts(selection), selection.ids, list)
}

/** The ids and filters of a selection, for one row of a plan. */
export function selectionSummary(
  filters: Readonly<Record<string, string | undefined>>,
  ids: readonly string[] = [],
  more?: Content,
): Content {
  return [
    ids.length > maxListedIds
      ? tag('details', tag('summary', counted(ids.length, 'selected message')), tag('pre', ids.join('\n')))
      : ids.map((id) => tag('div', link(urlOf('search', { q: id }), tag('code', id)))),
    tag(
      'div.buttons',
      Object.entries(filters).map(
        ([label, value]) => value !== undefined && tag('span.filter', `${label}: `, tag('strong', value)),
      ),
      more,
    ),
  ]
}
