/* Advances a replay that is recorded. */
import { ArgumentError } from '@litebus/core'
import { sleep, type Replay, type ReplayStep } from '@litebus/core/adapter'
import { isUuid } from '@litebus/core/internal'
import type { Context } from '../options.ts'
import type { ReplayOptions } from './types.ts'

/** Together they bound the replayed messages that a live one can find ahead of it. */
const largestStep = 1000
const mostPending = 2000
const pollMs = 50

/** Runs a replay as far as it gets. A finished replay of a whole stream ends the report of a loss that came before its plan. */
export async function continueReplay(context: Context, id: string, options: ReplayOptions): Promise<Replay> {
  const replay = await run(context, id, options)
  const { streams, plan = replay } = replay.filter
  const isWhole = Object.keys(replay.filter).every((name) =>
    ['streams', 'from', 'newestOnly', 'plan'].includes(name),
  )
  const notes = context.storage.subscriptions.streams
  if (!replay.isFinished || !isWhole) return replay
  for (const { stream, fact, ageMs } of await notes.list())
    if (
      fact === 'lost' &&
      (streams?.includes(stream) ?? true) &&
      context.clock.now() - ageMs <= plan.at.getTime()
    )
      await notes.set({ stream, fact: 'replayed', value: 1 })
  return replay
}

/** All progress is in the store, so the process may end at any point. */
async function run(
  { store, clock }: Context,
  id: string,
  { ratePerSecond = Infinity, idleTimeoutMs = 120_000, signal, onProgress }: ReplayOptions,
): Promise<Replay> {
  const limit = Math.min(largestStep, Math.ceil(ratePerSecond / 10))
  // A relay that returns after an outage finds about one second of messages.
  const maxPending = Math.min(mostPending, ratePerSecond)
  const advance = async (room: number): Promise<ReplayStep> => {
    const step = isUuid(id) ? await store.replays.advance(id, { limit, maxPending: room }) : undefined
    if (step !== undefined) return step
    throw new ArgumentError(`expected the id of a replay of this service, found ${id}: the audit lists them`)
  }
  await advance(0)
  for (let progressAt = clock.monotonic(); ;) {
    const startedAt = clock.monotonic()
    const isAborted = signal?.aborted === true
    const { replay, queued, isIdle } = await advance(isAborted ? 0 : maxPending)
    const now = clock.monotonic()
    if (!isIdle) {
      progressAt = now
      onProgress?.(replay)
    }
    if (replay.isFinished || isAborted || now - progressAt >= idleTimeoutMs) return replay
    const waitsForRelay = isIdle || replay.pending - queued >= maxPending
    const waitMs = Math.max(waitsForRelay ? pollMs : 0, startedAt + (queued * 1000) / ratePerSecond - now)
    if (waitMs > 0) await sleep(clock, waitMs, signal)
  }
}
