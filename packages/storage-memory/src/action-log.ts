import type { Clock } from '@litebus/core'
import type {
  ActionRecord,
  Effects,
  ErasureSelection,
  Listed,
  TracedErasure,
  WorkAudit,
} from '@litebus/core/adapter'
import { controlRetentionMs, effectsOfBatches, selectedIn } from '@litebus/core/internal'
import { inRange } from './list-range.ts'

/** The audit of actions. */
export interface ActionLog extends WorkAudit {
  /** The number of selected messages that an action has changed. */
  readonly selectedBy: (actionId: string | undefined) => number
  readonly audit: (record: Omit<ActionRecord, 'at'>, erasure?: TracedErasure) => void
  /** The ids that the erasures of a selection have recorded. */
  readonly erasedBy: (selection: ErasureSelection) => string[]
}

interface Batch {
  readonly listed: Listed<ActionRecord>
  readonly actionId: string | undefined
  readonly erasure: TracedErasure | undefined
}

const nameOf = ({ tenant, orderingKey, correlationId, ids, encryptionKey }: ErasureSelection): string =>
  JSON.stringify([tenant, orderingKey, correlationId, ids?.toSorted(), encryptionKey])

const effectsIn = (records: readonly ActionRecord[]): Effects | undefined =>
  effectsOfBatches(records.map((record) => ({ ...record, count: record.messageIds.length })))

/** Creates an empty audit. */
export function createActionLog(clock: Clock): ActionLog {
  let batches: Batch[] = []
  let position = 0
  const recordsOf = (id: string | undefined): ActionRecord[] =>
    batches.flatMap(({ actionId, listed }) => (id !== undefined && actionId === id ? listed.item : []))
  return {
    selectedBy: (id) => selectedIn(effectsIn(recordsOf(id))),
    effectsOf: (id) => Promise.resolve(effectsIn(recordsOf(id))),
    changedBy: (id) => Promise.resolve(recordsOf(id).flatMap(({ messageIds }) => messageIds)),
    audit({ actionId, ...record }, erasure) {
      batches = batches.filter(({ listed }) => clock.now() - listed.item.at.getTime() < controlRetentionMs)
      const item = { ...record, at: new Date(clock.now()) }
      batches.push({ listed: { item, position: [String(--position)] }, actionId, erasure })
    },
    erasedBy: (selection) =>
      batches.flatMap(({ listed, erasure }) =>
        erasure && nameOf(erasure) === nameOf(selection)
          ? [...listed.item.messageIds, ...(erasure.trail ?? [])]
          : [],
      ),
    actions: (id, range) =>
      inRange(
        batches
          .map(({ listed }) => listed)
          .filter(({ item }) => id === undefined || item.messageIds.includes(id)),
        range,
      ),
    wholeActions(range) {
      const actions = [...Map.groupBy(batches, (batch) => batch.actionId ?? batch).values()].flatMap(
        (all) => {
          const ids = all.flatMap(({ listed }) => listed.item.messageIds)
          const first = all[0]?.listed
          if (first === undefined) return []
          const effects = effectsIn(all.map(({ listed }) => listed.item)) ?? {}
          return {
            ...first,
            item: { ...first.item, messageIds: ids.slice(0, 1000), count: ids.length, effects },
          }
        },
      )
      return inRange(actions, range)
    },
  }
}
