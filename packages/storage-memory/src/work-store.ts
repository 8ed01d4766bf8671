import type { Clock } from '@litebus/core'
import type {
  Axis,
  FamilyStore,
  Listed,
  ListRange,
  RerunStore,
  WorkflowStore,
  ServiceChange,
  SubscriptionStore,
  WorkFilter,
  WorkStore,
} from '@litebus/core/adapter'
import { auditOfChange, cancelledByOperator, isNewestFirst, timerOfSaga } from '@litebus/core/internal'
import { createActionLog } from './action-log.ts'
import type { AxisState } from './axis-state.ts'
import {
  behindWorkflows,
  fieldsOf,
  frontOf,
  itemOf,
  loadsOf,
  selectWork,
  tally,
  timingsOf,
} from './browse.ts'
import { changedRows, changeRows } from './change-messages.ts'
import { createMemoryErasure } from './erasure.ts'
import { createMemoryFamilies } from './families.ts'
import { inRange } from './list-range.ts'
import { outcomeOfRow } from './outcomes.ts'
import { createMemoryReruns } from './reruns.ts'
import { cleansUp, currentStepOf, isHeld, type Row } from './row.ts'
import type { Transactions } from './transaction.ts'
import type { MemorySagas } from './sagas.ts'
import type { MemoryTimers } from './timers.ts'
import type { MemoryWorkSignal } from './work-signal.ts'
import { keyUsesOf, usesOf } from './key-uses.ts'
import { versionUsesOf } from './version-uses.ts'

interface Parts {
  readonly axes: Readonly<Record<Axis, { readonly state: AxisState; readonly signal: MemoryWorkSignal }>>
  readonly timers: MemoryTimers
  readonly subscriptions: SubscriptionStore
  readonly sagas: MemorySagas
  readonly transactions: Transactions
  readonly clock: Clock
  readonly workflows: Pick<WorkflowStore, 'signal'> | undefined
  /** The recorded tenants of a partition. */
  readonly tenants: Map<string, number>
}

