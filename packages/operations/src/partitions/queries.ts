import type { LiveInstance, OperationsStore } from '@litebus/core/adapter'
import type { OperationsStorage } from '../storage.ts'
import type { FanOut } from './fan-out.ts'
import { readMerged } from './lists.ts'
import { added, labelled, later, mergeBy } from './merge.ts'

/** The queries of partitions as one. */
export function combineQueries(
  stores: FanOut<OperationsStore>,
): Omit<OperationsStorage['operations'], 'work' | 'replays' | 'claims'> {
  return {
    async awaitStandby() {
      await stores.read(async (store) => store.awaitStandby?.())
    },
    find: (axis, search, range) =>
      readMerged(stores, range, {
        read: (store, part) => store.find(axis, search, part),
        rank: ({ createdAt }) => -createdAt.getTime(),
      }),
    narrowsSearch: async (search) =>
      (await stores.read(async (store) => store.narrowsSearch?.(search))).includes(true),
    blockedKeys: (axis, range) =>
      readMerged(stores, range, {
        read: (store, part) => store.blockedKeys(axis, part),
        rank: ({ blockedBy }) => blockedBy.createdAt.getTime(),
        label: (key, partition) => ({ ...key, blockedBy: labelled(key.blockedBy, partition) }),
      }),
    backlogs: async (axis) =>
      mergeBy(await stores.read((store) => store.backlogs(axis)), ['group'], (a, b) => ({
        ...added(a, b, ['due']),
        hasProcessor: a.hasProcessor || b.hasProcessor,
      })),
    async activity(axis, windowMs, intervals) {
      const read = (ms: number) => stores.read((store) => store.activity(axis, ms, intervals))
      const asked = await read(windowMs)
      // A busy partition shortens its window, and the intervals of all must be equally long.
      const lengths = new Set(asked.map(({ from, to }) => to - from))
      const windows = lengths.size === 1 ? asked : await read(Math.min(...lengths))
      return windows.reduce((a, b) => ({
        ...added(a, b, [], ['from', 'to']),
        cohorts: [...a.cohorts, ...b.cohorts],
      }))
    },
    instances: async () => mergeBy(await stores.read((store) => store.instances()), ['id'], addReports),
    timers: (key, range, withVersions) =>
      readMerged(stores, range, {
        read: (store, part) => store.timers(key, part, withVersions),
        rank: ({ dueAt }) => dueAt.getTime(),
      }),
  }
}

/** A bus reports to each partition what it does there. It has paused a group once it has done so in all that run it. */
function addReports(a: LiveInstance, b: LiveInstance): LiveInstance {
  const union = <T>(one: readonly T[] = [], other: readonly T[] = []): T[] => mergeBy([one, other])
  const isRunning = (group: string): boolean =>
    [a, b].some(
      ({ groups = [], pausedGroups = [] }) => groups.includes(group) && !pausedGroups.includes(group),
    )
  return {
    ...a,
    seenAt: later(a.seenAt, b.seenAt),
    pausedGroups: union(a.pausedGroups, b.pausedGroups).filter((group) => !isRunning(group)),
    findings: union(a.findings, b.findings),
    downParts: union(a.downParts, b.downParts),
    ...(a.processors && { processors: [...a.processors, ...(b.processors ?? [])] }),
  }
}
