import type { Clock } from '@litebus/core'
import type { RerunCandidate, RerunCopies, RerunStore } from '@litebus/core/adapter'
import { rerunCopy, timerLimits } from '@litebus/core/internal'
import type { ActionLog } from './action-log.ts'
import { append } from './append.ts'
import type { AxisState } from './axis-state.ts'
import { selectWork, tally } from './browse.ts'
import type { Row } from './row.ts'
import { copyCorrections } from './step-cascades.ts'
import type { MemoryTimers } from './timers.ts'
import type { Transactions } from './transaction.ts'
import type { MemoryWorkSignal } from './work-signal.ts'

interface Parts extends Pick<ActionLog, 'audit'> {
  readonly state: AxisState
  readonly outbox: AxisState
  readonly signal: MemoryWorkSignal
  readonly transactions: Transactions
  readonly timers: MemoryTimers
  readonly clock: Clock
}

const laneOf = ({ message: { id, group, tenantId, orderingKey } }: Row): string =>
  orderingKey === undefined ? id : JSON.stringify([group, tenantId, orderingKey])

/** Creates the reruns of an inbox. */
export function createMemoryReruns({
  state,
  outbox,
  signal,
  transactions,
  timers,
  clock,
  audit,
}: Parts): RerunStore {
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
          return {
            id,
            kind: kindOf(row),
            lastOfKey: last === id ? undefined : last,
            messageId: row.message.originalId,
            copyId: row.movedTo,
            hasSteps: row.steps !== undefined,
          }
        }),
      )
    },
    countExpired: (filter) =>
      Promise.resolve(
        selectWork(state, filter, clock.now()).filter(({ payload }) => payload === 'deleted').length,
      ),
    countOvertakenCopies(ids) {
      const lasts = new Map([...state.byId.values()].map((row) => [laneOf(row), row]))
      const copies = selectWork(state, { ids, state: 'parked' }, clock.now()).filter(
        ({ message }) => message.rerunId,
      )
      return Promise.resolve(
        copies.filter((row) => row.isSetAside === true && lasts.get(laneOf(row)) !== row).length,
      )
    },
    countSent(messageIds) {
      const causes = new Set<string | undefined>(messageIds)
      const stored = [...state.byId.values(), ...outbox.byId.values()].map(({ message }) => message)
      const sent = [...stored, ...timers.messages()].filter(({ causationId }) => causes.has(causationId))
      const contracts = new Map(sent.map(({ id, sourceId = id, contractName }) => [sourceId, contractName]))
      return Promise.resolve(tally([...contracts.values()]))
    },
    queue(ids, rerun, note) {
      const rows = rowsOf(ids).filter(
        (row) => kindOf(row) === 'handled' || (rerun.again && kindOf(row) === 'rerun'),
      )
      const successes = new Map(rows.map((row) => [row, lastSuccessOf(state.byId.get(row.movedTo ?? ''))]))
      const outputs = new Map(rows.map((row) => [row, (state.byId.get(row.movedTo ?? '') ?? row).output]))
      const copies = rows.map((row) => {
        const copy = rerunCopy({ ...row.message, rerunPosition: row.sequence }, rerun)
        Object.assign(row, { wasRerun: true, movedTo: copy.id, result: rerun.sends && row.result })
        return copy
      })
      const transaction = transactions.begin()
      append({ state, transactions, transaction, now: clock.now(), maxPendingRows: Infinity }, copies)
      transaction.commit()
      for (const row of rows) {
        copyCorrections(state, row)
        const copy = state.byId.get(row.movedTo ?? '')
        if (copy) copy.output = outputs.get(row)?.slice()
        if (copy && rerun.sends)
          copy.rerunTerms = {
            originalId: successes.get(row) ?? row.message.id,
            sends: [...rerun.sends],
            withheld: {},
          }
      }
      signal.raise()
      const messageIds = rows.map(({ message }) => message.id)
      if (rows.length > 0)
        audit({ ...note, action: 'runNow', rerunId: rerun.rerunId, axis: 'inbox', messageIds })
      return Promise.resolve(rows.length)
    },
  }
}

function lastSuccessOf(copy: Row | undefined): string | undefined {
  return copy?.place === 'done' && copy.isCancelled !== true ? copy.message.id : copy?.rerunTerms?.originalId
}

/** Creates the terms of the copies in an inbox. */
export function createMemoryRerunCopies({ byId }: AxisState): RerunCopies {
  return {
    read(ids) {
      const rows = ids.flatMap((id) => byId.get(id) ?? [])
      return Promise.resolve(
        new Map(rows.flatMap(({ message, rerunTerms }) => (rerunTerms ? [[message.id, rerunTerms]] : []))),
      )
    },
    setWithheld(id, withheld) {
      const row = byId.get(id)
      if (row?.rerunTerms)
        row.rerunTerms = { ...row.rerunTerms, withheld: { ...row.rerunTerms.withheld, ...withheld } }
      return Promise.resolve()
    },
  }
}
