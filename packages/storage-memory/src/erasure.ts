import type { Clock, StoredMessage } from '@litebus/core'
import type { ActionRecord, Axis, ErasureSelection, WorkStore } from '@litebus/core/adapter'
import {
  countKinds,
  erasedSaga,
  erases,
  failurePrefix,
  isEncrypted,
  isSelected,
  isSelectedDelivery,
  isSelectedTimer,
  sagaPrefix,
  timerOfSaga,
  unreadableContract,
  type ErasureKind,
} from '@litebus/core/internal'
import { stripPayload } from './administration.ts'
import type { AxisState } from './axis-state.ts'
import type { Row } from './row.ts'
import type { MemorySagas } from './sagas.ts'
import type { MemoryTimers } from './timers.ts'
import type { MemoryWorkSignal } from './work-signal.ts'

interface Parts {
  readonly axes: Readonly<Record<Axis, { readonly state: AxisState; readonly signal: MemoryWorkSignal }>>
  readonly timers: MemoryTimers
  readonly sagas: MemorySagas
  readonly clock: Clock
  readonly audit: (record: Omit<ActionRecord, 'at'>) => void
}

/** Creates the erasure. */
export function createMemoryErasure({
  axes,
  timers,
  sagas,
  clock,
  audit,
}: Parts): Pick<WorkStore, 'countErasable' | 'erase'> {
  return {
    async countErasable(selection) {
      const pending = await timers.remove((message) => isSelectedTimer(selection, message), true)
      return countKinds([
        ...sagas.withBody().flatMap((record) => erasedSaga(selection, record)?.kind ?? []),
        ...pending.map(() => 'timers' as const),
        ...[axes.inbox, axes.outbox].flatMap(({ state }) => selectedRows(state, selection).map(kindOf)),
      ])
    },
    async erase(erasure, note) {
      const entry = { ...note, action: 'erase' } as const
      audit({ ...entry, axis: 'inbox', messageIds: [] })
      const kinds: ErasureKind[][] = []
      for (const instance of sagas.withBody()) {
        const { kind, timeouts = [] } = (await sagas.erase(instance, erasure)) ?? {}
        if (kind !== undefined) kinds.push([kind])
        for (const name of timeouts)
          await timers.operate({ action: 'cancelTimer', timer: timerOfSaga(instance, name) }, false)
      }
      const removed = await timers.remove(
        (message) => erases(erasure, 'timers') && isSelectedTimer(erasure, message),
        false,
      )
      kinds.push(removed.map(() => 'timers'))
      for (const { state, signal } of [axes.inbox, axes.outbox]) {
        // A row whose transaction is committing is left, and counted as remaining.
        const rows = selectedRows(state, erasure).filter(
          (row) => erases(erasure, kindOf(row)) && row.completing === undefined,
        )
        const messageIds = rows.filter(({ payload }) => payload === 'stored').map(({ message }) => message.id)
        kinds.push(rows.map(kindOf))
        eraseRows(state, rows, clock.now())
        if (messageIds.length > 0) audit({ ...entry, axis: state.axis, messageIds })
        signal.raise()
      }
      return countKinds(kinds.flat())
    },
  }
}

function kindOf({ place, payload }: Row): ErasureKind {
  if (payload === 'deleted') return 'remnants'
  return place === 'queue' ? 'unfinishedMessages' : place === 'dead' ? 'deadLetters' : 'finishedMessages'
}

function selectedRows(state: AxisState, selection: ErasureSelection): Row[] {
  return [...state.byId.values()].filter(({ message, payload, bodyDigest = '' }) => {
    if (payload === 'stored' && message.contractName === unreadableContract.name)
      return isSelectedDelivery(selection, message)
    if (payload === 'stored')
      return (
        isSelected(selection, message) ||
        isSelected(selection, { ...message, orderingKey: reportedKey(message) })
      )
    const hasPlainDigest = bodyDigest !== '' && !isEncrypted(Buffer.from(bodyDigest, 'hex'))
    return (
      isSelected({ tenant: selection.tenant }, message) &&
      (hasPlainDigest || message.trace?.baggage !== undefined)
    )
  })
}

/** The report of a failure or a job has the key of the copied message in its first line. */
function reportedKey({ contractName, body }: StoredMessage): string | undefined {
  if (![failurePrefix, sagaPrefix].some((prefix) => contractName.startsWith(prefix))) return undefined
  const line = Buffer.from(body.subarray(0, body.indexOf(0x0a) + 1)).toString()
  const key = /"orderingKey":("(?:[^"\\]|\\.)*")/u.exec(line)?.[1]
  return key && (JSON.parse(key) as string)
}

function eraseRows(state: AxisState, rows: readonly Row[], now: number): void {
  for (const [{ due }, ofGroup] of Map.groupBy(rows, (row) => state.queueOf(row.message))) due.remove(ofGroup)
  for (const row of rows) {
    if (row.place !== 'done') {
      if (row.place === 'dead') state.unpark(row)
      else state.dequeue(row, 'done')
      row.place = 'done'
      row.isCancelled = true
      row.endedAt = now
      state.onSuccess?.(row, now)
    }
    const { group } = row.message
    row.bodyDigest = ''
    row.failures = []
    stripPayload(row)
    const identity = { ...row.message, ...(group !== undefined && { group }) }
    delete identity.trace
    row.message = identity
    state.history.forgetTexts(identity.id)
  }
}
