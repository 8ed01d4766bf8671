import { isLiteBusError, type Clock, type StoredMessage } from '@litebus/core'
import type {
  Axis,
  GroupSubscription,
  Replay,
  ReplayFilter,
  ReplayStore,
  ReplaySurvey,
} from '@litebus/core/adapter'
import {
  addToSurvey,
  closestReplayRows,
  defaultGroup,
  definedOptions,
  isReplayedToGroups,
  replayedCopy,
  replayVerdictOf,
} from '@litebus/core/internal'
import { append } from './append.ts'
import type { AxisState } from './axis-state.ts'
import { inRange } from './list-range.ts'
import type { Row } from './row.ts'
import type { Transactions } from './transaction.ts'
import type { MemoryWorkSignal } from './work-signal.ts'

interface Parts {
  readonly axes: Readonly<Record<Axis, { readonly state: AxisState; readonly signal: MemoryWorkSignal }>>
  readonly transactions: Transactions
  /** The subscriptions to a contract with their lineages. */
  readonly subscribersOf: (contract: string) => readonly GroupSubscription[]
  readonly clock: Clock
}

interface Progress {
  replay: Replay
  /** The last sequence that it has examined. */
  position: number
  readonly end: number
  pending: readonly Row[]
}

/** Creates the replays of a storage. */
export function createMemoryReplays({ axes, transactions, subscribersOf, clock }: Parts): ReplayStore {
  const replays = new Map<string, Progress>()
  const axisOf = ({ group }: ReplayFilter) => (group === undefined ? axes.outbox : axes.inbox)
  const targetOf = (
    { message: { contractName } }: Row,
    { group }: ReplayFilter,
  ): GroupSubscription | undefined =>
    isReplayedToGroups(contractName)
      ? subscribersOf(contractName).find((one) => one.group === group)
      : undefined
  const isSource = (row: Row, filter: ReplayFilter): boolean =>
    filter.group === undefined
      ? row.place === 'done' || row.message.replayTo !== undefined
      : (row.message.group ?? defaultGroup) !== filter.group && targetOf(row, filter) !== undefined
  const scan = (filter: ReplayFilter) => {
    const rows = [...axisOf(filter).state.byId.values()].sort((a, b) => a.sequence - b.sequence)
    const all = filter.group === undefined ? rows : closestReplayRows(rows)
    const byKey = Map.groupBy(all, ({ message }) => message.orderingKey)
    return all
      .filter((row) => isSource(row, filter))
      .map((row) => ({ row, verdict: replayVerdictOf(row, filter, byKey.get(row.message.orderingKey)) }))
  }
  const republish = (row: Row, { id, filter }: Replay): Row => {
    row.message = definedOptions<StoredMessage>({ ...row.message, replayId: id, replayTo: filter.to })
    row.attempts = row.losses = 0
    row.endedAt = row.firstFailureAt = row.refundedRuns = undefined
    row.failures = []
    row.dueAt = clock.now()
    axes.outbox.state.enqueue(row)
    return row
  }
  const isDelayed = ({ place, dueAt, attempts, wasReleased }: Row): boolean =>
    place === 'queue' && dueAt > clock.now() && attempts === 0 && wasReleased !== true
  const copyToGroup = (row: Row, { id, filter }: Replay): Row | undefined => {
    const { state } = axes.inbox
    const replayed = replayedCopy(row.message, targetOf(row, filter) ?? { group: defaultGroup }, id)
    if (replayed === undefined) return undefined
    const delay = isDelayed(row) && { visibility: { at: new Date(row.dueAt) } }
    const copy = { ...replayed, ...delay }
    const transaction = transactions.begin()
    try {
      append({ state, transactions, transaction, now: clock.now(), maxPendingRows: Infinity }, [copy])
      for (const one of transaction.pending) one.row.bodyDigest = row.bodyDigest
      return transaction.pending[0]?.row
    } catch (error) {
      if (!isLiteBusError(error, 'IDEMPOTENCY_CONFLICT', 'DUPLICATE_IN_FLIGHT')) throw error
      return undefined
    } finally {
      transaction.commit()
    }
  }
  const restOf = ({ replay, position, end }: Progress) =>
    scan(replay.filter).filter(({ row }) => row.sequence > position && row.sequence <= end)
  const queueNext = (progress: Progress, limit: number): { rows: readonly Row[]; deleted: number } => {
    const { replay, end } = progress
    const isLocal = replay.filter.group !== undefined
    const rest = restOf(progress)
    const next = rest.flatMap(({ row, verdict }) => (verdict === 'retained' ? row : [])).slice(0, limit)
    // A copy that is queued for one receiver does not serve the others.
    const taken = isLocal ? undefined : next.find(({ place }) => place !== 'done')
    progress.position = taken === undefined ? (next[limit - 1]?.sequence ?? end) : taken.sequence - 1
    const isPassed = ({ sequence }: Row): boolean => sequence <= progress.position
    const rows = next
      .filter(isPassed)
      .flatMap((row) => (isLocal ? copyToGroup : republish)(row, replay) ?? [])
    axisOf(replay.filter).signal.raise()
    return { rows, deleted: rest.filter(({ row, verdict }) => verdict === 'deleted' && isPassed(row)).length }
  }
  return {
    survey(filter) {
      let survey: ReplaySurvey = {}
      for (const { row, verdict } of scan(filter)) {
        const { contractName, topic, orderingKey, createdAt: at } = row.message
        const found = {
          contractName,
          topic,
          hasKey: orderingKey !== undefined,
          count: 1,
          firstAt: at,
          lastAt: at,
        }
        survey = {
          recordedSince: at,
          ...(verdict === undefined ? survey : addToSurvey(survey, { ...found, verdict })),
        }
      }
      return Promise.resolve(survey)
    },
    begin(given) {
      const end = scan(given.filter).at(-1)?.row.sequence ?? 0
      const counts = { queued: 0, pending: 0, blocked: 0, deleted: 0 }
      const replay = { ...given, ...counts, at: new Date(clock.now()), isFinished: end === 0 }
      replays.set(given.id, { replay, position: 0, end, pending: [] })
      return Promise.resolve()
    },
    advance(id, { limit, maxPending }) {
      const progress = replays.get(id)
      if (progress === undefined) return Promise.resolve(undefined)
      const { replay, pending, position, end } = progress
      const { state } = axisOf(replay.filter)
      const isBlocked = (row: Row): boolean =>
        row.place === 'dead' || (row.place === 'queue' && (state.laneOf(row)?.letters.size ?? 0) > 0)
      // A delay can last for months, and holds up its key.
      const isAwaited = (row: Row): boolean =>
        replay.filter.group === undefined || ![row, state.laneOf(row)?.rows[0] ?? row].some(isDelayed)
      const left = pending.filter((row) => row.place === 'queue' && !isBlocked(row) && isAwaited(row))
      const goesOn = left.length < maxPending && progress.position < end
      const { rows, deleted } = goesOn ? queueNext(progress, limit) : { rows: [], deleted: 0 }
      progress.pending = [...left, ...rows]
      progress.replay = {
        ...replay,
        queued: replay.queued + rows.length,
        pending: progress.pending.length,
        blocked: replay.blocked + pending.filter(isBlocked).length,
        deleted: replay.deleted + deleted,
        isFinished: progress.position === end && progress.pending.length === 0,
      }
      return Promise.resolve({
        replay: progress.replay,
        queued: rows.length,
        isIdle: progress.position === position && left.length === pending.length,
      })
    },
    blockerOf(id) {
      const progress = replays.get(id)
      const rest =
        progress === undefined || progress.replay.filter.group !== undefined ? [] : restOf(progress)
      const taken = rest.find(({ row, verdict }) => verdict === 'retained' && row.place !== 'done')?.row
      const [letter] = taken?.place === 'queue' ? (axes.outbox.state.laneOf(taken)?.letters ?? []) : [taken]
      return Promise.resolve(letter?.message.id)
    },
    list: (range) =>
      inRange(
        [...replays.values()].map(({ replay }, index) => ({ item: replay, position: [String(-index)] })),
        range,
      ),
  }
}
