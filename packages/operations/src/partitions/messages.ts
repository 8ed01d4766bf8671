import type { MessageFilter, MessageRecord } from '@litebus/core'
import type { Axis, DeadLetterCount, DeadLetterReader, SagaStore } from '@litebus/core/adapter'
import { readPurge, readRequeue } from '@litebus/core/internal'
import { invalidCursor } from '../pages.ts'
import type { OperationsStorage } from '../storage.ts'
import { sumOf } from '../sum.ts'
import type { FanOut } from './fan-out.ts'
import { readMerged, timeOfId } from './lists.ts'
import { added, addStatusCounts, collect, earlier, labelled, later, lowest, mergeBy, sumBy } from './merge.ts'
import { refuseSharedIds } from './shared-ids.ts'

type Inbox = OperationsStorage['inbox']
type Store = OperationsStorage['outbox']

/** The inboxes of partitions as one. */
export function combineInboxes(inboxes: FanOut<Inbox>): Inbox {
  return {
    ...combineStores(inboxes, 'inbox'),
    jobs: {
      read: async (ids) => (await inboxes.read(({ jobs }) => jobs.read(ids))).flat(),
      keys: { read: async (ids) => (await inboxes.read(({ jobs }) => jobs.keys.read(ids))).flat() },
    },
    output: {
      async read(cursors, limits) {
        const pages = await inboxes.read(({ output }) => output.read(cursors, limits))
        const empty = { entries: [], hasMore: false }
        return cursors.map((_, n) => collect(pages, n).find((page) => page.entries.length > 0) ?? empty)
      },
    },
    limits: {
      holdOf: async (group, key) =>
        (await inboxes.read(({ limits }) => limits.holdOf(group, key)))
          .flatMap((hold) => hold ?? [])
          .sort((a, b) => b.until.getTime() - a.until.getTime())[0],
      async endHolds(group) {
        await inboxes.all(({ limits }) => limits.endHolds(group))
      },
      ticketOf: async (id, step) =>
        (await inboxes.read(({ limits }) => limits.ticketOf(id, step))).find(Boolean),
      async countTickets(group, limit) {
        const counts = await inboxes.read(({ limits }) => limits.countTickets(group, limit))
        return Math.min(limit, sumOf(counts))
      },
    },
    steps: { read: async (id) => (await inboxes.read(({ steps }) => steps.read(id))).flat() },
    sagas: combineSagas(inboxes.to('sagas')),
  }
}

/** The inboxes or the outboxes of partitions as one. */
export function combineStores(stores: FanOut<Store>, axis: Axis): Store {
  /** Changes one partition after another, until the limit is used up. */
  const changeUpTo = async (
    { filter, limit }: { readonly filter: MessageFilter; readonly limit: number },
    change: (store: Store, limit: number) => Promise<number>,
  ): Promise<number> => {
    if (filter.ids !== undefined)
      await refuseSharedIds(stores, async (store) =>
        (await store.query({ ...filter, limit: 1000 }, { skipBodies: true })).records.map(
          ({ message }) => message.id,
        ),
      )
    let count = 0
    for (const name of await stores.all((_, one) => Promise.resolve(one)))
      if (count < limit)
        await stores.within(name).all(async (store) => (count += await change(store, limit - count)))
    return count
  }
  return {
    axis,
    explainError: (error) =>
      stores
        .ports()
        .map((store) => store.explainError(error))
        .find(Boolean),
    deadLetters: combineDeadLetters(stores.to('deadLetters')),
    get: async (id) => lowest(await stores.find((store) => store.get(id)), newestFirst),
    // The partitions follow each other. A cursor is the name of one, and the cursor within it.
    async query({ after = `${String(stores.names[0])}:`, ...query }, options) {
      const [, name = '', cursor = ''] = /^([^:]*):(.*)$/su.exec(after) ?? []
      if (!stores.names.includes(name)) throw invalidCursor()
      const [page] = await stores
        .within(name)
        .all((store) => store.query({ ...query, ...(cursor !== '' && { after: cursor }) }, options))
      const following = page?.next === undefined ? stores.names[stores.names.indexOf(name) + 1] : name
      return {
        records: page?.records ?? [],
        ...(following !== undefined && { next: `${following}:${page?.next ?? ''}` }),
      }
    },
    async requeue(filter, options) {
      let requeued = 0
      const requested = await changeUpTo(readRequeue(filter, options), async (store, limit) => {
        const result = await store.requeue(filter, { limit })
        requeued += result.requeued
        return result.requested
      })
      return { requested, requeued }
    },
    purge: async (filter, options) =>
      changeUpTo(readPurge(filter, options), (store, limit) => store.purge(filter, { ...options, limit })),
    statusCounts: async (options) =>
      (await stores.read((store) => store.statusCounts(options))).reduce(addStatusCounts),
  }
}

/** An id is unique only within a partition. A lookup takes the message that a search lists first. */
function newestFirst({ message }: MessageRecord): number {
  return -message.createdAt.getTime()
}

function combineSagas(sagas: FanOut<Inbox['sagas']>): Inbox['sagas'] {
  const list =
    (method: 'list' | 'listStuck'): SagaStore['list'] =>
    (filter, range) =>
      readMerged(sagas, range, { read: (store, part) => store[method](filter, part), rank: timeOfId })
  return {
    read: async (key) =>
      (await sagas.find((store, name) => store.read(key).then((one) => one && labelled(one, name))))[0],
    list: list('list'),
    listStuck: list('listStuck'),
    jobIdsOf: async (id, limit) => (await sagas.read(async (store) => store.jobIdsOf(id, limit))).flat(),
  }
}

function combineDeadLetters(readers: FanOut<DeadLetterReader>): DeadLetterReader {
  return {
    async count(search, options) {
      const counts = await readers.read((reader) => reader.count(search, options))
      return mergeBy(counts, ['contractName', 'group', 'category', 'code'], addCounts).map((count) => ({
        ...count,
        errors: count.errors.slice(0, options.maxErrors),
      }))
    },
    async *read(search, options) {
      const streams = await readers.read(async (reader, name) => {
        const rest = reader.read(search, options)[Symbol.asyncIterator]()
        return { name, rest, head: await rest.next() }
      })
      try {
        for (let count = 0; count < options.limit; count += 1) {
          const oldest = lowest(streams, ({ head }) =>
            head.done === true ? Infinity : -newestFirst(head.value),
          )
          if (oldest === undefined || oldest.head.done === true) return
          yield labelled(oldest.head.value, oldest.name)
          oldest.head = await oldest.rest.next()
        }
      } finally {
        for (const { rest } of streams) await rest.return?.()
      }
    },
  }
}

function addCounts(a: DeadLetterCount, b: DeadLetterCount): DeadLetterCount {
  const errors = sumBy([a.errors, b.errors], ['text'], ['count'])
  return {
    ...added(a, b, ['count'], ['attempts']),
    oldest: earlier(a.oldest, b.oldest),
    newest: later(a.newest, b.newest),
    errors: errors.sort((one, other) => other.count - one.count),
  }
}
