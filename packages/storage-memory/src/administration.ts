import type {
  MessageFilter,
  MessagePage,
  MessageRecord,
  QueueStatistics,
  RequeueResult,
  RetentionRequest,
  RetentionResult,
  StatusCounts,
} from '@litebus/core'
import type { EndedElsewhere, RetentionScope } from '@litebus/core/adapter'
import {
  leaseExpired,
  type ResolvedMessageQuery,
  cancelledByOperator,
  defaultGroup,
  selectionOfFilter,
  statisticsOf,
} from '@litebus/core/internal'
import { askOtherPartitions, isActiveAfter } from './senders.ts'
import type { AxisState } from './axis-state.ts'
import { sentDigestOf, dueAtOf, isDue, isHeld, stateOf, isWaitingWorkflow, type Row } from './row.ts'
import { selectRows } from './select-rows.ts'
import { extendChildTimeouts } from './step-cascades.ts'

/** A row as operators see it. */
export function recordOf(row: Row, now: number): MessageRecord {
  return {
    message: { ...row.message, body: Uint8Array.from(row.message.body) },
    payload: row.payload,
    state: stateOf(row, now),
    attempts: row.attempts,
    failures: row.failures,
    ...(row.place === 'queue' && !isHeld(row, now) ? { dueAt: new Date(dueAtOf(row)) } : {}),
    ...(row.endedAt === undefined ? {} : { endedAt: new Date(row.endedAt) }),
    ...(row.firstFailureAt === undefined ? {} : { firstFailureAt: new Date(row.firstFailureAt) }),
  }
}

/** One page by sequence. */
export function query(
  state: AxisState,
  { filter, limit, after }: ResolvedMessageQuery,
  now: number,
): MessagePage {
  const found = select(state, filter, now).filter((row) => row.sequence > Number(after))
  const page = found.slice(0, limit)
  const last = page.at(-1)
  return {
    records: page.map((row) => recordOf(row, now)),
    ...(found.length > page.length && last !== undefined ? { next: String(last.sequence) } : {}),
  }
}

/** Requeues dead letters; those parked for lost leases run in isolation. */
export function requeue(
  state: AxisState,
  { filter, limit }: { readonly filter: MessageFilter; readonly limit: number },
  now: number,
): RequeueResult {
  const rows = select(state, filter, now)
    .filter((row) => row.place === 'dead')
    .slice(0, limit)
  for (const row of rows) requeueRow(state, row, now)
  return { requested: rows.length, requeued: rows.length }
}

/** Returns a dead letter to the queue. */
export function requeueRow(state: AxisState, row: Row, now: number): void {
  extendChildTimeouts(row, now)
  state.unpark(row)
  row.attempts = 0
  row.refundedRuns = undefined
  row.endedAt = undefined
  row.dueAt = now
  row.losses = row.failures.at(-1)?.code === leaseExpired.code ? 2 : 0
  state.enqueue(row)
}

/** Deletes messages that are not leased. */
export function purge(
  state: AxisState,
  { filter, limit }: { readonly filter: MessageFilter; readonly limit: number },
  now: number,
): number {
  const rows = select(state, filter, now)
    .filter((row) => !isHeld(row, now))
    .slice(0, limit)
  for (const row of rows) state.forget(row)
  return rows.length
}

/** Counts by state. */
export function statusCounts(
  state: AxisState,
  now: number,
  includeBlocked = false,
  rows: Iterable<Row> = state.byId.values(),
): StatusCounts {
  const counts = { awaiting: 0, leased: 0, retryScheduled: 0, parked: 0 }
  let oldest = Infinity
  let cancelled = 0
  for (const row of rows) {
    const at = stateOf(row, now)
    if (at === 'succeeded') continue
    counts[at] += 1
    if (at === 'parked' && row.failures.at(-1)?.code === cancelledByOperator.code) cancelled += 1
    if (row.place !== 'queue' || !isDue(row, now)) continue
    const lane = state.laneOf(row)
    const [first] = lane?.rows ?? []
    if (first?.workflow?.terms.onWait === 'holdKey' && isWaitingWorkflow(first, now)) continue
    if (includeBlocked || (lane?.letters.size ?? 0) === 0) oldest = Math.min(oldest, dueAtOf(row))
  }
  const keysBlocked = [...state.groups.values()]
    .flatMap(({ lanes }) => [...lanes.values()])
    .filter((lane) => lane.letters.size > 0).length
  return {
    ...counts,
    keysBlocked,
    ...(cancelled > 0 && { cancelled }),
    ...(oldest <= now ? { oldestDueAgeMs: now - oldest } : {}),
  }
}

