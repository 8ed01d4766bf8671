import type { MessageRecord, MessageStore } from '@litebus/core'
import { optional, resolveOptions, type OptionShape } from '@litebus/core/adapter'
import type { DeadLetter } from './dead-letter.ts'
import { statesOf } from './inbox-outcomes.ts'
import type { DeadLetterPlace, MoveResult, OpenPlace } from './place.ts'
import { readRecords } from './read-records.ts'
import { createStoreSearch } from './store-search.ts'

/** Options of {@link storePlace}. */
export interface StorePlaceOptions {
  /** The inbox or outbox store. */
  readonly store: Pick<MessageStore<never>, 'axis' | 'deadLetters' | 'get' | 'purge' | 'query' | 'requeue'>
  /** Name for operators. @defaultValue the axis */
  readonly name?: string
  /** User of its connection. */
  readonly principal?: string
}

const shape: OptionShape<StorePlaceOptions> = {
  store: { members: ['axis', 'deadLetters', 'get', 'purge', 'query', 'requeue'] },
  name: optional.derived(optional.kind('text?', undefined), ({ store }: StorePlaceOptions) => store.axis),
  principal: 'text?',
}

const done: MoveResult = { kind: 'done' }
/** Somebody else has requeued or deleted it meanwhile. */
const gone: MoveResult = { kind: 'kept', failure: { category: 'CONFLICT', code: 'GONE_MEANWHILE' } }

/** The parked messages of a store. A redrive requeues them in place; reading has no side effects. */
export function storePlace(options: StorePlaceOptions): DeadLetterPlace {
  const { store, name, principal } = resolveOptions<StorePlaceOptions, 'principal'>('store place', options, {
    shape,
  }).options
  const { find, ...counting } = createStoreSearch(store.deadLetters, { place: name, origin: store.axis })
  return {
    name,
    ...(principal === undefined ? {} : { principal }),
    ...counting,
    canSearch: true,
    async open(limit, { filter = {} } = {}) {
      const letters = await find(filter, limit + 1)
      return openStore(store, { letters: letters.slice(0, limit), hasMore: letters.length > limit })
    },
  }
}

function openStore(
  store: StorePlaceOptions['store'],
  found: Pick<OpenPlace, 'letters' | 'hasMore'>,
): OpenPlace {
  return {
    ...found,
    seesReturns: true,
    settlesOnPublish: true,
    // A requeue leaves a message where it is.
    targetOf: (_, target) => (target === undefined || target === store.axis ? store.axis : undefined),
    isItself: () => false,
    publish: (letters) => change(store, letters, 'requeue'),
    // The requeue has already removed them from the dead letters.
    settle: (letters) => Promise.resolve(letters.map(() => done)),
    purge: (letters) => change(store, letters, 'purge'),
    async aftermath(letters, since) {
      const ids = letters.map(({ messageId }) => messageId)
      const states = ['succeeded', 'parked', 'retryScheduled'] as const
      const found = await statesOf(store, { ids, states }, since)
      return letters.map(({ messageId }) => found.get(messageId) ?? 'pending')
    },
    async removedOf(ids) {
      const parked = new Set(await parkedOf(store, ids))
      return ids.filter((id) => !parked.has(id))
    },
    close: () => Promise.resolve(),
  }
}

/** Requeues or deletes the dead letters that are still parked. Returns one result each, in order. */
async function change(
  store: StorePlaceOptions['store'],
  letters: readonly DeadLetter[],
  act: 'requeue' | 'purge',
): Promise<readonly MoveResult[]> {
  const asked = letters.map(({ messageId }) => messageId)
  let ids = await parkedOf(store, asked)
  const answer = ids.length === 0 ? 0 : await store[act]({ ids, states: ['parked'] }, { limit: ids.length })
  const count = typeof answer === 'number' ? answer : answer.requeued
  if (count === 0) return asked.map(() => gone)
  if (count < ids.length) {
    // The store returns only a count. A row that still exists was not purged; a missing row was not requeued.
    const left = await idsOf(readRecords(store, { ids }))
    ids = act === 'requeue' ? left : ids.filter((id) => !left.includes(id))
  }
  return asked.map((id) => (ids.includes(id) ? done : gone))
}

function parkedOf(store: StorePlaceOptions['store'], ids: readonly string[]): Promise<readonly string[]> {
  return idsOf(store.deadLetters.read({ ids }, { limit: ids.length, history: false }))
}

async function idsOf(records: AsyncIterable<MessageRecord>): Promise<readonly string[]> {
  const ids: string[] = []
  for await (const { message } of records) ids.push(message.id)
  return ids
}
