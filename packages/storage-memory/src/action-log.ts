import type { Clock } from '@litebus/core'
import type { ActionRecord, ErasureSelection, Listed, TracedErasure, WorkStore } from '@litebus/core/adapter'
import { controlRetentionMs } from '@litebus/core/internal'
import { inRange } from './list-range.ts'

/** The audit of actions. */
export interface ActionLog extends Pick<WorkStore, 'actions' | 'wholeActions'> {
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

/** Creates an empty audit. */
export function createActionLog(clock: Clock): ActionLog {
  let batches: Batch[] = []
  let position = 0
  return {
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
          return { ...first, item: { ...first.item, messageIds: ids.slice(0, 1000), count: ids.length } }
        },
      )
      return inRange(actions, range)
    },
  }
}
