/* A plan is one sentence and a table, beside the form that confirms it. */
import { card, urlOf, link, withReadableTimes } from './components.ts'
import { element, tag, type Content } from './elements.ts'
import { counted } from './format.ts'

/** The rows of a plan by their subjects; undefined ones are left out. */
export type PlanRows = Readonly<Record<string, Content>>

/** More ids than this are only counted. */
const maxListedIds = 3

/** What an operator does in the console in place of passing an option, by the flag of that option. */
const controls: Readonly<Record<string, string>> = {
  again: 'choose “Run” for those that were rerun before',
  'skip-overtaken': 'choose “Leave out” for those with a newer message',
  'no-cleanup': 'choose “Cancel without cleanup”',
  'keep-if-failed': 'choose “Keep it for a redrive”',
}

/** Matches a quoted name, which must stay as it is, or else a flag in parentheses with the name of its option. */
const quotedOrFlag = /"[^"]*"|(pass [\w: ]+| with sends)? \((?:rerun )?--([a-z-]+)[^()]*\)/gu

/** The operations API names each option with its CLI flag. The console has controls instead. */
export function withoutFlags(text: string): string {
  return text.replaceAll(quotedOrFlag, (match, option: string | undefined, flag: string | undefined) => {
    if (flag === undefined) return match
    return option?.startsWith('pass ') ? (controls[flag] ?? option) : ''
  })
}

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
      const text = withReadableTimes(withoutFlags(note))
      const [, subject = 'Effect', details = text] = /^([^.:"]{1,100}): (.+)$/su.exec(text) ?? []
      return { subject, details }
    }),
    ({ subject }) => subject,
  )
  const row = (subject: string, content: Content): Content =>
    tag(
      subject === 'Warning' ? 'tr.warning' : 'tr',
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
