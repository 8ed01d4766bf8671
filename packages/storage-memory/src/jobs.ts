import type { JobRecord, JobState, JobStore } from '@litebus/core/adapter'
import { onCancelOf } from '@litebus/core/internal'
import { idempotencyScopeOf, type AxisState } from './axis-state.ts'
import { createMemoryJobKeys, hasJobKey } from './job-keys.ts'
import { earliest } from './lane.ts'
import type { StoreParts } from './memory-store.ts'
import { isCancelledByOperator, isHeld, stateOf, tenantOf, type Row } from './row.ts'
import { fenced } from './settle.ts'
import { endAsCancelled, storeCancellation } from './step-cascades.ts'

/** See `JobStore.findByKey`. `pending` are the rows of a transaction. */
export function rowOfKey(
  state: AxisState,
  pending: readonly Row[],
  ...[contractName, tenantId = '', keys]: Parameters<JobStore['findByKey']>
): Row | undefined {
  const scopes = keys.map((idempotencyKey) => idempotencyScopeOf({ tenantId, idempotencyKey }))
  const rows = [
    ...scopes.flatMap((scope = '') => state.byKey.get(scope) ?? []),
    ...pending.filter(({ message }) => scopes.includes(idempotencyScopeOf(message))),
  ]
  return earliest(rows.filter(({ message }) => message.contractName === contractName))
}

function jobStateOf(row: Row, now: number): JobState {
  if (row.isCancelled === true || isCancelledByOperator(row)) return 'cancelled'
  if (row.place === 'queue') return isHeld(row, now) ? 'running' : 'waiting'
  return row.place === 'dead' ? 'failed' : 'succeeded'
}

/** Builds the jobs of an inbox. */
export function createMemoryJobs(
  { state, signal, options: { clock } }: Pick<StoreParts, 'state' | 'signal' | 'options'>,
  timers: Pick<JobStore, 'read' | 'cancel'>,
): JobStore {
  return {
    keys: createMemoryJobKeys(state, clock),
    async read(ids) {
      const rows = [...new Set(ids)]
        .flatMap((id) => state.byId.get(id) ?? [])
        .map((row): JobRecord => ({
          id: row.message.id,
          contractName: row.message.contractName,
          ...(row.message.tenantId !== undefined && { tenantId: row.message.tenantId }),
          ...(row.output !== undefined && { hasOutput: true }),
          state: row.isCancelled === true ? 'cancelled' : stateOf(row, clock.now()),
          progress: row.progress,
          result: row.result,
          ...(row.result !== undefined && {
            resultVersion: row.resultVersion ?? row.message.contractVersion,
          }),
          failure: row.place === 'dead' ? row.failures.at(-1) : undefined,
          movedTo: row.movedTo,
          ...(row.wasRerun === true && { wasRerun: true }),
          ...(row.place === 'queue' && row.workflow && { onCancel: onCancelOf(row) }),
          ...(row.place === 'queue' && row.workflow?.cancelledAt !== undefined && { isCleaningUp: true }),
          ...(row.isStopping === true && { isStopping: true }),
        }))
      return rows.length === ids.length ? rows : [...rows, ...(await timers.read(ids))]
    },
    findByKey: (...key) => Promise.resolve(rowOfKey(state, [], ...key)?.message.id),
    hasKey: (contractName, keys, withTenant) =>
      Promise.resolve(
        [...state.byKey.values()].some(
          ({ message: { tenantId = '', idempotencyKey = '', ...message } }) =>
            (tenantId !== '') === withTenant &&
            message.contractName === contractName &&
            keys.includes(idempotencyKey),
        ),
      ),
    list: ({ contractName, tenantId, states, keyName, before = Infinity, limit }) =>
      Promise.resolve(
        [...state.byId.values()]
          .filter((row) => row.message.contractName === contractName && tenantOf(row) === tenantId)
          .filter((row) => row.sequence < before && row.movedTo === undefined)
          .filter((row) => keyName === undefined || hasJobKey(row, keyName))
          .filter((row) => states.includes(jobStateOf(row, clock.now())))
          .sort((a, b) => b.sequence - a.sequence)
          .slice(0, limit)
          .map(({ message: { id }, sequence }) => ({ id, sequence })),
      ),
    setProgress(lease, progress) {
      const row = fenced(state, lease)
      if (row !== undefined) row.progress = progress
      return Promise.resolve()
    },
    async cancel(id, { isChosen = false } = {}) {
      if (!state.byId.has(id) && (await timers.cancel(id))) return true
      const row = state.byId.get(id)
      while (row?.completing !== undefined) await row.completing
      if (row?.place !== 'queue' || (!isChosen && onCancelOf(row) === 'unchosen')) return false
      if (!storeCancellation(state, row, clock.now())) endAsCancelled(state, row, clock.now())
      signal.raise()
      return true
    },
  }
}
