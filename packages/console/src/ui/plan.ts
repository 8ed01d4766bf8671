/* A plan is one sentence and a table, beside the form that confirms it. */
import type { Visit } from '../visit.ts'
import { buttons, card, choices, urlOf, link } from './components.ts'
import { element, tag, type Content } from './elements.ts'
import { counted } from './format.ts'
import { reworded } from './wording.ts'

/** The rows of a plan by their subjects; undefined ones are left out. */
export type PlanRows = Readonly<Record<string, Content>>

/** More ids than this are only counted. */
const maxListedIds = 3

/** The cards of a plan, beside its form if it has one. */
export function planLayout(cards: Content, form: Content): Content {
  return form ? tag('div.plan-page', tag('div', cards), card('Confirm', form)) : cards
}

/** A note of the form `Subject: details` has a row of its own. The others share one. */
export function planCard(
  sentence: string,
  rows: PlanRows,
  notes: readonly string[],
  ...more: Content[]
): Content {
  const ofNotes = Map.groupBy(
    notes.map((note) => {
      const text = reworded(note)
      const [, subject = 'Effect', details = text] = /^([^.:"]{1,100}): (.+)$/su.exec(text) ?? []
      // At the start of a cell, a count would read as the number of a list item.
      const [, count, advice = details] = /^(\d+)\. (.+)$/su.exec(details) ?? []
      return { subject: count === undefined ? subject : `${subject}: ${count}`, details: advice }
    }),
    ({ subject }) => subject,
  )
  const row = (subject: string, content: Content): Content =>
    tag(
      subject === 'Warning' || subject === 'It would be refused' ? 'tr.warning' : 'tr',
      element('th', { scope: 'row' }, subject),
      tag('td', content),
    )
  return card(
    sentence,
    tag(
      'table.plan',
      tag(
        'tbody',
        Object.entries(rows).map(([subject, content]) => content !== undefined && row(subject, content)),
        [...ofNotes].map(([subject, all]) =>
          row(
            subject,
            all.map(({ details }) => tag('p', details)),
          ),
        ),
      ),
    ),
    more,
  )
}

/** The two values of a switch of the plan. */
export function onOrOff(visit: Visit, name: string, off: string, on: string): Content {
  const chosen = visit.query.get(name) === 'on' ? 'on' : 'off'
  return buttons(choices(visit, name, chosen, ['off', 'on'], (one) => (one === 'on' ? on : off)))
}

/** A switch that is offered only if a note of the plan names its option, or if it is on. */
export function choiceOnRequest(
  visit: Visit,
  name: string,
  notes: readonly string[],
  off: string,
  on: string,
): Content {
  const matters = visit.query.get(name) === 'on' || notes.some((note) => note.includes(`(--${name})`))
  return matters ? onOrOff(visit, name, off, on) : undefined
}

/** A field that changes one parameter of the plan. */
export function parameterForm({ query }: Visit, name: string, label: string, type = 'text'): Content {
  return tag(
    'form.search',
    [...query].map(
      ([key, value]) =>
        key !== 'service' && key !== name && element('input', { type: 'hidden', name: key, value }),
    ),
    element('input', { type, name, value: query.get(name) ?? '', 'aria-label': label }),
    tag('button', 'Apply'),
  )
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
