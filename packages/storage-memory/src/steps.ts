import {
  untilAborted,
  type Lease,
  type SettleResult,
  type StepRecord,
  type StepStore,
} from '@litebus/core/adapter'
import { resetsAttempts, isFinalStep } from '@litebus/core/internal'
import { stepsOf } from './row.ts'
import { fenced, fencedForSteps, wait } from './settle.ts'
import { cancelChildren } from './step-cascades.ts'
import type { MemoryTransaction, OpenTransaction } from './transaction.ts'
import { createMemoryWorkflows, watchChildren, type WorkflowParts } from './workflows.ts'

/** Builds the steps of an inbox. */
export function createMemorySteps(parts: WorkflowParts): StepStore<MemoryTransaction> {
  const { state, signal, transactions } = parts
  const { clock } = parts.options
  const save = (lease: Lease, step: StepRecord, transaction?: OpenTransaction): SettleResult => {
    const row = fencedForSteps(state, lease)
    const former = row?.steps?.get(step.name)
    if (row === undefined || (former !== undefined && isFinalStep(former))) return 'leaseLost'
    const end = (isCommitted: boolean): void => {
      if (!isCommitted) return
      const isNew = former === undefined
      if (step.writer === 'workflow') row.workflow ??= { terms: {} }
      if (resetsAttempts(step, { isNew, isWorkflow: row.workflow !== undefined }))
        Object.assign(row, { attempts: 1, losses: 0 })
      if (isNew) watchChildren(state, row, step.children ?? [])
      // The run may not have seen the cancellation yet.
      if (isNew && row.workflow?.cancelledAt !== undefined && step.mustFinish !== true)
        cancelChildren(state, row, [step], clock.now(), { waits: true })
      if (step.endedAt !== undefined && row.currentStep?.name === step.name) row.currentStep = undefined
      row.hasWriter = step.writer !== undefined
      row.steps = (row.steps ?? new Map<string, StepRecord>()).set(step.name, step)
    }
    if (transaction === undefined) end(true)
    else transaction.ends.push(end)
    return 'applied'
  }
  return {
    workflows: createMemoryWorkflows(parts),
    read: (id) => Promise.resolve(stepsOf(state.byId.get(id))),
    save: (lease, step, transaction) =>
      Promise.resolve().then(() => save(lease, step, transaction && transactions.use(transaction))),
    isLost: () => Promise.resolve(false),
    async saveInTransaction(lease, work, options) {
      const transaction = transactions.begin()
      try {
        const result = save(lease, await untilAborted(transaction.run(work), options.signal), transaction)
        if (result === 'applied') transaction.commit()
        return result
      } finally {
        transaction.rollback()
      }
    },
    setCurrent(lease, step) {
      const row = fenced(state, lease)
      if (row !== undefined) row.currentStep = step
      return Promise.resolve()
    },
    wake(leases) {
      for (const row of leases.flatMap(({ id }) => state.byId.get(id) ?? [])) {
        if (row.place !== 'queue' || row.lease !== undefined || row.dueAt <= clock.now()) continue
        state.queueOf(row.message).due.remove([row])
        wait(state, row, clock.now(), 0)
      }
      signal.raise()
      return Promise.resolve(leases.filter((lease) => fenced(state, lease)).map(({ id }) => id))
    },
  }
}
