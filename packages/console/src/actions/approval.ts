/* The URL of a confirmation has what its preview has counted, so that any replica can perform it. */
import type { ActionApproval } from '@litebus/operations'
import { nameOfEntry } from '@litebus/operations/internal'
import { HttpError } from '../http/errors.ts'
import { reasonOf } from '../http/form.ts'
import { pageSize, type Visit } from '../visit.ts'
import { permissionsFor, type ActionName } from './catalog.ts'
import { readSelection } from './selection.ts'

type Name = ActionName | 'signal'

/** Whether the user has to type the count of a preview. */
export function needsCount(name: Name, count: number): boolean {
  return count > 1 || (name !== 'signal' && permissionsFor(name).includes('purge'))
}

/** The URL to which the form of a preview posts. `total` is the number to type, if child jobs change too. */
export async function confirmationUrl(
  visit: Visit,
  query: URLSearchParams,
  { count, countedAt, total }: { readonly count: number; readonly countedAt: Date; readonly total?: number },
): Promise<string> {
  const audit = await visit.read(visit.operations.auditLog({ limit: 1 }))
  const target = new URLSearchParams(query)
  target.set('limit', String(count))
  target.set('total', String(total ?? count))
  target.set('counted', String(countedAt.getTime()))
  target.set('audited', String(audit.items[0]?.at.getTime() ?? 0))
  return `?${target.toString()}`
}

/** @throws HttpError if the form has no preview, lacks its reason or count, or was submitted before. */
export async function approvalOf(name: Name, visit: Visit, form: URLSearchParams): Promise<ActionApproval> {
  const { query, access, read } = visit
  const { actor } = access
  const { operations } = visit
  const { limit = '', total = limit, audited = '', counted } = Object.fromEntries(query)
  if (![limit, total, audited].every((text) => /^\d{1,15}$/u.test(text)))
    throw new HttpError(400, 'Preview the action first.')
  const reason = reasonOf(form)
  if (needsCount(name, Number(total)) && form.get('count')?.trim() !== total)
    throw new HttpError(400, `Type ${total}, the count of the preview, to confirm. Nothing was changed.`)
  // A repeated submit would go on to messages that the preview has not counted, or reach the same ones again.
  const isRepeatable = readSelection(query).ids === undefined || name === 'rerun' || name === 'signal'
  const { items } = isRepeatable ? await read(operations.auditLog({ limit: pageSize })) : { items: [] }
  if (
    items.some(
      (one) =>
        one.at.getTime() > Number(audited) &&
        nameOfEntry(one) === name &&
        one.actor === actor &&
        one.reason === reason,
    )
  )
    throw new HttpError(
      409,
      'You have confirmed this action since this preview. Check the audit, or reload the page for a new preview.',
    )
  return {
    actor,
    reason,
    limit: Number(limit),
    storedBy: counted === undefined ? undefined : new Date(Number(counted)),
  }
}