/** Counts by group and state. */
export function queueStatistics(state: AxisState, now: number, includeBlocked = false): QueueStatistics {
  const unfinished = [...state.byId.values()].filter((row) => stateOf(row, now) !== 'succeeded')
  const groups = [...Map.groupBy(unfinished, ({ message }) => message.group ?? defaultGroup)].map(
    ([group, rows]) => {
      const {
        awaiting,
        parked,
        cancelled = 0,
        leased,
        retryScheduled,
        oldestDueAgeMs,
      } = statusCounts(state, now, includeBlocked, rows)
      const delayed = rows.filter((row) => stateOf(row, now) === 'awaiting' && !isDue(row, now)).length
      const counts = {
        awaiting: awaiting - delayed,
        delayed,
        leased,
        retryScheduled,
        parked: parked - cancelled,
      }
      return { group, ...counts, ...(oldestDueAgeMs !== undefined && { oldestDueAgeMs }) }
    },
  )
  return statisticsOf(groups, statusCounts(state, now, includeBlocked, []).keysBlocked)
}

/** Deletes payloads, later identities, of succeeded messages. */
export async function runRetention(
  { state, inbox }: { readonly state: AxisState; readonly inbox: AxisState },
  { retentionMs, dedupRetentionMs, limit }: Required<RetentionRequest>,
  now: number,
  { groups, isExcluded }: RetentionScope = { groups: [], isExcluded: true },
  elsewhere?: EndedElsewhere,
): Promise<RetentionResult> {
  const senders = (): (string | undefined)[] =>
    [...state.byId.values()].filter((row) => now - (row.endedAt ?? now) >= dedupRetentionMs).map(senderOf)
  const mayBeElsewhere =
    elsewhere && (await askOtherPartitions(inbox, senders(), { elsewhere, ageMs: dedupRetentionMs }))
  let payloads = 0
  let identities = 0
  for (const row of state.byId.values()) {
    const { group = '' } = row.message
    if (row.place !== 'done' || groups.includes(group) === isExcluded) continue
    const age = now - (row.endedAt ?? row.createdAt)
    if (age >= retentionMs && row.payload === 'stored' && payloads < limit) {
      payloads += 1
      stripPayload(row)
      state.history.forgetTexts(row.message.id)
      if (!isExcluded) row.message = { ...row.message, group }
    }
    if (age >= dedupRetentionMs && row.payload === 'deleted' && identities < limit) {
      if (isActiveAfter(inbox, [row.senderId, row.movedTo], now - dedupRetentionMs)) continue
      if (mayBeElsewhere?.(row.senderId) === true) continue
      identities += 1
      state.forget(row)
    }
  }
  return { payloads, identities }
}

function senderOf({ senderId, message }: Row): string | undefined {
  return senderId ?? message.senderId ?? message.causationId
}

/** Reduces a row to its identity. */
export function stripPayload(row: Row): void {
  row.senderId = senderOf(row)
  row.bodyDigest = sentDigestOf(row)
  row.originalBody = undefined
  row.result = undefined
  row.steps = undefined
  row.signals = undefined
  row.output = undefined
  row.keys = undefined
  row.workflow = undefined
  const { id, contractName, contractVersion, createdAt, tenantId, idempotencyKey, trace, sortedDigest } =
    row.message
  row.message = {
    id,
    contractName,
    contractVersion,
    createdAt,
    body: new Uint8Array(),
    ...(tenantId === undefined ? {} : { tenantId }),
    ...(idempotencyKey === undefined ? {} : { idempotencyKey }),
    ...(trace === undefined ? {} : { trace }),
    ...(sortedDigest === undefined ? {} : { sortedDigest }),
  }
  row.payload = 'deleted'
}

function select(state: AxisState, filter: MessageFilter, now: number): Row[] {
  return selectRows(state, selectionOfFilter(filter), now)
}