/** Creates the lists, changes and history for operators. */
export function createMemoryWork({
  axes,
  timers,
  subscriptions,
  sagas,
  clock,
  tenants,
  transactions,
  workflows,
}: Parts): WorkStore & { readonly reruns: RerunStore; readonly families: FamilyStore } {
  const { audit, erasedBy, selectedBy, ...actionLists } = createActionLog(clock)
  /** Returns the ids of the messages of a change, or undefined if its object does not exist. */
  const changeService = async (
    change: ServiceChange,
    isPreview: boolean,
  ): Promise<readonly string[] | undefined> => {
    if (change.action === 'endSaga') {
      const ended = await sagas.end(change.instance, isPreview, change.freeKey)
      for (const timeout of Object.keys(ended?.progress.timeouts ?? {}))
        await timers.operate(
          { action: 'cancelTimer', timer: timerOfSaga(change.instance, timeout) },
          isPreview,
        )
      return ended && []
    }
    if (change.action !== 'unsubscribe') return timers.operate(change, isPreview)
    const all = await subscriptions.list()
    if (!all.some(({ contract, group }) => contract === change.contract && group === change.group))
      return undefined
    if (!isPreview) await subscriptions.remove([change])
    return []
  }
  const rangeOf = (axis: Axis, filter: WorkFilter, range: ListRange): Promise<readonly Listed<Row>[]> => {
    const sign = filter.state === 'succeeded' ? -1 : 1
    const rows = selectWork(axes[axis].state, filter, clock.now())
    return inRange(
      rows.map((item) => ({ item, position: [String(sign * item.sequence)] })),
      range,
    )
  }
  const reruns = createMemoryReruns({
    ...axes.inbox,
    outbox: axes.outbox.state,
    transactions,
    timers,
    clock,
    audit,
  })
  return {
    async signal(signal, note) {
      const outcome = (await workflows?.signal(Promise.resolve(signal))) ?? 'notFound'
      if (outcome === 'sent')
        audit({ ...note, action: 'runNow', signal: signal.name, axis: 'inbox', messageIds: [signal.jobId] })
      return outcome
    },
    reruns,
    ...createMemoryErasure({ axes, timers, sagas, clock, tenants, audit, erasedBy }),
    ...actionLists,
    families: createMemoryFamilies({ ...axes.inbox, reruns, clock, audit }),
    browse: async (axis, filter, range) =>
      (await rangeOf(axis, filter, range)).map((one) => ({
        ...one,
        item: {
          ...itemOf(axes[axis].state, one.item, clock.now()),
          ...(filter.encryptionKey !== undefined && { selectedKeyId: filter.encryptionKey }),
        },
      })),
    scanPayloads: async (axis, filter, _, range) =>
      (await rangeOf(axis, filter, range)).map(({ position, item: { message, payload } }) => ({
        position,
        item: {
          at: message.createdAt,
          selected: 1,
          ...(payload === 'stored' ? { expired: 0, message } : { expired: 1 }),
        },
      })),
    count(axis, filter, by) {
      const rows = selectWork(axes[axis].state, filter, clock.now())
      return Promise.resolve(tally(rows.map((row) => fieldsOf(row, clock.now())[by])).slice(0, 100))
    },
    countBySteps(filter) {
      const rows = selectWork(axes.inbox.state, filter, clock.now())
      return Promise.resolve(tally(rows.flatMap((row) => currentStepOf(row)?.name ?? [])).slice(0, 100))
    },
    countAmong(axis, { activity, ...filter }) {
      const { length } = selectWork(axes[axis].state, filter, clock.now()).filter(
        (row) =>
          activity === undefined ||
          (row.place === 'queue' && !isHeld(row, clock.now()) && currentStepOf(row)?.activity === activity),
      )
      return Promise.resolve({ count: length, isExact: true })
    },
    bodyStarts: (axis, ids, maxBytes) =>
      Promise.resolve(
        selectWork(axes[axis].state, { ids }, clock.now())
          .filter(({ payload }) => payload === 'stored')
          .map(({ message: { id, body } }) => ({ id, body: Uint8Array.from(body.subarray(0, maxBytes)) })),
      ),
    countRetryingSteps: () =>
      Promise.resolve(
        selectWork(axes.inbox.state, {}, clock.now()).filter(
          ({ dueAt, currentStep }) => dueAt > clock.now() && currentStep?.activity === 'retry',
        ).length,
      ),
    loads: (axis) => Promise.resolve(loadsOf(axes[axis].state, clock.now()).map(({ load }) => load)),
    attempted: async (axis, filter, range) => ({
      items: (await rangeOf(axis, filter, range)).map((one) => ({
        ...one,
        item: { id: one.item.message.id },
      })),
    }),
    stepLoads() {
      const state = ['awaiting', 'leased', 'retryScheduled', 'parked'] as const
      const loads = state.flatMap((one) =>
        selectWork(axes.inbox.state, { state: one, parked: 'failed' }, clock.now()).flatMap(
          ({ message: { contractName: contract }, currentStep: step }) =>
            step === undefined
              ? []
              : { contract, step: step.name, state: one, isRetrying: step.activity === 'retry' },
        ),
      )
      const alike = Map.groupBy(loads, (load) => JSON.stringify(load)).values()
      return Promise.resolve(
        [...alike].flatMap((all) => all.slice(0, 1).map((one) => ({ ...one, count: all.length }))),
      )
    },
    async heldKeys(axis, range) {
      const { state } = axes[axis]
      const lanes = [...state.groups.values()].flatMap((group) => [...group.lanes.values()])
      const held = lanes.flatMap(({ id, rows, letters }) =>
        rows[0] === undefined || rows.length + letters.size < 2
          ? []
          : {
              item: { ...itemOf(state, rows[0], clock.now()), count: rows.length },
              position: ['0', ...id.split('\0')] as const,
            },
      )
      return { items: await inRange(held, range) }
    },
    front: (axis) => Promise.resolve(frontOf(axes[axis].state, clock.now())),
    behindWorkflows: () => Promise.resolve(behindWorkflows(axes.inbox.state, clock.now())),
    firedTimers: (key) => Promise.resolve(timers.fired(key).slice(0, 100)),
    preview: async (change) =>
      'filter' in change
        ? changedRows(axes[change.axis].state, change, clock.now()).length
        : Number((await changeService(change, true)) !== undefined),
    changeMessages(change, note, { limit: most, after, total = Infinity }) {
      const limit = Math.min(most, total - selectedBy(note.actionId))
      if (limit <= 0) return Promise.resolve({ ids: [] })
      const { axis, action } = change
      const { state, signal } = axes[axis]
      const sign = isNewestFirst(change) ? -1 : 1
      const rows = changedRows(state, change, clock.now())
        .filter(({ sequence }) => after === undefined || sign * (sequence - Number(after[0])) > 0)
        .sort((a, b) => sign * (a.sequence - b.sequence))
        .slice(0, limit)
      changeRows(state, change, rows, clock.now())
      const ids = rows.toSorted((a, b) => a.sequence - b.sequence).map(({ message }) => message.id)
      signal.raise()
      const cleaningUp = action === 'cancel' ? rows.filter(cleansUp).map(({ message }) => message.id) : []
      if (ids.length > 0) audit({ ...note, ...auditOfChange(change, { ids, cleaningUp }) })
      return Promise.resolve({
        ids,
        ...(cleaningUp.length > 0 && { cleaningUp }),
        next: rows.length < limit ? undefined : [String(rows.at(-1)?.sequence)],
      })
    },
    async changeService(change, note) {
      const messageIds = await changeService(change, false)
      if (messageIds !== undefined) audit({ ...note, action: change.action, axis: 'inbox', messageIds })
      return messageIds !== undefined
    },
    keyUses: () =>
      [
        usesOf(
          'timers',
          timers.messages().map(({ body }) => body),
        ),
        sagas.keyUses(),
        keyUsesOf(axes.inbox.state),
        keyUsesOf(axes.outbox.state),
      ].flat(),
    versionUses: () => versionUsesOf(timers.messages(), axes.inbox.state, axes.outbox.state),
    originalBody: (axis, id) => Promise.resolve(axes[axis].state.byId.get(id)?.originalBody?.slice()),
    record(axis) {
      const { state } = axes[axis]
      for (const { load, backlog } of loadsOf(state, clock.now()))
        if (backlog > 0)
          Object.assign(state.history.countsAt(clock.now(), load.group), {
            backlog,
            oldestAgeMs: load.oldestAgeMs,
          })
      state.history.prune(clock.now())
      return Promise.resolve(false)
    },
    history(axis, { from, stepMs, group }) {
      const { history, byId } = axes[axis].state
      const cancelled = [...byId.values()].filter((row) => outcomeOfRow(row, clock.now()) === 'cancelled')
      return Promise.resolve(history.points(from.getTime(), stepMs, group, cancelled))
    },
    throughput(axis) {
      const { groups, history } = axes[axis].state
      return Promise.resolve(
        [...groups.keys()].map((name) => ({ name, count: history.throughput(name, clock.now()) })),
      )
    },
    timings: (axis, windowMs) => Promise.resolve(timingsOf(axes[axis].state, clock.now(), windowMs)),
    pastFailures: (axis, id, range) =>
      inRange(
        axes[axis].state.history
          .letters(id)
          .filter(({ item }) => id !== undefined || item.failures.at(-1)?.code !== cancelledByOperator.code),
        range,
      ),
  }
}
