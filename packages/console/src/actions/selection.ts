/* A selection of messages is kept in the URL, in the same form for a list and for an action on it. */
import type { MessageSelection } from '@litebus/operations'
import { HttpError } from '../http/errors.ts'
import { storeOf } from '../redrive/selection.ts'
import { urlOf, type Query } from '../ui/components.ts'

/** A form submits its empty fields too, so the messages without a tenant have a parameter of their own. */
export function readSelection(query: URLSearchParams): MessageSelection {
  const field = (name: string): string | undefined => query.get(name) || undefined
  return {
    axis: storeOf(field('axis') ?? 'inbox'),
    // The operations API validates it.
    state: field('state') as MessageSelection['state'],
    group: field('group'),
    contract: field('contract'),
    tenant: field('tenant') ?? (query.has('no-tenant') ? '' : undefined),
    orderingKey: field('key'),
    ids: query.has('id') ? query.getAll('id') : field('message')?.trim().split(/\s+/u),
    error: field('error'),
    why: field('why') as MessageSelection['why'],
    encryptionKey: field('encryption-key'),
    from: readTime(field('from')),
    before: readTime(field('before')),
  }
}

/** A time in UTC, as a `datetime-local` field has it. */
function writeTime(time: Date | undefined): string | undefined {
  return time?.toISOString().replace(/(?:\.000)?Z$/u, '')
}

function readTime(text: string | undefined): Date | undefined {
  if (text === undefined) return undefined
  const time = new Date(`${text}Z`)
  if (text.length >= 16 && !Number.isNaN(time.getTime()) && time.toISOString().startsWith(text)) return time
  throw new HttpError(400, 'Expected a time in UTC such as 2026-01-31T08:00, found other text.')
}

/** The URL of a page for a selection. */
export function selectionUrl(
  page: string,
  { ids = [], tenant, orderingKey, encryptionKey, from, before, ...fields }: MessageSelection,
  more: Query = {},
): string {
  const query = {
    ...fields,
    key: orderingKey,
    'encryption-key': encryptionKey,
    from: writeTime(from),
    before: writeTime(before),
    ...(tenant === '' ? { 'no-tenant': 'on' } : { tenant }),
    ...more,
  }
  return [urlOf(page, query), ...ids.map((id) => `id=${encodeURIComponent(id)}`)].join('&')
}
