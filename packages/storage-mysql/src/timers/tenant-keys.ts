/* Finds the timers of a business key without knowing their tenants, which the names of the rows hide. */
import { uniqueSendPrefix } from '@litebus/core/internal'
import { readRows } from '../database/job-rows.ts'
import { binary, isAmong, literal } from '../sql/literals.ts'
import type { Tables } from '../sql/names.ts'
import { parsed, type Read } from '../sql/rows.ts'
import { timerNameOf, type Timer } from './timer-document.ts'
import { documentsOf, keyStartOf } from './timer-table.ts'

/** See `TimerStore.hasKey`. */
export async function hasKey(
  read: Read,
  t: Tables,
  {
    contractName,
    key,
    withTenant,
  }: { readonly contractName: string; readonly key: string; readonly withTenant: boolean },
): Promise<boolean> {
  const keys = [key, uniqueSendPrefix + key]
  const withoutTenant = keys.map((one) => timerNameOf({ key: one, contractName }))
  const mayMatch = `${isAmong('key_start', keys, keyStartOf)} AND ${withTenant ? 'NOT ' : ''}(${isAmong('name', withoutTenant, binary)})`
  const isOfContract = `contract = ${literal(contractName)}`
  // A timer that has fired has no contract. Only its rows in the inbox tell that.
  const documents = documentsOf(
    await read(`SELECT name, doc FROM (SELECT name FROM ${t.timer} FORCE INDEX (key_start) WHERE ${mayMatch} LIMIT 1000) k
      STRAIGHT_JOIN ${t.timer} USING (name) WHERE ${isOfContract} OR contract IS NULL
      ORDER BY contract IS NULL, due_at DESC LIMIT 100`),
  )
  const found = [...documents.values()].filter(({ timer }) => keys.includes(timer?.key ?? ''))
  if (found.some(({ timer }) => timer?.message !== undefined)) return true
  const rowIds = found.flatMap(({ firings }) =>
    firings.flatMap(({ isCancelled, rowIds: ids }) => (isCancelled === true ? [] : ids)),
  )
  if ((await readRows(read, t, rowIds)).some((row) => row.contractName === contractName)) return true
  // Triggers have no index by key, but they stay only until they are merged.
  const triggers = await read(`SELECT doc FROM (SELECT n FROM ${t.trigger} ORDER BY n DESC LIMIT 1000) k
    STRAIGHT_JOIN ${t.trigger} USING (n) WHERE ${mayMatch} AND ${isOfContract} LIMIT 100`)
  return triggers.some(({ doc }) => keys.includes((parsed(doc) as Timer).key))
}
