import type { MessageChange } from '@litebus/core/adapter'
import { cancelledByOperator, selectionOfChange } from '@litebus/core/internal'
import { requeueRow } from './administration.ts'
import type { AxisState } from './axis-state.ts'
import { blocksKey } from './lane.ts'
import { sentDigestOf, isHeld, type Row } from './row.ts'
import { wait } from './settle.ts'
import { endBackoffs, resetSteps, storeCancellation } from './step-cascades.ts'
import { selectRows } from './select-rows.ts'

const isWaiting = (row: Row): boolean => row.place === 'queue' && row.lease === undefined

const appliesTo: Readonly<Record<MessageChange['action'], (row: Row, now: number) => boolean>> = {
  runNow: (row, now) => isWaiting(row) && row.dueAt > now,
  cancel: (row) => row.place === 'queue',
  skip: (row) => row.place === 'dead' && row.message.orderingKey !== undefined && blocksKey(row),
  retry: (row) => row.place === 'dead',
  purge: (row, now) => !isHeld(row, now),
  correct: (row) => row.place === 'dead' || isWaiting(row),
}

/** The rows to which a change applies, by sequence. */
export function changedRows(state: AxisState, change: MessageChange, now: number): Row[] {
  return selectRows(state, selectionOfChange(change), now).filter((row) => appliesTo[change.action](row, now))
}

/** Applies a change to some of its {@link changedRows}. */
export function changeRows(state: AxisState, change: MessageChange, rows: readonly Row[], now: number): void {
  const { skipsCleanup = false } = change
  const others =
    change.action === 'cancel' && !skipsCleanup
      ? rows.filter((row) => !storeCancellation(state, row, now))
      : rows
  // These rows get a new place, now or when they are redriven.
  if (change.action === 'runNow' || change.action === 'cancel')
    for (const [{ due }, ofGroup] of Map.groupBy(others, (row) => state.queueOf(row.message)))
      due.remove(ofGroup)
  for (const row of others)
    switch (change.action) {
      case 'runNow':
        endBackoffs(row)
        wait(state, row, now, 0)
        break
      case 'cancel':
        // Its parent may have been cancelled first.
        if (row.place !== 'queue') break
        Object.assign(row, { isSetAside: true, skipsCleanup })
        state.park(row, cancelledByOperator, now)
        break
      case 'skip':
        state.skip(row)
        break
      case 'retry':
        requeueRow(state, row, now)
        break
      case 'purge':
        state.forget(row)
        break
      case 'correct':
        resetSteps(state, row, now)
        row.originalBody ??= row.message.body
        row.bodyDigest = sentDigestOf(row)
        row.message = { ...row.message, body: Uint8Array.from(change.body) }
    }
}
