import { isDeepStrictEqual } from 'node:util'
import type { FamilyMember, FamilyStore } from '@litebus/core/adapter'
import { onCancelOf } from '@litebus/core/internal'
import { isAbortedStep } from '@litebus/core/internal'
import { changedRows } from './change-messages.ts'
import { rewind, type FamilyParts } from './rewind.ts'
import { isCancelledByOperator, isHeld, type Row } from './row.ts'
import { unreceivedSignals } from './wake-ups.ts'

const idOf = ({ message }: Row): string => message.id
const childrenOf = ({ steps }: Row): string[] =>
  [...(steps?.values() ?? [])].flatMap(({ children = [] }) => children)

/** Creates the families of an inbox. */
export function createMemoryFamilies(parts: FamilyParts): FamilyStore {
  const { state, clock } = parts
  return {
    read: (ids) =>
      Promise.resolve(ids.flatMap((id) => state.byId.get(id) ?? []).map((row) => memberOf(row, clock.now()))),
    parentsOf(ids) {
      const wanted = new Set(ids)
      return Promise.resolve(
        [...state.byId.values()].filter((row) => childrenOf(row).some((id) => wanted.has(id))).map(idOf),
      )
    },
    select(change, limit) {
      const children = new Set([...state.byId.values()].flatMap(childrenOf))
      const rows = changedRows(state, change, clock.now()).filter(
        ({ steps, workflow, message: { id, sourceId = id } }) =>
          (steps ?? workflow) !== undefined || children.has(id) || children.has(sourceId),
      )
      return Promise.resolve(rows.slice(0, limit).map(idOf))
    },
    reopenChildren(id) {
      const row = state.byId.get(id)
      if (row?.place === 'queue' && (row.lease ?? row.lostLease) === undefined) {
        for (const [name, step] of row.steps ?? [])
          if (step.hasFailures && !isAbortedStep(step)) row.steps?.set(name, { ...step, endedAt: undefined })
        state.wake(row, true)
      }
      return Promise.resolve()
    },
    rewind(change, note) {
      const row = state.byId.get(change.source.id)
      const isUnchanged = row !== undefined && isDeepStrictEqual(memberOf(row, clock.now()), change.source)
      return Promise.resolve(isUnchanged && row.lease === undefined && rewind(parts, row, change, note))
    },
    replaceValue(id, name, former, value) {
      const { steps, lease, lostLease } = state.byId.get(id) ?? {}
      const step = steps?.get(name)
      const applies = step?.value === former && (lease ?? lostLease) === undefined
      if (applies) steps?.set(name, { ...step, value })
      return Promise.resolve(applies)
    },
  }
}

function memberOf(row: Row, now: number): FamilyMember {
  const { id, sourceId, contractName, tenantId, orderingKey, correlationId } = row.message
  const unread = row.place === 'queue' ? unreceivedSignals(row).map(({ name }) => name) : []
  return {
    ...{ id, sourceId, contractName, tenantId, orderingKey, correlationId },
    state: stateOf(row, now),
    movedTo: row.movedTo,
    isErased: row.bodyDigest === '',
    isWorkflow: row.workflow !== undefined,
    ...(row.place === 'queue' && row.workflow && { onCancel: onCancelOf(row) }),
    hasCancellation: row.workflow?.cancelledAt !== undefined,
    ...(unread.length > 0 && { unreadSignals: [...new Set(unread)].sort() }),
    ...(isHeld(row, now) && row.currentStep?.activity === 'running' && { runningStep: row.currentStep.name }),
    steps: [...(row.steps?.values() ?? [])]
      .map(({ value, ...step }) => ({ ...step, hasValue: value !== undefined }))
      .sort((a, b) => a.position - b.position),
  }
}

function stateOf(row: Row, now: number): FamilyMember['state'] {
  if (row.place === 'dead') return isCancelledByOperator(row) ? 'setAside' : 'failed'
  if (row.place === 'done') return row.isCancelled === true ? 'cancelled' : 'succeeded'
  if (isHeld(row, now)) return 'leased'
  return row.dueAt > now ? 'delayed' : 'due'
}
