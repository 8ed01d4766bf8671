import type { Clock } from '@litebus/core'
import type { RerunCandidate, RerunStore } from '@litebus/core/adapter'
import { rerunCopy, timerLimits } from '@litebus/core/internal'
import type { ActionLog } from './action-log.ts'
import { append } from './append.ts'
import type { AxisState } from './axis-state.ts'
import { selectWork } from './browse.ts'
import type { Row } from './row.ts'
import { copyCorrections } from './step-cascades.ts'
import type { MemoryTimers } from './timers.ts'
import type { Transactions } from './transaction.ts'
import type { MemoryWorkSignal } from './work-signal.ts'

interface Parts extends Pick<ActionLog, 'audit'> {
  readonly state: AxisState
  readonly signal: MemoryWorkSignal
  readonly transactions: Transactions
  readonly timers: MemoryTimers
  readonly clock: Clock
}

const laneOf = ({ message: { id, group, tenantId, orderingKey } }: Row): string =>
  orderingKey === undefined ? id : JSON.stringify([group, tenantId, orderingKey])

/** Creates the reruns of an inbox. */
export function createMemoryReruns({ state, signal, transactions, timers, clock, audit }: Parts): RerunStore {
  const rowsOf = (ids: readonly string[]): Row[] =>
    selectWork(state, { ids, state: 'succeeded' }, clock.now())
  const kindOf = ({ message: { rerunId, timerId }, ...row }: Row): RerunCandidate['kind'] => {
    if (row.payload === 'deleted') return 'expired'
    if (rerunId !== undefined) return 'copy'
    if (row.wasRerun === true) return 'rerun'
    const mayBeCancelled =
      timerId !== undefined &&
      (clock.now() - row.createdAt > timerLimits.firedMs || timers.isCancelled(timerId))
    return mayBeCancelled || row.isCancelled === true || row.movedTo !== undefined ? 'unhandled' : 'handled'
  }
  return {
    examine(ids) {
      const originals = [...state.byId.values()].filter(({ message }) => message.rerunId === undefined)
      const lasts = new Map(originals.map((row) => [laneOf(row), row.message.id]))
      return Promise.resolve(
        rowsOf(ids).map((row) => {
          const [id, last] = [row.message.id, lasts.get(laneOf(row))]
          return { id, kind: kindOf(row), lastOfKey: last === id ? undefined : last }
        }),
      )
    },
    countExpired: (filter) =>
      Promise.resolve(
        selectWork(state, filter, clock.now()).filter(({ payload }) => payload === 'deleted').length,
      ),
    queue(ids, rerun, note) {
      const rows = rowsOf(ids).filter(
        (row) => kindOf(row) === 'handled' || (rerun.again && kindOf(row) === 'rerun'),
      )
      const copies = rows.map((row) => {
        const copy = rerunCopy({ ...row.message, rerunPosition: row.sequence }, rerun)
        Object.assign(row, { wasRerun: true, movedTo: copy.id, result: undefined })
        return copy
      })
      const transaction = transactions.begin()
      append({ state, transactions, transaction, now: clock.now(), maxPendingRows: Infinity }, copies)
      transaction.commit()
      for (const row of rows) copyCorrections(state, row)
      signal.raise()
      const messageIds = rows.map(({ message }) => message.id)
      if (rows.length > 0)
        audit({ ...note, action: 'runNow', rerunId: rerun.rerunId, axis: 'inbox', messageIds })
      return Promise.resolve(rows.length)
    },
  }
}
