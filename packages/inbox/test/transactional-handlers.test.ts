import { describe, expect, it } from '@jest/globals'
import {
  noTelemetry,
  reject,
  retry,
  StoreUnavailableError,
  type HandlerResult,
  silentLogger,
} from '@litebus/core'
import { createGivenUpLog } from '@litebus/core/internal'
import { createHandlerRegistry, cipherOf } from '@litebus/processing/internal'
import { effectful, effects } from './effects.ts'
import { createDispatcher } from '../src/dispatch.ts'
import { createInbox, defineTransactionalHandler } from '../src/index.ts'
import { bench, orderPlaced } from './arrange.ts'
import type { MemoryTransaction } from '@litebus/storage-memory'

describe('a transactional handler', () => {
  it('completes its message and its effect in one transaction', async () => {
    const { inbox, processor, row, storage } = bench()
    const { id } = await inbox.accept(orderPlaced, { id: '1' })
    expect((await processor([effectful(storage)]).processPending()).succeeded).toBe(1)
    expect([(await row(id))?.state, await effects(storage)]).toEqual(['succeeded', ['1']])
  })

  it.each<[string, () => HandlerResult, string]>([
    [
      'throws',
      () => {
        throw new Error('x')
      },
      'retryScheduled',
    ],
    ['asks for a retry', () => retry({ code: 'LATER' }), 'retryScheduled'],
    ['rejects', () => reject({ code: 'NEVER' }), 'parked'],
    [
      'finds the store unavailable',
      () => {
        throw new StoreUnavailableError('x')
      },
      'retryScheduled',
    ],
  ])('that %s leaves no effect behind', async (_name, end, state) => {
    const { inbox, processor, row, storage } = bench()
    const { id } = await inbox.accept(orderPlaced, { id: '1' })
    await processor([effectful(storage, end)]).processPending()
    expect([(await row(id))?.state, await effects(storage)]).toEqual([state, []])
  })

  it('runs the afterDispatch hook before it commits, and commits nothing where that fails', async () => {
    const { inbox, processor, row, storage } = bench()
    const { id } = await inbox.accept(orderPlaced, { id: '1' })
    const seen: unknown[] = []
    const afterDispatch = async (): Promise<void> => {
      seen.push(await effects(storage))
      throw new Error('hook')
    }
    await processor([effectful(storage)], { hooks: { afterDispatch } }).processPending()
    expect(seen).toEqual([[]])
    expect(await row(id)).toMatchObject({ state: 'parked', failures: [{ code: 'HOOK_FAILED' }] })
    expect(await effects(storage)).toEqual([])
  })

  it('whose message is leased again by its own process runs once, and commits under the newer lease', async () => {
    const { clock, inbox, processor, row, storage } = bench()
    const { id } = await inbox.accept(orderPlaced, { id: '1' })
    const { promise, resolve } = Promise.withResolvers<undefined>()
    let isFirst = true
    const store: typeof storage.inbox = {
      ...storage.inbox,
      lease(request) {
        // The lease expires in the store during a stall that the process has not noticed.
        const leaseMs = isFirst ? 10 : request.leaseMs
        isFirst = false
        return storage.inbox.lease({ ...request, leaseMs })
      },
    }
    const subject = processor([effectful(storage, () => promise)], { store, pollMs: 5 })
    subject.start()
    await clock.advance(30)
    expect((await row(id))?.attempts).toBe(2)
    resolve(undefined)
    await clock.advance(10)
    expect([(await row(id))?.state, await effects(storage)]).toEqual(['succeeded', ['1']])
    await subject.stop()
  })

  it('that lost its lease is rolled back, and leaves its message to the new owner', async () => {
    const { clock, inbox, processor, row, storage } = bench()
    const { id } = await inbox.accept(orderPlaced, { id: '1' })
    const { promise, resolve } = Promise.withResolvers<undefined>()
    const store = { ...storage.inbox, renew: () => Promise.reject(new StoreUnavailableError('x')) }
    const pass = processor([effectful(storage, () => promise)], {
      store,
      leaseMs: 1000,
      heartbeatMs: 400,
    }).processPending()
    await clock.advance(1100)
    const other = storage.another().inbox
    const [taken] = (await other.lease({ owner: 'other', limit: 1, leaseMs: 60_000, maxAttempts: 10 }))
      .envelopes
    expect(taken?.lease.id).toBe(id)
    resolve(undefined)
    await clock.advance(1)
    expect(await pass).toMatchObject({ leaseLost: 1, succeeded: 0, failed: 0 })
    expect([(await row(id))?.state, await effects(storage)]).toEqual(['leased', []])
  })

  it('whose commit gets no response runs again after the backoff, without waiting for its lease', async () => {
    const { clock, inbox, processor, row, storage } = bench()
    const { id } = await inbox.accept(orderPlaced, { id: '1' })
    let unknown = true
    const store: typeof storage.inbox = {
      ...storage.inbox,
      async completeInTransaction(lease, work) {
        if (!unknown) return storage.inbox.completeInTransaction(lease, work)
        const transaction = storage.begin()
        await work(transaction)
        transaction.rollback()
        throw new StoreUnavailableError('connection lost in commit')
      },
    }
    const subject = processor([effectful(storage)], { store, backoff: { initialDelayMs: 1000 } })
    expect(await subject.processPending()).toMatchObject({ persistFailed: 1, failed: 0, succeeded: 0 })
    expect(await row(id)).toMatchObject({ state: 'retryScheduled', failures: [{ code: 'COMMIT_FAILED' }] })
    unknown = false
    await clock.advance(1100)
    expect((await subject.processPending()).succeeded).toBe(1)
    expect(await effects(storage)).toEqual(['1'])
  })

  it('whose commit succeeded but whose response was lost has one effect and does not run again', async () => {
    const { clock, inbox, processor, row, storage } = bench()
    const { id } = await inbox.accept(orderPlaced, { id: '1' })
    const store: typeof storage.inbox = {
      ...storage.inbox,
      async completeInTransaction(lease, work) {
        await storage.inbox.completeInTransaction(lease, work)
        throw new StoreUnavailableError('connection lost after commit')
      },
    }
    const subject = processor([effectful(storage)], { store, leaseMs: 1000, heartbeatMs: 400 })
    expect(await subject.processPending()).toMatchObject({ persistFailed: 1 })
    await clock.advance(60_000)
    expect((await subject.processPending()).leased).toBe(0)
    expect([(await row(id))?.state, await effects(storage)]).toEqual(['succeeded', ['1']])
  })

  it('whose commit is refused fails its attempt', async () => {
    const { inbox, processor, row, storage } = bench()
    const { id } = await inbox.accept(orderPlaced, { id: '1' })
    const store: typeof storage.inbox = {
      ...storage.inbox,
      async completeInTransaction(_lease, work) {
        const transaction = storage.begin()
        await work(transaction)
        transaction.rollback()
        throw Object.assign(new Error('deferred constraint'), { code: '23503' })
      },
    }
    expect(await processor([effectful(storage)], { store }).processPending()).toMatchObject({ failed: 1 })
    expect([(await row(id))?.state, await effects(storage)]).toEqual(['retryScheduled', []])
  })

  it('cannot be declared as not transactional', () => {
    expect(() =>
      defineTransactionalHandler({ contract: orderPlaced, transactional: false, handle: () => undefined }),
    ).toThrow(/transactional: false/)
  })
})

