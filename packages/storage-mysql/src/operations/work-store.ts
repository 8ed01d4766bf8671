import type { Axis, WorkStore } from '@litebus/core/adapter'
import { listFailures } from '../admin/past-failures.ts'
import { operatorsReader } from '../admin/seen-messages.ts'
import type { Context } from '../database/context.ts'
import { storeSignal } from '../jobs/signals.ts'
import { binary } from '../sql/literals.ts'
import { audit, createActionLists } from './actions.ts'
import { createBrowsing } from './browse.ts'
import { createListDetails } from './list-details.ts'
import { changeMessages, countChanged, operate } from './change-messages.ts'
import { changeService, hasObject } from './change-service.ts'
import { createErasing } from './erasure.ts'
import { createHistory } from './history.ts'
import { firedTimers } from './pending-timers.ts'
import { keyUses, versionUses } from './uses.ts'

/** Assembles the lists, changes and history for operators. */
export function createWorkStore(axes: Readonly<Record<Axis, Context>>): WorkStore {
  const { inbox } = axes
  return {
    ...createBrowsing(axes),
    ...createListDetails(axes),
    ...createErasing(axes),
    ...createHistory(axes),
    ...createActionLists(inbox),
    signal: (signal, note) =>
      operate(inbox, async ({ own, read, t, woken }) => {
        const outcome = await storeSignal(inbox, own.run, [read], signal)
        if (outcome === 'sent')
          audit(own, t, {
            ...note,
            action: 'runNow',
            signal: signal.name,
            axis: 'inbox',
            messageIds: [signal.jobId],
          })
        woken.add(undefined)
        return outcome
      }),
    firedTimers: (key) => firedTimers(inbox, key),
    preview: async (change) =>
      'filter' in change ? countChanged(axes[change.axis], change) : Number(await hasObject(inbox, change)),
    changeMessages: (change, note, range) => changeMessages(axes[change.axis], change, note, range),
    changeService: (change, note) => changeService(inbox, change, note),
    keyUses: () => keyUses(axes),
    versionUses: (maxRows) => versionUses(axes, maxRows),
    async originalBody(axis, id) {
      const context = axes[axis]
      const [row] = await operatorsReader(context)(
        `SELECT original FROM ${context.t.message} WHERE id = ${binary(id)}`,
      )
      return row?.original ? new Uint8Array(row.original) : undefined
    },
    pastFailures: (axis, id, range) => listFailures(operatorsReader(axes[axis]), axes[axis].t, id, range),
  }
}
