import type { Page } from '@litebus/operations'
import { messageOf } from '../http/errors.ts'
import { maxReasonLength } from '../http/form.ts'
import type { Visit } from '../visit.ts'
import { element, tag, type Content } from './elements.ts'
import { formatCount, formatDuration, formatTime } from './format.ts'

/** The color of a status. */
export type Tone = 'good' | 'warning' | 'bad' | 'info'

/** Query parameters; undefined ones are left out. */
export type Query = Readonly<Record<string, string | undefined>>

/** The URL of a page. It is only a query string, so it is valid under any path and behind any proxy. */
export function urlOf(page: string, query: Query = {}): string {
  return currentUrl({ query: new URLSearchParams() }, { ...query, page })
}

/** A link to the page of a message. */
export function linkToMessage({ axis, id }: { axis: string; id: string }, ...content: Content[]): Content {
  return link(urlOf('message', { axis, id }), content)
}

export function link(href: string, ...content: Content[]): Content {
  return element('a', { href }, content)
}

export function button(href: string, label: string, isDestructive = false): Content {
  return element(isDestructive ? 'a.button.danger' : 'a.button', { href }, label)
}

/** A button among alternatives. It is highlighted if it is the chosen one. */
export function choiceButton(href: string, isChosen: boolean, ...label: Content[]): Content {
  return element('a.button', { href, 'aria-current': isChosen ? 'true' : undefined }, label)
}

/** A row of buttons, links or badges; undefined if there are none. */
export function buttons(...content: Content[]): Content {
  return content.some(Boolean) ? tag('div.buttons', content) : undefined
}

/** The URL of the current page, with some parameters changed. */
export function currentUrl({ query }: Pick<Visit, 'query'>, changes: Query): string {
  const params = new URLSearchParams(query)
  for (const [name, value] of Object.entries({ page: query.get('page') ?? 'overview', ...changes } as Query))
    if (value === undefined) params.delete(name)
    else params.set(name, value)
  return `?${params.toString()}`
}

/** Links to the current page for each value of a parameter. */
export function choices<Value extends string | number>(
  visit: Visit,
  name: string,
  chosen: Value | undefined,
  values: readonly Value[],
  labelOf: (value: Value) => string = String,
): Content {
  return values.map((value) =>
    choiceButton(
      currentUrl(visit, { [name]: String(value), after: undefined }),
      value === chosen,
      labelOf(value),
    ),
  )
}

/** A link to the form of an action, for users who may act. */
export function actionLink({ access }: Visit, href: string, label: string): Content {
  return access.permissions.includes('act') && button(href, label)
}

export function badge(tone: Tone, label: string): Content {
  return tag(`span.badge.${tone}`, label)
}

export function notice(tone: Tone, ...content: Content[]): Content {
  return tag(`div.notice.${tone}`, content)
}

/** A notice with a bold first line. Each further text is a paragraph. */
export function headedNotice(tone: Tone, heading: string, ...content: Content[]): Content {
  const paragraphs = content.map((one) => (typeof one === 'string' ? tag('p', one) : one))
  return notice(tone, tag('strong', heading), paragraphs)
}

export function unavailable(what: string, error: unknown): Content {
  return headedNotice('bad', `${what} could not be read.`, messageOf(error))
}

/** Renders a part of a page that may be unavailable without hiding the rest. */
export function partOf(what: string, rendering: Promise<Content>): Promise<Content> {
  return rendering.catch((error: unknown) => unavailable(what, error))
}

export function card(heading: string, ...content: Content[]): Content {
  return tag('section.card', tag('h2', heading), content)
}

export function empty(text: string): Content {
  return tag('p.empty', text)
}

/** A second line in small print. */
export function detail(...content: Content[]): Content {
  return tag('small', content)
}

/** A time relative to now, with the exact time as its tooltip. */
export function relativeTime(at: Date | undefined, { now }: Visit): Content {
  if (at === undefined || Number.isNaN(at.getTime())) return undefined
  const distance = formatDuration(Math.abs(now - at.getTime()))
  const text = at.getTime() > now + 500 ? `in ${distance}` : `${distance} ago`
  return element('time', { datetime: at.toISOString(), title: formatTime(at) }, text)
}

/** A large figure. With `alarmUrl`, a count above 0 is red and links there. */
export function stat(label: string, value: number | string, alarmUrl?: string): Content {
  const content = figure(label, value)
  return alarmUrl === undefined || value === 0
    ? tag('div.stat', content)
    : element('a.stat.bad', { href: alarmUrl }, content)
}

/** A large figure that leads to its details. */
export function linkedStat(label: Content, value: number | string, href: string): Content {
  return element('a.stat', { href }, figure(label, value))
}

function figure(label: Content, value: number | string): Content {
  return [tag('span', label), tag('strong', typeof value === 'number' ? formatCount(value) : value)]
}

