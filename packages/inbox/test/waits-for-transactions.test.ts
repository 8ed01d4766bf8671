import { describe, expect, it } from '@jest/globals'
import { silentLogger, StoreUnavailableError } from '@litebus/core'
import { untilAborted } from '@litebus/core/adapter'
import { bench, orderPlaced } from './arrange.ts'
import { effectful, effects } from './effects.ts'

describe('a handler that waits for its transaction', () => {
  it('uses no attempt while the store cannot open a transaction, however long that lasts', async () => {
    const { clock, inbox, processor, row, storage } = bench()
    const { id } = await inbox.accept(orderPlaced, { id: '1' })
    const store: typeof storage.inbox = {
      ...storage.inbox,
      completeInTransaction: () => Promise.reject(new StoreUnavailableError('no connection in time')),
    }
    const subject = processor([effectful(storage)], { store, maxAttempts: 3 })
    for (let look = 0; look < 5; look += 1) {
      expect(await subject.processPending()).toMatchObject({ leased: 1, released: 1 })
      await clock.advance(1000)
    }
    expect((await processor([effectful(storage)]).processPending()).succeeded).toBe(1)
    expect(await row(id)).toMatchObject({ state: 'succeeded', attempts: 1 })
  })

  it('is logged as skipped if the store cannot open a transaction', async () => {
    const { inbox, processor, storage } = bench()
    const { id } = await inbox.accept(orderPlaced, { id: '1' })
    const store: typeof storage.inbox = {
      ...storage.inbox,
      completeInTransaction: () => Promise.reject(new StoreUnavailableError('no connection in time')),
    }
    const lines: unknown[] = []
    const logger = { ...silentLogger, warn: (...line: unknown[]) => lines.push(line) }
    await processor([effectful(storage)], { store, logger }).processPending()
    expect(lines).toMatchObject([
      ['message skipped', { messageId: id, code: 'NO_TRANSACTION', reason: 'no connection in time' }],
    ])
  })

  it.each([
    ['a stop', { released: 1 }, 0],
    ['the loss of its lease', { leaseLost: 1 }, 1],
    ['the end of its execution budget', { released: 1 }, 0],
  ])('stops waiting at %s, and does not start', async (end, summary, attempts) => {
    const { clock, inbox, processor, row, storage } = bench()
    const { id } = await inbox.accept(orderPlaced, { id: '1' })
    const asked = Promise.withResolvers<undefined>()
    const store: typeof storage.inbox = {
      ...storage.inbox,
      renew: (leases) =>
        Promise.resolve(leases.map(() => (end === 'the loss of its lease' ? 'lost' : 'renewed'))),
      completeInTransaction(_lease, _work, options) {
        asked.resolve(undefined)
        return untilAborted(new Promise(() => undefined), options?.signal)
      },
    }
    const subject = processor([effectful(storage)], { store, heartbeatMs: 400, executionBudgetMs: 1000 })
    const pass = subject.processPending()
    await asked.promise
    const stopped = end === 'a stop' ? subject.stop() : undefined
    await clock.advance(end === 'the loss of its lease' ? 500 : 1000)
    expect(await pass).toMatchObject(summary)
    expect([(await row(id))?.attempts, await effects(storage)]).toEqual([attempts, []])
    await stopped
  })

  it('does not start if its lease expired during the wait', async () => {
    const { clock, inbox, processor, storage } = bench()
    await inbox.accept(orderPlaced, { id: '1' })
    const store: typeof storage.inbox = {
      ...storage.inbox,
      renew: () => Promise.reject(new StoreUnavailableError('x')),
      completeInTransaction: (_lease, work) =>
        new Promise((resolve, reject) => {
          clock.schedule(1001, () => {
            work(storage.begin()).then(() => {
              resolve('applied')
            }, reject)
          })
        }),
    }
    let began = false
    const handler = effectful(storage, () => {
      began = true
    })
    // The next heartbeat, which would end the dispatch, is later than the end of the lease.
    const pass = processor([handler], { store, leaseMs: 1000, heartbeatMs: 400 }).processPending()
    await clock.advance(1001)
    expect(began).toBe(false)
    expect(await pass).toMatchObject({ leased: 1, succeeded: 0, failed: 0 })
  })

  it('has its whole execution budget once its transaction has begun', async () => {
    const { clock, inbox, processor, storage } = bench()
    await inbox.accept(orderPlaced, { id: '1' })
    const most = (): Promise<undefined> =>
      new Promise((resolve) => {
        clock.schedule(900, () => {
          resolve(undefined)
        })
      })
    const store: typeof storage.inbox = {
      ...storage.inbox,
      completeInTransaction: (lease, work) =>
        most().then(() => storage.inbox.completeInTransaction(lease, work)),
    }
    const pass = processor([effectful(storage, most)], {
      store,
      executionBudgetMs: 1000,
      abortWaitMs: 1,
    }).processPending()
    await clock.advance(1800)
    expect(await pass).toMatchObject({ succeeded: 1 })
    expect(await effects(storage)).toEqual(['1'])
  })
})