describe('a transactional handler that never ends', () => {
  it('is abandoned after its budget: its effects are rolled back and its connection is released', async () => {
    const { clock, inbox, processor, row, storage } = bench()
    const { id } = await inbox.accept(orderPlaced, { id: '1' })
    const endless = new Promise<undefined>(() => undefined)
    const pass = processor([effectful(storage, () => endless)], {
      executionBudgetMs: 1000,
      abortWaitMs: 100,
    }).processPending()
    await clock.advance(1100)
    expect(await pass).toMatchObject({ failed: 1 })
    expect(await effects(storage)).toEqual([])
    expect(await row(id)).toMatchObject({
      state: 'retryScheduled',
      failures: [{ category: 'TIMEOUT', code: 'EXECUTION_BUDGET_EXCEEDED' }],
    })
  })
})

describe('the signal of a handler', () => {
  it('is not created unless the handler reads it', async () => {
    const { clock, storage } = bench()
    const givenUp = createGivenUpLog({
      logger: silentLogger,
      telemetry: noTelemetry,
      scope: 'LiteBus.Inbox',
      clock,
    })
    let asked = 0
    const registry = createHandlerRegistry<MemoryTransaction>([
      { contract: orderPlaced, handle: () => undefined },
    ])
    const inbox = createInbox({ store: storage.inbox, contracts: [orderPlaced] })
    const { id } = await inbox.accept(orderPlaced, { id: '1' })
    const { envelopes } = await storage.inbox.lease({ owner: 'w', limit: 1, leaseMs: 1000, maxAttempts: 1 })
    const [envelope] = envelopes
    if (envelope?.message.id !== id) throw new Error('expected the message')
    const never = new AbortController().signal
    await createDispatcher({
      waited: () => Promise.resolve(0),
      onUnknownContract: () => ({ kind: 'unavailable', delayMs: 0 }),
      registry,
      cipher: cipherOf(),
      store: storage.inbox,
      telemetry: noTelemetry,
      clock,
      givenUp,
      logger: silentLogger,
    }).dispatch(envelope, {
      stopping: never,
      givenUp: never,
      waitToBegin: () => undefined,
      begin: () => true,
      runMs: () => 0,
      abortOnStopping: () => undefined,
      keepToLease: () => undefined,
      identifyError: () => undefined,
      get signal() {
        asked += 1
        return never
      },
    })
    expect(asked).toBe(0)
  })
})
