import { ArgumentError, InvalidOperationError, uuidV7, type Clock } from '@litebus/core'
import {
  definedOptions,
  isUuid,
  sleep,
  type Replay,
  type ReplayFilter,
  type ReplayStore,
} from '@litebus/core/adapter'
import { readShape } from '../arguments.ts'
import type { Context } from '../options.ts'
import { filterShape, optionsShape, requestShape } from './arguments.ts'
import type { ReplayOperations, ReplayOptions } from './types.ts'
import { replayWarnings } from './warnings.ts'

/** Together they bound the replayed messages that a live one can find ahead of it. */
const largestStep = 1000
const mostPending = 2000
const pollMs = 50

/** Creates the replay operations of a storage. */
export function createReplayOperations({ store, storage, clock }: Context): ReplayOperations {
  const replays = (): ReplayStore => {
    if (store.replays !== undefined) return store.replays
    throw new InvalidOperationError(
      'expected a storage with operations.replays, found none: upgrade the storage package',
    )
  }
  /** A finished replay of a whole stream ends the report of a loss that came before it. */
  const finish = async (id: string, options: ReplayOptions): Promise<Replay> => {
    const replay = await run(replays(), clock, id, options)
    const { streams, contracts, before } = replay.filter
    const notes = storage.subscriptions?.streams
    if (notes === undefined || !replay.isFinished || (contracts ?? before) !== undefined) return replay
    for (const { stream, fact, ageMs } of await notes.list())
      if (
        fact === 'lost' &&
        (streams?.includes(stream) ?? true) &&
        clock.now() - ageMs <= replay.at.getTime()
      )
        await notes.set({ stream, fact: 'replayed', value: 1 })
    return replay
  }
  return {
    async planReplay(given) {
      const filter = readShape(filterShape, given)
      const survey = await replays().survey(filter)
      return { ...survey, warnings: replayWarnings(filter, survey, await store.instances()) }
    },
    async replay(request) {
      const { actor, reason, streams, contracts, from, before, ...options } = readShape(requestShape, request)
      const id = uuidV7()
      await replays().begin({
        id,
        actor,
        reason,
        filter: definedOptions<ReplayFilter>({ streams, contracts, from, before }),
      })
      return finish(id, options)
    },
    resumeReplay: async (id, options = {}) => finish(id, readShape(optionsShape, options)),
  }
}

/** All progress is in the store, so the process may end at any point. */
async function run(
  replays: ReplayStore,
  clock: Clock,
  id: string,
  { ratePerSecond = Infinity, idleTimeoutMs = 120_000, signal, onProgress }: ReplayOptions,
): Promise<Replay> {
  const limit = Math.min(largestStep, Math.ceil(ratePerSecond / 10))
  // A relay that returns after an outage finds about one second of messages.
  const maxPending = Math.min(mostPending, ratePerSecond)
  for (let progressAt = clock.monotonic(); ;) {
    const startedAt = clock.monotonic()
    const isAborted = signal?.aborted === true
    const step = isUuid(id)
      ? await replays.advance(id, { limit, maxPending: isAborted ? 0 : maxPending })
      : undefined
    if (step === undefined)
      throw new ArgumentError(
        `expected the id of a replay of this service, found ${id}: the audit lists them`,
      )
    const { replay, queued, isIdle } = step
    const now = clock.monotonic()
    if (!isIdle) {
      progressAt = now
      onProgress?.(replay)
    }
    if (replay.isFinished || isAborted || now - progressAt >= idleTimeoutMs) return replay
    const waitsForRelay = isIdle || replay.pending - queued >= maxPending
    const waitMs = waitsForRelay ? pollMs : startedAt + (queued * 1000) / ratePerSecond - now
    if (waitMs > 0) await sleep(clock, waitMs, signal)
  }
}
