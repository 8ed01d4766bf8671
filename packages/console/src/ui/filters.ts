import { waitReasons, type MessageSelection, type Why } from '@litebus/operations'
import type { Visit } from '../visit.ts'
import { element, tag, type Content } from './elements.ts'
import { formatTime } from './format.ts'
import { stateLabel, stateNames } from './messages.ts'

/** The fields of filters, by their parameters. */
const labels = {
  axis: 'Store',
  state: 'State',
  message: 'Message id',
  key: 'Ordering key',
  group: 'Group',
  contract: 'Contract',
  tenant: 'Tenant',
  why: 'Why it waits',
  step: 'Current step',
  error: 'Error code or text',
  'encryption-key': 'Encryption key',
  from: 'From (UTC)',
  before: 'Before (UTC)',
  'handled-from': 'Succeeded from (UTC)',
  'handled-before': 'Succeeded before (UTC)',
  payload: 'Payload (field=value)',
  actor: 'Actor',
  action: 'Action',
} as const

type Field = keyof typeof labels
type Choices = readonly (readonly [value: string, label: string])[]

const inWords = (why: Why): string => why.replace(/[A-Z]/u, (letter) => ` ${letter.toLowerCase()}`)

const choices: Partial<Record<Field, Choices>> = {
  axis: [
    ['inbox', 'inbox'],
    ['outbox', 'outbox'],
  ],
  state: [undefined, ...stateNames].map((state) => [state ?? '', stateLabel(state)]),
  why: [['', 'any reason'], ...waitReasons.map((why) => [why, inWords(why)] as const)],
}

/** Whether the URL has a value for one of the fields. */
export function isFiltered({ query }: Visit, fields: readonly Field[]): boolean {
  return fields.some((name) => query.get(name))
}

/** A form that filters the current page. It keeps the other parameters, except those of one result. */
export function filterForm({ query }: Visit, fields: readonly Field[], more: typeof choices = {}): Content {
  const replaced = new Set([
    ...fields,
    'id',
    'no-tenant',
    'service',
    'after',
    'held-after',
    'by',
    'done',
    'changed',
  ])
  return element(
    'form.filters',
    {},
    [...query].map(
      ([name, value]) => !replaced.has(name) && element('input', { type: 'hidden', name, value }),
    ),
    fields.map((name) => fieldOf(query, name, more[name] ?? choices[name])),
    tag('button', 'Filter'),
  )
}

/** The same, folded until it is used. An open `details` would stop the refresh. */
export function foldedFilters(...[visit, fields, more]: Parameters<typeof filterForm>): Content {
  const form = filterForm(visit, fields, more)
  return isFiltered(visit, fields) ? form : tag('details', tag('summary', 'Filters'), form)
}

function fieldOf(query: URLSearchParams, name: Field, options: Choices | undefined): Content {
  const value =
    name === 'message' && query.has('id') ? query.getAll('id').join(' ') : (query.get(name) ?? undefined)
  if (name === 'tenant' && !value && query.has('no-tenant'))
    return tag(
      'label',
      'Without a tenant',
      element('input', { type: 'checkbox', name: 'no-tenant', checked: true }),
    )
  const time = /from$|before$/u.test(name) && { type: 'datetime-local', step: 1 }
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
export function selectionFacts(selection: MessageSelection): Record<string, string | undefined> {
  const { axis, ids, state, group, contract, tenant, orderingKey, why, error, encryptionKey, from, before } =
    selection
  const { handledFrom, handledBefore, payload } = selection
  return {
    [labels.axis]: axis,
    [labels.state]:
      state === undefined && (ids ?? why ?? handledFrom ?? handledBefore) !== undefined
        ? undefined
        : stateLabel(state),
    [labels.group]: group,
    [labels.contract]: contract,
    ...(tenant === '' ? { 'Without a tenant': 'yes' } : { [labels.tenant]: tenant }),
    [labels.key]: orderingKey,
    [labels.why]: why && inWords(why),
    [labels.step]: selection.step,
    [labels.error]: error,
    [labels['encryption-key']]: encryptionKey,
    From: from && formatTime(from),
    Before: before && formatTime(before),
    'Succeeded from': handledFrom && formatTime(handledFrom),
    'Succeeded before': handledBefore && formatTime(handledBefore),
    Payload: payload && `${payload.field}=${payload.equals}`,
  }
}

/** The text for an empty page. A filter examines only a part of a long list at a time. */
export function noMatch(next: string | undefined, text: string): string {
  return next === undefined ? text : 'No match so far. The next page continues the search.'
}
