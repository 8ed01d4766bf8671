import type { Replay, ReplaySpan, ReplayStore, ReplaySurvey } from '@litebus/core/adapter'
import { definedOptions } from '@litebus/core/internal'
import type { FanOut } from './fan-out.ts'
import { readMerged, timeOfId } from './lists.ts'
import { added, earlier, later, mergeBy, sumBy } from './merge.ts'

/** Stores keep a filter as it is, so it also records that a replay is confined to one partition. */
type ConfinedFilter = Replay['filter'] & { readonly partitions?: readonly [string] }

/** A replay has one id in all partitions. Each keeps its own progress, since no ordering key spans two. */
export function combineReplays(stores: FanOut<ReplayStore>, only: string | undefined): ReplayStore {
  let last: Replay | undefined
  const find = async (id: string): Promise<Replay | undefined> => {
    if (last?.id === id) return last
    const steps = await stores.all((store) => store.advance(id, { limit: 1, maxPending: 0 }))
    return (last = steps.find(Boolean)?.replay)
  }
  return {
    survey: async (filter) => (await stores.all((store) => store.survey(filter))).reduce(addSurveys),
    async begin(replay) {
      const filter: ConfinedFilter = { ...replay.filter, ...(only !== undefined && { partitions: [only] }) }
      await stores.all((store) => store.begin({ ...replay, filter }))
    },
    async advance(id, { limit, maxPending }) {
      const replay = await find(id)
      if (replay === undefined) return undefined
      const { partitions }: ConfinedFilter = replay.filter
      const targets = stores.within(partitions?.[0])
      const share = (amount: number): number => Math.ceil(amount / targets.names.length)
      const bounds = { limit: share(limit), maxPending: share(maxPending) }
      const steps = await targets.all(async (store) => {
        const step = await store.advance(id, bounds)
        if (step !== undefined) return step
        // This partition failed while the replay began.
        await store.begin(replay)
        return store.advance(id, bounds)
      })
      return steps.reduce(
        (a, b) =>
          a &&
          b && {
            replay: addReplays(a.replay, b.replay),
            queued: a.queued + b.queued,
            isIdle: a.isIdle && b.isIdle,
          },
      )
    },
    blockerOf: async (id) => (await stores.read(async (store) => store.blockerOf(id))).find(Boolean),
    list: (range) =>
      readMerged(stores, range, {
        read: (store, part) => store.list(part),
        rank: (replay) => -timeOfId(replay),
        label: (replay) => replay,
        join: (a, b) => (a.id === b.id ? addReplays(a, b) : undefined),
      }),
  }
}

function addReplays(a: Replay, b: Replay): Replay {
  return {
    ...added(a, b, ['queued', 'pending', 'blocked', 'deleted']),
    at: earlier(a.at, b.at),
    isFinished: a.isFinished && b.isFinished,
  }
}

function addSurveys(a: ReplaySurvey, b: ReplaySurvey): ReplaySurvey {
  return definedOptions<ReplaySurvey>({
    omitted: either(a.omitted, b.omitted, (...lists) =>
      sumBy(lists, ['contractName', 'receiver', 'isSuperseded'], ['count']),
    ),
    selected: either(a.selected, b.selected, (...lists) =>
      sumBy(lists, ['contractName', 'receiver'], ['count']),
    ),
    keyedContracts: either(a.keyedContracts, b.keyedContracts, (...lists) => mergeBy(lists)),
    retained: either(a.retained, b.retained, addSpans),
    deleted: either(a.deleted, b.deleted, addSpans),
    recordedSince: either(a.recordedSince, b.recordedSince, earlier),
  })
}

function addSpans(a: ReplaySpan, b: ReplaySpan): ReplaySpan {
  return {
    count: a.count + b.count,
    firstAt: earlier(a.firstAt, b.firstAt),
    lastAt: later(a.lastAt, b.lastAt),
  }
}

function either<T>(a: T | undefined, b: T | undefined, combine: (a: T, b: T) => T): T | undefined {
  return a === undefined || b === undefined ? (a ?? b) : combine(a, b)
}
