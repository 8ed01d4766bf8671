import { describe, expect, it } from '@jest/globals'
import type { Lease, NewMessage } from '../src/adapter.ts'
import type { MessageStore } from '../src/index.ts'
import { completeStore } from '../src/internal.ts'

const lease: Lease = { id: 'a', sequence: '1', owner: 'w', generation: '1' }
const rows = [{ id: 'b' } as NewMessage]

/** A store with only required methods. They need their own `this`. */
class EarliestStore {
  readonly axis = 'inbox'
  readonly #calls: unknown[][] = []
  get calls(): unknown[][] {
    return this.#calls
  }
  append(...given: unknown[]) {
    this.#calls.push(['append', ...given])
    return Promise.resolve([])
  }
  settle(...given: unknown[]) {
    this.#calls.push(['settle', ...given])
    return Promise.resolve(['leaseLost'])
  }
  statusCounts(...given: unknown[]) {
    this.#calls.push(['statusCounts', ...given])
    return Promise.resolve({ awaiting: 3 })
  }
}

function arrange(members: Partial<MessageStore> = {}) {
  const given = Object.assign(new EarliestStore(), members) as EarliestStore & MessageStore
  return { given, store: completeStore(given) }
}

describe('a completed store', () => {
  it('falls back to the required methods of the given store', async () => {
    const { given, store } = arrange()
    await store.appendWhenReady(Promise.resolve(rows), { transaction: 't' })
    expect(await store.queueStatistics({ includeBlocked: true })).toEqual({ awaiting: 3 })
    expect(await store.forward(lease, rows)).toBe('leaseLost')
    expect(given.calls).toEqual([
      ['append', rows, { transaction: 't' }],
      ['statusCounts', { includeBlocked: true }],
      ['append', rows],
      ['settle', [{ kind: 'succeeded', lease }]],
    ])
  })

  it('claims nothing that the given store cannot know or do', async () => {
    const { store } = arrange()
    expect(store.ownsTransaction({})).toBe(false)
    expect(await store.checkLeases([lease])).toEqual([false])
    expect(await store.countRefundedRuns([lease], 'extra')).toEqual([1])
    expect(await store.startTimers(['t'])).toEqual([])
    expect(Object.values(store.supports)).not.toContain(true)
    expect(['completeIn', 'completeBatchInTransaction', 'jobs'].filter((name) => name in store)).toEqual([])
  })

  it('keeps an answer of undefined, which has its own meaning', async () => {
    const nothing = () => Promise.resolve(undefined)
    const { store } = arrange({ startTimers: nothing, queueStatistics: nothing, completeIn: nothing })
    expect(await store.startTimers(['t'])).toBeUndefined()
    expect(await store.queueStatistics()).toBeUndefined()
    expect(store.supports).toMatchObject({ timerStarts: true, openCompletion: true, batches: false })
  })

  it('reaches the store before it awaits anything, also through a method that was set later', () => {
    const { given, store } = arrange()
    given.appendWhenReady = function (this: EarliestStore) {
      return this.append('when ready')
    }
    void store.append(rows)
    void store.appendWhenReady(new Promise(() => undefined), {})
    expect(given.calls).toEqual([
      ['append', rows],
      ['append', 'when ready'],
    ])
  })
})
