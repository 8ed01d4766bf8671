import type { Clock } from '@litebus/core'
import type { ActionNote, RerunStore, Rewind, StepRecord } from '@litebus/core/adapter'
import { effectsOfRewind } from '@litebus/core/internal'
import type { ActionLog } from './action-log.ts'
import { requeue } from './administration.ts'
import type { AxisState } from './axis-state.ts'
import type { Row } from './row.ts'
import { wait } from './settle.ts'
import { cancelChildren } from './step-cascades.ts'
import type { MemoryWorkSignal } from './work-signal.ts'

/** What the families of an inbox need. */
export interface FamilyParts extends Pick<ActionLog, 'audit'> {
  readonly state: AxisState
  readonly signal: MemoryWorkSignal
  readonly reruns: RerunStore
  readonly clock: Clock
}

/** See `FamilyStore.rewind`. The source is unchanged, and has no lease. */
export function rewind(parts: FamilyParts, source: Row, change: Rewind, note: ActionNote): boolean {
  const { state, signal, clock, audit } = parts
  const { id, rerun, revived, cancelled } = change
  const now = clock.now()
  const row = source.place === 'done' ? queueCopy(parts, source, change, note) : source
  if (row === undefined) return false
  changeSteps(state, row, change, now)
  if (source.place === 'queue') {
    state.queueOf(row.message).due.remove([row])
    row.attempts = 0
    wait(state, row, now, 0)
  }
  const requeued = [...(row === source ? [id] : []), ...revived]
  requeue(state, { filter: { ids: requeued }, limit: requeued.length }, now)
  const messageIds = [...requeued, ...cancelled]
  if (messageIds.length > 0)
    audit({
      ...note,
      action: 'runNow',
      rerunId: rerun.rerunId,
      axis: 'inbox',
      messageIds,
      effects: effectsOfRewind(change, messageIds),
    })
  signal.raise()
  return true
}

function queueCopy(
  { state, reruns }: FamilyParts,
  { steps, hasWriter, signals, workflow }: Row,
  { id, rerun }: Rewind,
  note: ActionNote,
): Row | undefined {
  const copyOf = (): Row | undefined => state.byId.get(state.byId.get(id)?.movedTo ?? '')
  const former = copyOf()
  // It stores the copy at once. After an `await`, a worker could have leased that without its steps.
  void reruns.queue([id], rerun, note)
  const copy = copyOf()
  if (copy === undefined || copy === former) return undefined
  return Object.assign(copy, structuredClone({ steps, hasWriter, signals, workflow }))
}

function changeSteps(
  state: AxisState,
  row: Row,
  { removed, reopened, usedSignals, repeated }: Rewind,
  now: number,
): void {
  const { steps = new Map<string, StepRecord>(), signals, workflow } = row
  cancelChildren(
    state,
    row,
    removed.flatMap((name) => steps.get(name) ?? []),
    now,
  )
  for (const name of removed) steps.delete(name)
  const step = reopened === undefined ? undefined : steps.get(reopened)
  if (step !== undefined)
    steps.set(step.name, { ...step, endedAt: undefined, failureCode: undefined, hasFailures: true })
  if (workflow !== undefined) Object.assign(workflow, { isRepaired: true, cancelledAt: undefined })
  for (const name of removed) workflow?.closedSignals?.delete(name)
  for (const one of signals?.values() ?? []) one.isDiscarded ||= usedSignals.includes(one.position)
  steps.set('', {
    name: '',
    kind: 'correction',
    position: 0,
    startedAt: now,
    ...steps.get(''),
    rewind: repeated,
  })
  row.currentStep = undefined
}
