import type { Lease, OpenedJob, SettleResult, WorkflowLifetime } from '@litebus/core/adapter'
import { openedJobOf, withOpening } from '@litebus/core/internal'
import type { StoreParts } from './memory-store.ts'
import { stepsOf, type Row } from './row.ts'
import { fenced, fencedForSteps } from './settle.ts'
import { endAsCancelled } from './step-cascades.ts'

/** Builds the records of the workflows of an inbox. */
export function createMemoryLifetime({
  state,
  signal,
  options: { clock },
}: Pick<StoreParts, 'state' | 'signal' | 'options'>): WorkflowLifetime {
  const change = (lease: Lease, apply: (row: Row) => void): Promise<SettleResult> => {
    const row = fenced(state, lease)
    if (row === undefined) return Promise.resolve('leaseLost')
    apply(row)
    signal.raise()
    return Promise.resolve('applied')
  }
  return {
    open(lease, opening) {
      const row = fencedForSteps(state, lease)
      if (row === undefined) return Promise.resolve('leaseLost')
      if (opening !== undefined) row.workflow = withOpening(row.workflow, stepsOf(row), opening)
      return Promise.resolve(jobOf(row))
    },
    peek(ids) {
      const rows = ids.flatMap((id) => state.byId.get(id) ?? [])
      return Promise.resolve(new Map(rows.map((row) => [row.message.id, jobOf(row)])))
    },
    readAccepted: (id) => Promise.resolve(state.byId.get(id)?.workflow?.accepted),
    readCancellations: (ids) =>
      Promise.resolve(
        new Map(
          ids.flatMap((id) => {
            const cancelledAt = state.byId.get(id)?.workflow?.cancelledAt
            return cancelledAt === undefined ? [] : [[id, cancelledAt]]
          }),
        ),
      ),
    endAsCancelled: (lease) =>
      change(lease, (row) => {
        endAsCancelled(state, row, clock.now())
      }),
    saveRepairedPath: (lease, path) =>
      change(lease, ({ workflow }) => {
        if (workflow !== undefined) workflow.isRepaired = path
      }),
    releaseKey: (lease) =>
      change(lease, (row) => {
        state.releaseKey(row)
      }),
  }
}

function jobOf(row: Row): OpenedJob {
  return openedJobOf(row, stepsOf(row))
}
