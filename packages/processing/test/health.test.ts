import { describe, expect, it } from '@jest/globals'
import { StoreUnavailableError, type MessageStore } from '@litebus/core'
import { sleep } from '@litebus/core/adapter'
import type { MemoryTransaction } from '@litebus/storage-memory'
import type { DispatchHooks, DispatchOutcome } from '../src/index.ts'
import { bench, succeed } from './arrange.ts'

type Store = MessageStore<MemoryTransaction>

type Operation = 'renew' | 'release' | 'settle'

/** A store in which one operation can be made to fail. */
function failing(store: Store, broken: Operation): { readonly store: Store; down: boolean } {
  const work = <T>(operation: Operation, run: () => Promise<T>): Promise<T> =>
    state.down && operation === broken ? Promise.reject(new StoreUnavailableError('a moment')) : run()
  const state = {
    down: false,
    store: {
      ...store,
      renew: (leases, leaseMs) => work('renew', () => store.renew(leases, leaseMs)),
      release: (leases, options) => work('release', () => store.release(leases, options)),
      settle: (outcomes, options) => work('settle', () => store.settle(outcomes, options)),
    } satisfies Store,
  }
  return state
}

describe('the health of a processor', () => {
  it.each<readonly [Operation, string]>([
    ['renew', 'renewal'],
    ['release', 'release'],
    ['settle', 'settle'],
  ])('reports %s as failing only while calls are pending', async (operation, named) => {
    const { add, clock, processor, storage } = bench()
    const broken = failing(storage.inbox, operation)
    const answers: DispatchOutcome[] = [{ kind: 'unavailable', delayMs: 1 }]
    const subject = processor(
      async () => {
        await sleep(clock, 150)
        return (operation === 'release' ? answers.pop() : undefined) ?? succeed()
      },
      { store: broken.store, leaseMs: 1000, heartbeatMs: 100 },
    )
    subject.start()
    await add(undefined)
    broken.down = true
    await clock.advance(120)
    await clock.advance(40)
    await expect(subject.probe()).rejects.toThrow(named)
    broken.down = false
    for (let round = 0; round < 20; round += 1) await clock.advance(100)
    await expect(subject.probe()).resolves.toBeUndefined()
    await subject.stop()
  })

  it.each<readonly [string, DispatchHooks, DispatchOutcome]>([
    ['afterDispatch', { afterDispatch: () => Promise.reject(new Error('mine')) }, succeed()],
    [
      'abandon',
      { abandon: () => Promise.reject(new Error('mine')) },
      { kind: 'rejected', failure: { category: 'REJECTED', code: 'NO' } },
    ],
  ])(
    'is unaffected by a failing %s hook, which is logged at most every ten seconds',
    async (_which, hooks, outcome) => {
      const { add, clock, logged, processor } = bench()
      const subject = processor(() => outcome, { hooks })
      subject.start()
      for (let second = 0; second < 15; second += 1) {
        await add(undefined)
        await clock.advance(1000)
      }
      await expect(subject.probe()).resolves.toBeUndefined()
      expect(logged.filter((line) => line.endsWith('hook failed'))).toHaveLength(2)
      await subject.stop()
    },
  )

  it('is unaffected by a hung dispatch', async () => {
    const { add, clock, logged, processor } = bench()
    await add(undefined)
    const subject = processor(() => new Promise(() => undefined), {
      executionBudgetMs: 100,
      abortWaitMs: 100,
      maxAttempts: 1,
    })
    subject.start()
    for (let round = 0; round < 5; round += 1) await clock.advance(100)
    expect(logged).toEqual(['aborting a dispatch failed', 'messages became dead letters'])
    await expect(subject.probe()).resolves.toBeUndefined()
    await subject.stop()
  })

  it('is logged at most every ten seconds when an operation is flapping', async () => {
    const { add, clock, logged, processor, storage } = bench()
    let calls = 0
    const store: Store = {
      ...storage.inbox,
      settle: (outcomes) =>
        ++calls % 2 === 1
          ? Promise.reject(new StoreUnavailableError('a moment'))
          : storage.inbox.settle(outcomes),
    }
    const subject = processor(succeed, { store })
    subject.start()
    for (let round = 0; round < 18; round += 1) {
      await add(undefined)
      await clock.advance(500)
    }
    expect(logged).toEqual(['settle failed', 'settle works again'])
    await subject.stop()
  })
})
