import type { Clock } from '@litebus/core'
import type { Axis, Cohort, MessageSummary, OperationsStore } from '@litebus/core/adapter'
import {
  cancelledByOperator,
  createActionClaims,
  defaultGroup,
  summaryOf,
  type ClaimRecord,
} from '@litebus/core/internal'
import { recordOf } from './administration.ts'
import type { AxisState } from './axis-state.ts'
import type { MemoryInstances } from './instances.ts'
import { hasJobKey } from './job-keys.ts'
import { inRange } from './list-range.ts'
import { outcomeOfRow, withOutcome } from './outcomes.ts'
import { isDue, isHeld, type Row } from './row.ts'
import type { MemoryTimers } from './timers.ts'
import { earliest } from './lane.ts'

interface Parts {
  readonly axes: Readonly<Record<Axis, { readonly state: AxisState }>>
  readonly instances: MemoryInstances
  readonly timers: MemoryTimers
  readonly clock: Clock
}

/** Creates the queries of operators. */
export function createMemoryOperations({
  axes,
  instances,
  timers,
  clock,
}: Parts): Omit<OperationsStore, 'work' | 'reruns' | 'families' | 'replays'> {
  const rowsOf = (axis: Axis): Row[] => [...axes[axis].state.byId.values()]
  const summarize = (axis: Axis, row: Row): MessageSummary =>
    summaryOf(axis, recordOf(row, clock.now()), row.message.body.byteLength)
  const claims = new Map<string, ClaimRecord>()
  return {
    claims: createActionClaims({
      read: (id) => Promise.resolve(claims.get(id)),
      change(id, rule) {
        const { next, answer } = rule(claims.get(id), clock.now())
        if (next === undefined) claims.delete(id)
        else claims.set(id, next)
        return Promise.resolve(answer)
      },
    }),
    find(axis, { text, by, idempotencyKeys = [], keyName }, range) {
      const found = rowsOf(axis).filter(
        (row) =>
          by.some((field) => row.message[field] === text) ||
          idempotencyKeys.some((key) => row.message.idempotencyKey === key) ||
          (keyName !== undefined && hasJobKey(row, keyName)),
      )
      return inRange(
        found.map((row) => ({
          item: withOutcome(summarize(axis, row), row, clock.now()),
          position: [String(-row.sequence)],
        })),
        range,
      )
    },
    waitsFor(axis, id) {
      const { state } = axes[axis]
      const row = state.byId.get(id)
      const lane = row?.place === 'queue' ? state.laneOf(row) : undefined
      const first = lane && (earliest(lane.letters) ?? lane.rows[0])
      return Promise.resolve(first === undefined || first === row ? undefined : summarize(axis, first))
    },
    blockedKeys(axis, range) {
      const lanes = [...axes[axis].state.groups.values()].flatMap((group) => [...group.lanes.values()])
      const blocked = lanes.flatMap(({ letters, rows }) => {
        const first = earliest(letters)
        if (first === undefined) return []
        const item = { blockedBy: summarize(axis, first), deadLetters: letters.size, waiting: rows.length }
        return { item, position: [String(first.sequence)] as const }
      })
      return inRange(blocked, range)
    },
    backlogs(axis) {
      const queued = rowsOf(axis).filter(({ place }) => place === 'queue')
      const groups = Map.groupBy(queued, ({ message }) => message.group ?? defaultGroup)
      return Promise.resolve(
        [...groups].map(([group, rows]) => ({
          group,
          due: rows.filter((row) => isDue(row, clock.now())).length,
          hasProcessor: rows.some((row) => isHeld(row, clock.now())),
        })),
      )
    },
    hasProcessor: (axis, group) =>
      Promise.resolve(
        rowsOf(axis).some((row) => (row.message.group ?? defaultGroup) === group && isHeld(row, clock.now())),
      ),
    activity(axis, windowMs) {
      const to = clock.now()
      const from = to - windowMs
      const cohorts = rowsOf(axis).flatMap((row): Cohort[] => {
        const { createdAt, endedAt, place, attempts, dueAt } = row
        if (endedAt === undefined) return attempts > 0 || dueAt <= to ? [{ count: 1, createdAt }] : []
        const state = place === 'done' ? 'succeeded' : 'parked'
        const mark = outcomeOfRow(row, to) === 'cancelled' && { isCancelled: true }
        return endedAt > from ? [{ count: 1, createdAt, end: { at: endedAt, state, ...mark } }] : []
      })
      for (const { item } of axes[axis].state.history.letters()) {
        const at = item.at.getTime()
        if (at > from && item.failures.at(-1)?.code !== cancelledByOperator.code)
          cohorts.push({ count: 1, createdAt: at, end: { at, state: 'parked' } })
      }
      return Promise.resolve({ from, to, cohorts })
    },
    oldestPayloadAgeMs(axis) {
      const now = clock.now()
      const kept = rowsOf(axis).filter(({ place, payload }) => place === 'done' && payload === 'stored')
      return Promise.resolve(kept.reduce((age, { endedAt = now }) => Math.max(age, now - endedAt), 0))
    },
    instances: () => Promise.resolve(instances.live()),
    timers(key, range, withVersions, messagesOf) {
      const pending = timers
        .pending(withVersions, messagesOf !== undefined)
        .filter((timer) => key === undefined || timer.key === key)
        .filter(({ contractName }) => messagesOf?.includes(contractName) !== false)
      return inRange(
        pending.map((item) => ({
          item,
          position: [String(item.dueAt.getTime()), item.key, item.contractName, item.tenantId ?? ''],
        })),
        range,
      )
    },
  }
}
