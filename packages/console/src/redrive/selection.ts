/* A selection of dead letters is kept in the URL, so that any replica can plan, approve or follow its redrive. */
import type { AuditEntry } from '@litebus/operations'
import type { DeadLetterFilter, DeadLetterGroup, DeadLetterOverview, RedrivePlan } from '@litebus/redrive'
import { cancelledByOperator } from '@litebus/core/internal'
import { HttpError } from '../http/errors.ts'
import type { Query } from '../ui/components.ts'
import type { Visit } from '../visit.ts'

/** Accepts only the two stores: reading a broker's dead letters would count as their delivery. */
export function storeOf(name: string | null): 'inbox' | 'outbox' {
  if (name === 'inbox' || name === 'outbox') return name
  throw new HttpError(400, 'The console reads only the inbox and the outbox.')
}

/** The parameters of the URL that select dead letters at any time. */
export function selectionOf({ query }: Visit): Query {
  const { place, cause, key, group, tenant, list } = Object.fromEntries(query)
  const message = query.has('message') ? query.getAll('message').join(' ').trim() : undefined
  if (message === '') throw new HttpError(400, 'Select at least one message.')
  return { place, cause, message, key, group, tenant, list }
}

export function filterOf({ place, cause, message, key, group, tenant, before }: Query): DeadLetterFilter {
  return {
    places: place === undefined ? ['inbox', 'outbox'] : [storeOf(place)],
    ...(cause !== undefined && { groups: [cause] }),
    ...(message !== undefined && { messageIds: message.split(' ') }),
    ...(key !== undefined && { orderingKeys: [key] }),
    ...(group !== undefined && { handlerGroups: [group] }),
    ...(tenant !== undefined && { tenants: [tenant] }),
    ...(before !== undefined && { before: new Date(Number(before)) }),
  }
}

/** Groups dead letters by cause. Throws if a store is unreadable, which must not look like an empty one. */
export async function readCauses(
  { operations, read }: Visit,
  filter: DeadLetterFilter,
): Promise<DeadLetterOverview> {
  const causes = await read(operations.deadLetters.groups(filter))
  if (causes.unread.length > 0) throw new Error(causes.notes.join('; '))
  return causes
}

/** The dead letters that a plan moves, with their parents and child jobs. The audit counts the same. */
export function totalOf({ count, revivedRelatives = 0 }: RedrivePlan): number {
  return count + revivedRelatives
}

export function countLetters(groups: readonly DeadLetterGroup[]): number {
  return groups.reduce((sum, { count }) => sum + count, 0)
}

/** Looks for a redrive on the first page of the audit. */
export async function findAudited({ operations, read }: Visit, id: string): Promise<AuditEntry | undefined> {
  return (await read(operations.audit())).items.find(({ redriveId }) => redriveId === id)
}

/** The causes other than an operator's cancellation, which the overview does not count either. */
export function withoutCancelled(groups: readonly DeadLetterGroup[]): readonly DeadLetterGroup[] {
  return groups.filter(({ failure }) => failure.code !== cancelledByOperator.code)
}
