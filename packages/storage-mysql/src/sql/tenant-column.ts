/*
 * The column `tenant` of a queue row has its tenant and, after a NUL, its `limitKey` if it has one. We call that value a turn. The
 * index by which tenants take turns thus also tells keys apart, and the rows of one tenant still lie together in it.
 */
import type { NewMessage } from '@litebus/core/adapter'
import { literal } from './literals.ts'

/** The tenant of a queue row, in SQL. */
export const tenantOfRow: string = `SUBSTRING_INDEX(tenant, ${literal('\0')}, 1)`

export function turnOf({ tenantId = '', limitKey }: Pick<NewMessage, 'tenantId' | 'limitKey'>): string {
  return limitKey === undefined ? tenantId : `${tenantId}\0${limitKey}`
}

export function tenantIn(turn: string): string {
  return turn.split('\0', 1)[0] ?? ''
}

/** What limits count a turn under: its key, or else its tenant. */
export function limitKeyIn(turn: string): string {
  return turn.slice(turn.indexOf('\0') + 1)
}

/** The range of the index with the rows of a tenant that have a key. */
export function hasKeyOf(tenant: string): string {
  return `tenant > ${literal(`${tenant}\0`)} AND tenant < ${literal(`${tenant}\u0001`)}`
}

/** Adds up counts of turns by their keys. */
export function byLimitKey(counts: readonly (readonly [turn: string, count: number])[]): Map<string, number> {
  const sums = new Map<string, number>()
  for (const [turn, count] of counts) sums.set(limitKeyIn(turn), (sums.get(limitKeyIn(turn)) ?? 0) + count)
  return sums
}
