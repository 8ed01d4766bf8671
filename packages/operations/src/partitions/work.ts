import type { ListPosition, MessageChange, ServiceChange, WorkItem, WorkStore } from '@litebus/core/adapter'
import { selectedIn, sumOfEffects } from '@litebus/core/internal'
import { combineErasure } from './erasure.ts'
import type { FanOut } from './fan-out.ts'
import { readMerged, readMergedPart, timeOfId } from './lists.ts'
import { added, labelled, largestCounts, mergeBy, sumBy } from './merge.ts'
import { refuseSharedIds } from './shared-ids.ts'
import type { OperationsStorage } from '../storage.ts'

const newestFirst = ({ at }: { readonly at: Date }): number => -at.getTime()

function labelItem<T extends WorkItem>(item: T, partition: string): T {
  const { message, letter, predecessor } = item
  return {
    ...item,
    message: labelled(message, partition),
    letter: letter && labelled(letter, partition),
    predecessor: predecessor && labelled(predecessor, partition),
  }
}

/** The lists, changes and history of partitions as one. */
export function combineWork(
  stores: FanOut<WorkStore>,
  home: string,
): OperationsStorage['operations']['work'] {
  const targetsOf = ({ action }: MessageChange | ServiceChange): FanOut<WorkStore> => {
    if (action === 'runSchedule') return stores.within(home)
    return action === 'unsubscribe' ? stores.within(undefined) : stores
  }
  return {
    ...combineErasure(stores.within(undefined)),
    browse: (axis, filter, range) =>
      readMerged(stores, range, {
        read: (store, part) => store.browse(axis, filter, part),
        rank: ({ message }) => (filter.state === 'succeeded' ? -1 : 1) * message.createdAt.getTime(),
        label: labelItem,
      }),
    scanPayloads: (axis, filter, text, range) =>
      readMerged(stores, range, {
        read: (store, part) => store.scanPayloads(axis, filter, text, part),
        rank: ({ at }) => (filter.state === 'succeeded' ? -1 : 1) * at.getTime(),
      }),
    count: async (...given) => largestCounts(await stores.read((store) => store.count(...given)), 100),
    countRetryingSteps: async () =>
      (await stores.read((store) => store.countRetryingSteps())).reduce((a, b) => a + b, 0),
    loads: async (axis) =>
      mergeBy(await stores.read((store) => store.loads(axis)), ['group'], (a, b) => ({
        ...added(a, b, ['awaiting', 'leased', 'retryScheduled'], ['oldestAgeMs']),
        tenants: largestCounts([a.tenants, b.tenants], 5),
      })),
    stepLoads: async () =>
      sumBy(
        await stores.read((store) => store.stepLoads()),
        ['contract', 'step', 'state', 'isRetrying'],
        ['count'],
      ),
    attempted: (axis, filter, range) =>
      readMergedPart(stores, range, {
        read: (store, part) => store.attempted(axis, filter, part),
        rank: timeOfId,
      }),
    heldKeys: (axis, range) =>
      readMergedPart(stores, range, {
        read: (store, part) => store.heldKeys(axis, part),
        rank: () => 0,
        label: labelItem,
      }),
    async front(axis) {
      const fronts = await stores.read(async (store, name) =>
        (await store.front(axis)).map((item) => labelItem(item, name)),
      )
      return fronts.flat()
    },
    firedTimers: async (key) =>
      (await stores.read((store) => store.firedTimers(key))).flat().sort().reverse().slice(0, 100),
    async preview(change) {
      if ('filter' in change && change.filter.ids !== undefined)
        await refuseSharedIds(stores, async (store) =>
          (await store.browse(change.axis, change.filter, { limit: 1000 })).flatMap(
            ({ item: { message } }) =>
              message.state === 'succeeded' && change.action !== 'purge' ? [] : message.id,
          ),
        )
      return (await targetsOf(change).all((store) => store.preview(change))).reduce((a, b) => a + b)
    },
    // The partitions follow each other. A position is the index of one, and the position within it.
    async changeMessages(change, note, { limit, after: position, total }) {
      const [index = '0', first, ...rest]: readonly string[] = position ?? []
      const after: ListPosition | undefined = first === undefined ? undefined : [first, ...rest]
      const own = String(stores.names[Number(index)])
      const { actionId } = note
      const ofOthers =
        total === undefined || actionId === undefined
          ? []
          : await stores.all(async (store, name) =>
              name === own ? {} : ((await store.effectsOf(actionId)) ?? {}),
            )
      const range = { limit, after, total: total && total - selectedIn(sumOfEffects(ofOthers)) }
      const [changed] = await stores.within(own).all((store) => store.changeMessages(change, note, range))
      const { next, ...result } = changed ?? { ids: [] }
      if (next !== undefined) return { ...result, next: [index, ...next] }
      return {
        ...result,
        next: Number(index) + 1 < stores.names.length ? [String(Number(index) + 1)] : undefined,
      }
    },
    changeService: async (change, note) =>
      (await targetsOf(change).all((store) => store.changeService(change, note))).includes(true),
    actions: (id, range) =>
      readMerged(stores, range, { read: (store, part) => store.actions(id, part), rank: newestFirst }),
    wholeActions: (range) =>
      readMerged(stores, range, {
        read: (store, part) => store.wholeActions(part),
        rank: newestFirst,
      }),
    async effectsOf(actionId) {
      const found = await stores.all((store) => store.effectsOf(actionId))
      return found.some(Boolean) ? sumOfEffects(found.map((one) => one ?? {})) : undefined
    },
    changedBy: async (actionId) => (await stores.all((store) => store.changedBy(actionId))).flat(),
    originalBody: async (axis, id) =>
      (await stores.read((store) => store.originalBody(axis, id))).find(Boolean),
    async history(axis, window) {
      const points = await stores.read((store) => store.history(axis, window))
      const sums = ['succeeded', 'deadLettered', 'cancelled', 'backlog'] as const
      return sumBy(points, ['at'], sums, ['oldestAgeMs']).sort((a, b) => a.at.getTime() - b.at.getTime())
    },
    throughput: async (axis) => largestCounts(await stores.read((store) => store.throughput(axis))),
    async timings(axis, windowMs) {
      const timings = await stores.read((store) => store.timings(axis, windowMs))
      return sumBy(timings, ['name'], ['count', 'waitMs', 'runMs', 'attempts'], ['maxRunMs'])
    },
    pastFailures: (axis, id, range) =>
      readMerged(stores, range, {
        read: (store, part) => store.pastFailures(axis, id, part),
        rank: newestFirst,
      }),
  }
}