/** Names and values; undefined values are left out. */
export function facts(values: Readonly<Record<string, Content>>): Content {
  return tag(
    'dl',
    Object.entries(values).map(([name, value]) => value !== undefined && [tag('dt', name), tag('dd', value)]),
  )
}

type Columns<Row> = Readonly<Record<string, (row: Row) => Content | number>>

interface TableOptions {
  /** Keeps each row on one line. The column with this title gets the remaining width. */
  readonly oneLine?: string
  /** Headings that differ from the titles of their columns. */
  readonly headings?: Readonly<Record<string, Content>>
}

/** A table with columns by title. A column without any value is left out. */
export function table<Row>(
  rows: readonly Row[],
  whenEmpty: string,
  columns: Columns<Row>,
  { oneLine, headings = {} }: TableOptions = {},
): Content {
  if (rows.length === 0) return empty(whenEmpty)
  const shown = Object.entries(columns)
    .map(([title, cellOf]) => ({ title, cells: rows.map(cellOf) }))
    .filter(({ cells }) => cells.some((cell) => cell !== undefined && cell !== false))
  const head = shown.map(({ title, cells }) =>
    element(typeof cells[0] === 'number' ? 'th.number' : 'th', { scope: 'col' }, headings[title] ?? title),
  )
  const body = rows.map((_, index) =>
    tag(
      'tr',
      shown.map(({ title, cells }) => tableCell(title, cells[index], title === oneLine)),
    ),
  )
  const whole = tag('table', tag('thead', tag('tr', head)), tag('tbody', body))
  return oneLine === undefined ? whole : tag('div.rows', whole)
}

function tableCell(title: string, value: Content | number, isWide: boolean): Content {
  const isNumber = typeof value === 'number'
  return element(
    isNumber ? 'td.number' : isWide ? 'td.wide' : 'td',
    { 'data-label': title },
    tag('div', isNumber ? formatCount(value) : value),
  )
}

/** The text for an empty page. A filter examines only a part of a long list at a time. */
export function noMatch(next: string | undefined, text: string): string {
  return next === undefined ? text : 'No match so far. The next page continues the search.'
}

/** One page of a list as a table, with the links to other pages. */
export function pagedTable<Row>(
  visit: Visit,
  { items, next, cursor, ...options }: Page<Row> & TableOptions & { readonly cursor?: string },
  whenEmpty: string,
  columns: Columns<Row>,
): Content {
  return [table(items, noMatch(next, whenEmpty), columns, options), pager(visit, next, cursor)]
}

/** Links to the first and the next page of the current list. */
export function pager(visit: Visit, next: string | undefined, cursor = 'after'): Content {
  const to = (after: string | undefined, label: string): Content =>
    button(currentUrl(visit, { [cursor]: after }), label)
  return tag(
    'div.tools',
    visit.query.has(cursor) && to(undefined, 'First page'),
    next !== undefined && to(next, 'Next page'),
  )
}

/** A form that makes a change. The client script shows a refusal in its alert. */
export function actionForm(
  action: string,
  submit: string | { readonly label: string; readonly isDestructive?: boolean | undefined },
  ...fields: Content[]
): Content {
  const { label, isDestructive = false } = typeof submit === 'string' ? { label: submit } : submit
  return element(
    'form.action',
    { method: 'post', action },
    fields,
    element('div.notice.bad', { role: 'alert' }),
    tag(isDestructive ? 'button.primary.danger' : 'button.primary', label),
  )
}

/** The fields with which a form keeps the parameters of its page, except some. Each form gets its service by itself. */
export function keptParameters(query: URLSearchParams, except: readonly string[] = []): Content {
  return [...query]
    .filter(([name]) => name !== 'service' && !except.includes(name))
    .map(([name, value]) => hiddenField(name, value))
}

export function hiddenField(name: string, value: string): Content {
  return element('input', { type: 'hidden', name, value })
}

/** A labelled field, which the browser does not complete. */
export function inputField(
  label: string,
  attributes: Parameters<typeof element>[1],
  hint?: Content,
): Content {
  return tag('label', label, element('input', { ...attributes, autocomplete: 'off' }), hint && detail(hint))
}

export function payloadField(rows: number, hint: string, value?: string): Content {
  return tag(
    'label',
    'Payload',
    element(
      'textarea',
      { name: 'body', rows, required: true, spellcheck: 'false', autocomplete: 'off' },
      value,
    ),
    detail(hint),
  )
}

export function reasonField({ access }: Visit): Content {
  const hint = ['Recorded in the audit with your name, ', tag('bdi', access.actor), '.']
  return inputField('Reason', { name: 'reason', required: true, maxlength: maxReasonLength }, hint)
}

export function countField(count: number, hint?: string): Content {
  const attributes = { name: 'count', required: true, inputmode: 'numeric' }
  return inputField(`Type ${String(count)} to confirm`, attributes, hint)
}
