import type { ParkedMessage } from '@litebus/core/adapter'
import { lostSignalOf, signalNotReceived } from '@litebus/core/internal'
import { append } from './append.ts'
import type { AxisState } from './axis-state.ts'
import type { Row } from './row.ts'
import type { Transactions } from './transaction.ts'
import { unreceivedSignals } from './wake-ups.ts'

/** Makes dead letters of the signals that a finished job has not received. */
export function buryLostSignals(
  { state, transactions }: { readonly state: AxisState; readonly transactions: Transactions },
  job: Row,
  now: number,
): ParkedMessage[] {
  const optional = new Set(
    job.signals?.values().flatMap(({ isOptional, position }) => (isOptional ? [position] : [])),
  )
  const letters = (job.movedTo === undefined ? unreceivedSignals(job) : [])
    .filter(({ position }) => !optional.has(position))
    .map((signal) => lostSignalOf(job.message, signal))
    .filter(({ id }) => !state.byId.has(id))
  if (letters.length === 0) return []
  const transaction = transactions.begin()
  append({ state, transactions, transaction, now, maxPendingRows: Infinity }, letters)
  transaction.commit()
  const rows = letters.flatMap(({ id }) => state.byId.get(id) ?? [])
  state.queueOf(job.message).due.remove(rows)
  for (const row of rows) state.park(row, signalNotReceived, now)
  const { category, code } = signalNotReceived
  return letters.map(({ id, contractName }) => ({ id, contractName, category, code }))
}
