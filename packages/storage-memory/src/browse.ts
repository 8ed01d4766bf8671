import {
  type GroupLoad,
  type MessageSummary,
  type WorkCount,
  type WorkFilter,
  type WorkItem,
  type TimingSum,
} from '@litebus/core/adapter'
import {
  defaultGroup,
  keyIdOf,
  keyIdsOf,
  payloadOf,
  summaryOf,
  selectionOfWork,
} from '@litebus/core/internal'
import { recordOf } from './administration.ts'
import type { AxisState } from './axis-state.ts'
import { earliest } from './lane.ts'
import { withOutcome } from './outcomes.ts'
import { currentStepOf, isDue, isHeld, stateOf, tenantOf, isWaitingWorkflow, type Row } from './row.ts'
import { selectRows } from './select-rows.ts'
import { setAsideChildOf } from './wake-ups.ts'

/** The fields by which rows are counted. */
export function fieldsOf(row: Row, now: number): Record<'state' | 'group' | 'contract' | 'tenant', string> {
  const { group = defaultGroup, contractName: contract } = row.message
  return { state: stateOf(row, now), group, contract, tenant: tenantOf(row) }
}

/** The rows of a filter, by sequence. */
export function selectWork(state: AxisState, filter: WorkFilter, now: number): Row[] {
  return selectRows(state, selectionOfWork(filter), now)
}

/** A released row keeps its place in the line, but has been ready only since its release. */
const readyAt = (row: Row): number => row.lease?.expiresAt ?? Math.max(row.queuedAt, row.dueAt)

/** A row with the facts that decide whether it can run. */
export function itemOf(state: AxisState, row: Row, now: number): WorkItem {
  const summarize = (one: Row): MessageSummary => {
    const step = currentStepOf(one)
    return {
      ...summaryOf(state.axis, recordOf(one, now), one.message.body.byteLength),
      ...(step && { step }),
    }
  }
  const lane = row.place === 'queue' ? state.laneOf(row) : undefined
  const letter = lane && earliest(lane.letters)
  const first = lane?.rows[0] ?? row
  const keyId = keyIdOf(payloadOf(row.message))
  const outcomeKeyId = keyIdsOf(row.message).find((one) => one !== keyId)
  const child = setAsideChildOf(state, row)
  return {
    message: withOutcome(summarize(row), row, now),
    ...(child && { setAsideChild: summarize(child) }),
    ...(row.workflow && {
      workflow: {
        // Only packages of one version open a store in memory.
        isCleaningUp: row.place === 'queue' && row.workflow.cancelledAt !== undefined,
      },
    }),
    letter: letter && summarize(letter),
    predecessor: first === row ? undefined : summarize(first),
    owner: isHeld(row, now) ? row.lease?.owner : undefined,
    readyMs: row.place === 'queue' ? now - readyAt(row) : undefined,
    isSetAside: row.place === 'dead' && (row.isSetAside === true || row.isKeyReleased === true),
    keyId,
    ...(row.timing && { timing: row.timing }),
    ...(outcomeKeyId !== undefined && { outcomeKeyId }),
  }
}

/** Counts equal names, the most frequent first. */
export function tally(names: readonly string[]): WorkCount[] {
  return [...Map.groupBy(names, (name) => name)]
    .map(([name, { length: count }]) => ({ name, count }))
    .sort((a, b) => b.count - a.count || (a.name < b.name ? -1 : 1))
}

/** The load of each group, and the number of its rows that are due or have been attempted. */
export function loadsOf(state: AxisState, now: number): { load: GroupLoad; backlog: number }[] {
  return [...Map.groupBy(selectWork(state, {}, now), (row) => fieldsOf(row, now).group)].map(
    ([group, rows]) => {
      const count = (wanted: string): number => rows.filter((row) => stateOf(row, now) === wanted).length
      const backlog = rows.filter((row) => row.attempts > 0 || isDue(row, now))
      const load = {
        group,
        awaiting: count('awaiting'),
        leased: count('leased'),
        retryScheduled: count('retryScheduled'),
        oldestAgeMs: now - (backlog[0]?.createdAt ?? now),
        tenants: tally(rows.map(tenantOf).filter((tenant) => tenant !== '')).slice(0, 5),
      }
      return { load, backlog: backlog.length }
    },
  )
}

/** See `WorkStore.front`. */
export function frontOf(state: AxisState, now: number): (WorkItem & { count: number })[] {
  const hasSetAsideChild = (row: Row): boolean => setAsideChildOf(state, row) !== undefined
  const heads = selectWork(state, {}, now).filter(
    (row) => (isDue(row, now) || hasSetAsideChild(row)) && (state.laneOf(row)?.rows[0] ?? row) === row,
  )
  const kinds = Map.groupBy(heads, (row) => {
    const { group = defaultGroup, contractName, contractVersion } = row.message
    return JSON.stringify([
      group,
      contractName,
      contractVersion,
      hasSetAsideChild(row),
      (state.laneOf(row)?.letters.size ?? 0) > 0,
    ])
  })
  return [...kinds.values()].map((rows) => ({
    ...itemOf(
      state,
      rows.reduce((a, b) => (readyAt(b) < readyAt(a) ? b : a)),
      now,
    ),
    count: rows.length,
  }))
}

/** See `WorkStore.behindWorkflows`. */
export function behindWorkflows(state: AxisState, now: number): WorkItem[] {
  const waiting = new Map<string, Row>()
  for (const {
    rows: [job, ...later],
  } of [...state.groups.values()].flatMap(({ lanes }) => [...lanes.values()])) {
    if (job === undefined || job.workflow?.terms.onWait !== undefined || !isWaitingWorkflow(job, now))
      continue
    const [next] = later
    if (next && isDue(next, now)) waiting.set(job.message.contractName, next)
  }
  return [...waiting.values()].map((row) => itemOf(state, row, now))
}

/** See `WorkStore.timings`. */
export function timingsOf(state: AxisState, now: number, windowMs = 3_600_000): TimingSum[] {
  const rows = selectRows(state, { handledFrom: new Date(now - windowMs) }, now)
  const timed = rows.flatMap((row) => (row.timing ? { ...row.timing, ...fieldsOf(row, now) } : []))
  return [...Map.groupBy(timed, ({ group }) => group)].map(([name, all]) => {
    const sum = (field: 'waitMs' | 'runMs' | 'attempts'): number =>
      all.reduce((total, one) => total + one[field], 0)
    const maxRunMs = all.reduce((most, { runMs }) => Math.max(most, runMs), 0)
    return {
      name,
      count: all.length,
      waitMs: sum('waitMs'),
      runMs: sum('runMs'),
      attempts: sum('attempts'),
      maxRunMs,
    }
  })
}
