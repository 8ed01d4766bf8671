import type { Clock } from '@litebus/core'
import {
  definedOptions,
  type Replay,
  type ReplayFilter,
  type ReplaySpan,
  type ReplayStore,
  type ReplaySurvey,
} from '@litebus/core/adapter'
import { streamTopic } from '@litebus/core/internal'
import type { AxisState } from './axis-state.ts'
import { inRange } from './list-range.ts'
import type { Row } from './row.ts'
import type { MemoryWorkSignal } from './work-signal.ts'

interface Progress {
  replay: Replay
  /** The last sequence that it has examined. */
  position: number
  readonly end: number
  pending: readonly Row[]
}

/** Creates the replays of an outbox. */
export function createMemoryReplays(
  { state, signal }: { readonly state: AxisState; readonly signal: MemoryWorkSignal },
  clock: Clock,
): ReplayStore {
  const replays = new Map<string, Progress>()
  const published = (): Row[] =>
    [...state.byId.values()].filter(({ place }) => place === 'done').sort((a, b) => a.sequence - b.sequence)
  const isBlocked = (row: Row): boolean =>
    row.place === 'dead' || (row.place === 'queue' && (state.laneOf(row)?.letters.size ?? 0) > 0)
  const queueNext = (progress: Progress, limit: number): { rows: readonly Row[]; deleted: number } => {
    const { replay, position, end } = progress
    const rest = published().filter(
      (row) => row.sequence > position && row.sequence <= end && matches(row, replay.filter),
    )
    const rows = rest.filter(isRetained).slice(0, limit)
    progress.position = rows[limit - 1]?.sequence ?? end
    for (const row of rows) {
      row.message = { ...row.message, replayId: replay.id }
      row.attempts = row.losses = 0
      row.endedAt = row.firstFailureAt = row.refundedRuns = undefined
      row.failures = []
      row.dueAt = clock.now()
      state.enqueue(row)
    }
    signal.raise()
    return {
      rows,
      deleted: rest.filter(({ sequence }) => sequence <= progress.position).length - rows.length,
    }
  }
  return {
    survey(filter) {
      const all = published()
      const found = all.filter((row) => matches(row, filter))
      return Promise.resolve(
        definedOptions<ReplaySurvey>({
          retained: spanOf(found.filter(isRetained)),
          deleted: spanOf(found.filter((row) => !isRetained(row))),
          recordedSince: all[0]?.message.createdAt,
        }),
      )
    },
    begin(given) {
      const end = published().at(-1)?.sequence ?? 0
      const counts = { queued: 0, pending: 0, blocked: 0, deleted: 0 }
      const replay = { ...given, ...counts, at: new Date(clock.now()), isFinished: end === 0 }
      replays.set(given.id, { replay, position: 0, end, pending: [] })
      return Promise.resolve()
    },
    advance(id, { limit, maxPending }) {
      const progress = replays.get(id)
      if (progress === undefined) return Promise.resolve(undefined)
      const { replay, pending, end } = progress
      const left = pending.filter((row) => row.place === 'queue' && !isBlocked(row))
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
        isIdle: !goesOn && left.length === pending.length,
      })
    },
    list: (range) =>
      inRange(
        [...replays.values()].map(({ replay }, index) => ({ item: replay, position: [String(-index)] })),
        range,
      ),
  }
}

function isRetained({ payload }: Row): boolean {
  return payload === 'stored'
}

function matches(row: Row, { streams, contracts, from, before }: ReplayFilter): boolean {
  const { topic = '', contractName } = row.message
  const hasTopic =
    streams?.some((stream) => topic === streamTopic + stream) ??
    (contracts !== undefined || topic.startsWith(streamTopic))
  return (
    (hasTopic || !isRetained(row)) &&
    (contracts?.includes(contractName) ?? true) &&
    row.createdAt >= (from?.getTime() ?? -Infinity) &&
    row.createdAt < (before?.getTime() ?? Infinity)
  )
}

function spanOf(rows: readonly Row[]): ReplaySpan | undefined {
  const times = rows.map(({ message }) => message.createdAt).sort((a, b) => a.getTime() - b.getTime())
  const [firstAt, lastAt] = [times[0], times.at(-1)]
  return firstAt && lastAt && { count: rows.length, firstAt, lastAt }
}
