import type { NewSignal, SignalOutcome, WorkflowStore } from '@litebus/core/adapter'
import { onCancelOfChildren } from '@litebus/core/internal'
import { tickMs, type AxisState } from './axis-state.ts'
import { rowOfKey } from './jobs.ts'
import type { StoreParts } from './memory-store.ts'
import { isCancelledByOperator, tenantOf, type Row } from './row.ts'
import { fenced } from './settle.ts'
import { cancelChildren } from './step-cascades.ts'
import type { MemoryTransaction, OpenTransaction } from './transaction.ts'
import { unreceivedSignals } from './wake-ups.ts'
import { createMemoryLifetime } from './workflow-lifetime.ts'

/** What steps and signals need of an inbox. */
export type WorkflowParts = Pick<StoreParts, 'state' | 'signal' | 'transactions' | 'options'>

const lockOf = (id: string): string => `signals\0${id}`

/** Builds the signals and wake-ups of an inbox. */
export function createMemoryWorkflows(parts: WorkflowParts): WorkflowStore<MemoryTransaction> {
  const { state, signal, transactions, options } = parts
  const withRow = <T>(id: string, use: (row: Row) => T): Promise<T | undefined> => {
    const row = state.byId.get(id)
    return Promise.resolve(row && use(row))
  }
  state.onWakeUp = () => {
    signal.raise()
  }
  return {
    async signal(pending, given) {
      const transaction = given === undefined ? transactions.begin() : transactions.use(given)
      try {
        return await transaction.write(async () => storeSignal(parts, await pending, transaction))
      } finally {
        if (given === undefined) transaction.commit()
      }
    },
    readSignals: async (id, { names, limit }) =>
      (await withRow(id, (row) => unreceivedSignals(row, names).slice(0, limit))) ?? [],
    hasSender: (id) => Promise.resolve(transactions.isLocked(lockOf(id))),
    closeSignals(lease, step, names) {
      const row = fenced(state, lease)
      if (row === undefined || transactions.isLocked(lockOf(lease.id))) return Promise.resolve(false)
      row.workflow ??= { terms: {} }
      row.workflow.closedSignals = new Map(row.workflow.closedSignals).set(step, names)
      return Promise.resolve(true)
    },
    lifetime: createMemoryLifetime(parts),
    hasBacklog(ageMs, exceptIds) {
      const now = options.clock.now()
      const isOfBacklog = (row: Row): boolean =>
        row.place === 'queue' &&
        row.message.createdAt.getTime() <= now - ageMs &&
        row.dueAt <= (row.steps === undefined ? now : now - ageMs) &&
        (state.laneOf(row)?.rows[0] ?? row) === row &&
        !exceptIds.includes(row.message.id)
      return Promise.resolve([...state.byId.values()].some(isOfBacklog))
    },
    watchChildren: async (id, children) =>
      (await withRow(id, (row) => watchChildren(state, row, children))) === true,
    measureChildren(children) {
      const rows = children.flatMap((id) => state.byId.get(id) ?? [])
      return Promise.resolve({
        bytes: rows.reduce((sum, { result = '' }) => sum + Buffer.byteLength(result), 0),
        endedAt: rows.reduce(
          (last, { place, leftAt = 0 }) => (place === 'queue' ? last : Math.max(last, leftAt)),
          0,
        ),
      })
    },
    cancelChildren: (id, step, { waits = false } = {}) =>
      withRow(id, (row) => {
        const chosen = [...(row.steps?.values() ?? [])].filter(({ name }) => name === (step ?? name))
        cancelChildren(state, row, chosen, options.clock.now(), { waits })
      }),
    keepFailures: (id, names) =>
      withRow(id, ({ steps }) => {
        for (const step of names.flatMap((name) => steps?.get(name) ?? []))
          steps?.set(step.name, { ...step, hasFailures: undefined })
      }),
    wake: (id) =>
      withRow(id, (row) => {
        state.wake(row, true)
      }),
  }
}

/** See `WorkflowStore.watchChildren`. */
export function watchChildren(state: AxisState, parent: Row, children: readonly string[]): boolean {
  const rows = children
    .flatMap((id) => state.byId.get(id) ?? [])
    .filter((row) => row.place === 'queue' || (parent.workflow !== undefined && isCancelledByOperator(row)))
  for (const row of rows) Object.assign(row, { parent, parentOnCancel: onCancelOfChildren(parent) })
  return rows.length === children.length
}

async function storeSignal(
  parts: WorkflowParts,
  given: NewSignal,
  transaction: OpenTransaction,
): Promise<SignalOutcome | 'full'> {
  const { state, transactions, options } = parts
  const { id, jobKeys, jobName, tenantId = '', name, value, limits } = given
  const ownRows = (): Row[] =>
    transactions.use(transaction).pending.flatMap((one) => (one.state === state ? one.row : []))
  const jobId = jobKeys ? rowOfKey(state, ownRows(), jobName, tenantId, jobKeys)?.message.id : given.jobId
  if (jobId === undefined) return 'notFound'
  await transactions.takeTurn(lockOf(jobId), transaction)
  const pending = ownRows()
  const row = state.byId.get(jobId) ?? pending.find(({ message }) => message.id === jobId)
  if (row?.message.contractName !== jobName || tenantOf(row) !== tenantId) return 'notFound'
  if (row.signals?.has(id) === true) return 'alreadySent'
  if (row.movedTo !== undefined)
    return storeSignal(parts, { ...given, jobId: row.movedTo, jobKeys: undefined }, transaction)
  const isOpen =
    row.place === 'queue' ||
    (row.place === 'dead' && given.keepIfFailed === true && !isCancelledByOperator(row))
  if (!isOpen || [...(row.workflow?.closedSignals?.values() ?? [])].flat().includes(name))
    return 'alreadyEnded'
  row.signals ??= new Map()
  const { signals } = row
  const earlier = [...signals.values()]
  const bytes = [...earlier, given].reduce((sum, one) => sum + Buffer.byteLength(one.value), 0)
  if (earlier.length >= limits.count || bytes > limits.bytes) return 'full'
  // The clock has only milliseconds.
  const sentAt = state.instant(Math.max(options.clock.now(), (earlier.at(-1)?.sentAt ?? 0) + tickMs))
  const signal = {
    position: earlier.length + 1,
    name,
    sentAt,
    value,
    isPending: true,
    ...(given.isOptional === true && { isOptional: true as const }),
  }
  signals.set(id, signal)
  transaction.ends.push((isCommitted) => {
    signal.isPending = false
    if (isCommitted) state.wake(state.byId.get(row.movedTo ?? '') ?? row)
    else signals.delete(id)
  })
  return 'sent'
}
