import { afterEach, expect, it, jest } from '@jest/globals'
import { sleep } from '@litebus/core/adapter'
import type { Dispatcher } from '../src/index.ts'
import { bench, succeed } from './arrange.ts'

const started: AsyncDisposable[] = []
afterEach(async () => {
  for (const one of started.splice(0)) await one[Symbol.asyncDispose]()
})

/** A processor that has dispatched three messages, each from a batch of its own with the same `settleBy`. */
async function afterThreeMessages(dispatch: Dispatcher['dispatch'] = succeed) {
  const { add, clock, processor, storage } = bench()
  const window = new AbortController()
  const settle = jest.fn(storage.inbox.settle.bind(storage.inbox))
  const offers: unknown[] = []
  const store: typeof storage.inbox = {
    ...storage.inbox,
    settle,
    waitForWork: (signal, ms) => sleep(clock, ms, signal),
    async lease(request) {
      offers.push(request.freeSlots)
      return { ...(await storage.inbox.lease(request)), settleBy: window.signal }
    },
  }
  const subject = processor(dispatch, { store, pollMs: 400, concurrency: 8 })
  started.push(subject)
  subject.start()
  for (const key of ['a', 'b', 'c']) {
    await add(key)
    await clock.advance(400)
  }
  const statements = () => settle.mock.calls.map(([outcomes]) => outcomes.map(({ kind }) => kind))
  return { add, clock, subject, window, statements, offers }
}

const all = ['succeeded', 'succeeded', 'succeeded']

it('stores successes together when their signal aborts, and later ones at once', async () => {
  const { add, clock, window, statements } = await afterThreeMessages()
  expect(statements()).toEqual([])
  window.abort()
  await add('d')
  await clock.advance(400)
  expect(statements()).toEqual([all, ['succeeded']])
})

it.each(['drain', 'pause', 'stop'] as const)('stores them at once for a %s', async (method) => {
  const { clock, subject, statements } = await afterThreeMessages()
  const ended = subject[method]()
  await clock.advance(0)
  expect(statements()).toEqual([all])
  await ended
})

it('does not defer a success that a stop waits for', async () => {
  const { promise, resolve } = Promise.withResolvers<void>()
  const { clock, subject, statements } = await afterThreeMessages(() => promise.then(succeed))
  const stopped = subject.stop()
  resolve()
  await clock.advance(0)
  expect(statements()).toEqual([all])
  await stopped
})

it('does not defer a failure', async () => {
  const failure = { category: 'UNKNOWN', code: 'NO' } as const
  const { statements } = await afterThreeMessages(() => Promise.resolve({ kind: 'rejected', failure }))
  expect(statements()).toEqual([['deadLettered'], ['deadLettered'], ['deadLettered']])
})

it('keeps offering its slots while only deferred successes are held', async () => {
  const { clock, offers } = await afterThreeMessages()
  await clock.advance(1200)
  expect(new Set(offers)).toEqual(new Set([8]))
})
