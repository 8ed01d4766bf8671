import type { Clock, StoredMessage } from '@litebus/core'
import type { Axis, ErasureSelection, NewMessage, TracedErasure, WorkErasure } from '@litebus/core/adapter'
import {
  erasureMatcher,
  startsTrail,
  trailIdsOf,
  countKinds,
  erasedSaga,
  erases,
  isSelected,
  isSelectedTimer,
  keyIdOf,
  keyIdsOf,
  timerOfSaga,
  type ErasureKind,
} from '@litebus/core/internal'
import type { ActionLog } from './action-log.ts'
import { stripPayload } from './administration.ts'
import type { AxisState } from './axis-state.ts'
import type { Row } from './row.ts'
import { keysNeededBy } from './select-rows.ts'
import type { MemorySagas } from './sagas.ts'
import type { MemoryTimers } from './timers.ts'
import type { MemoryWorkSignal } from './work-signal.ts'

interface Parts extends Pick<ActionLog, 'audit' | 'erasedBy'> {
  readonly axes: Readonly<Record<Axis, { readonly state: AxisState; readonly signal: MemoryWorkSignal }>>
  readonly timers: MemoryTimers
  readonly sagas: MemorySagas
  readonly clock: Clock
  /** The recorded tenants of a partition. */
  readonly tenants: Map<string, number>
}

/** Creates the erasure. */
export function createMemoryErasure({
  axes,
  timers,
  sagas,
  clock,
  tenants,
  audit,
  erasedBy,
}: Parts): WorkErasure {
  const store: ReturnType<typeof createMemoryErasure> = {
    sagasChangedBy: (ids) =>
      sagas.withBody().filter(({ progress }) => progress.steps.some(({ messageId }) => ids.has(messageId))),
    trailOf(selection, maxIds, from) {
      const ids = follow(
        [axes.inbox, axes.outbox].flatMap(({ state }) => [...state.byId.values()]),
        selection,
        from ?? erasedBy(selection),
      )
      const published = [...ids].filter((id) => {
        const row = axes.outbox.state.byId.get(id)
        return row !== undefined && !(row.payload === 'stored' && isSelected(selection, row.message))
      })
      return Promise.resolve(ids.size > maxIds ? undefined : { ids, published })
    },
    async countErasable(selection) {
      const pending = await timers.remove((message) => isSelectedTimer(selection, withKeys(message)), true)
      return countKinds([
        ...sagas
          .withBody()
          .flatMap((record) => erasedSaga(selection, record, keyIdOf(record.body ?? ''))?.kind ?? []),
        ...pending.map(() => 'timers' as const),
        ...[axes.inbox, axes.outbox].flatMap(({ state }) => selectedRows(state, selection).map(kindOf)),
      ])
    },
    async erase(erasure, note) {
      const entry = { ...note, action: 'erase' } as const
      audit({ ...entry, axis: 'inbox', messageIds: [] }, erasure)
      const kinds: ErasureKind[][] = []
      for (const instance of sagas.withBody()) {
        const { kind, timeouts = [] } = (await sagas.erase(instance, erasure)) ?? {}
        if (kind !== undefined) kinds.push([kind])
        for (const name of timeouts)
          await timers.operate({ action: 'cancelTimer', timer: timerOfSaga(instance, name) }, false)
      }
      const removed = await timers.remove(
        (message) => erases(erasure, 'timers') && isSelectedTimer(erasure, withKeys(message)),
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
        if (messageIds.length > 0) audit({ ...entry, axis: state.axis, messageIds }, erasure)
        signal.raise()
      }
      const { tenant = '', orderingKey, correlationId, ids, encryptionKey } = erasure
      const isWhole =
        tenants.has(tenant) && (orderingKey ?? correlationId ?? ids ?? encryptionKey) === undefined
      if (isWhole && Object.keys(await store.countErasable({ tenant })).length === 0) tenants.delete(tenant)
      return countKinds(kinds.flat())
    },
  }
  return store
}

/** The ids of a trail. */
function follow(rows: readonly Row[], selection: ErasureSelection, known: readonly string[]): Set<string> {
  const ids = new Set(known)
  const add = (message: StoredMessage): void => {
    for (const one of trailIdsOf(message)) ids.add(one)
  }
  const messages = rows.flatMap(({ payload, message }) =>
    payload === 'stored' && isSelected({ tenant: selection.tenant }, message) ? message : [],
  )
  const links = messages.flatMap((message) =>
    [message.id, message.sourceId, message.causationId, message.correlationId].map((to) => ({ to, message })),
  )
  const linked = Map.groupBy(links, ({ to }) => to)
  for (const message of messages) if (startsTrail(selection, message)) add(message)
  for (const id of ids) for (const { message } of linked.get(id) ?? []) add(message)
  return ids
}

function withKeys<T extends Pick<NewMessage, 'contractName' | 'contractVersion' | 'body'>>(
  message: T,
): T & { keyIds: (string | undefined)[] } {
  return { ...message, keyIds: keyIdsOf(message) }
}

function kindOf({ place, payload }: Row): ErasureKind {
  if (payload === 'deleted') return 'remnants'
  return place === 'queue' ? 'unfinishedMessages' : place === 'dead' ? 'deadLetters' : 'finishedMessages'
}

function selectedRows(state: AxisState, selection: TracedErasure): Row[] {
  const matches = erasureMatcher(selection)
  return [...state.byId.values()].filter((row) =>
    matches({
      message: row.message,
      digest: row.payload === 'deleted' ? (row.bodyDigest ?? '') : undefined,
      keyIds: keysNeededBy(row),
    }),
  )
}

function eraseRows(state: AxisState, rows: readonly Row[], now: number): void {
  for (const [{ due }, ofGroup] of Map.groupBy(rows, (row) => state.queueOf(row.message))) due.remove(ofGroup)
  for (const row of rows) {
    if (row.place !== 'done') state.cancel(row, now)
    const { group } = row.message
    row.bodyDigest = ''
    row.failures = []
    stripPayload(row)
    const identity = { ...row.message, ...(group !== undefined && { group }) }
    delete identity.trace
    delete identity.sortedDigest
    row.message = identity
    state.history.forgetTexts(identity.id)
  }
}
