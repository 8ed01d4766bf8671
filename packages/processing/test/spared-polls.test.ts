import { expect, it, jest } from '@jest/globals'
import { manualClock } from '@litebus/conformance'
import { sleep, type LeasedEnvelope } from '@litebus/core/adapter'
import { emptyPass } from '../src/lease/leaser.ts'
import { createUnhandledPass } from '../src/lease/unhandled-pass.ts'
import { bench, succeed } from './arrange.ts'

it.each([
  ['not if the store watches for work', true, undefined, 1],
  ['at once if it does not', false, undefined, 2],
  ['not if nothing waits for its key', true, 'key', 1],
  ['at once if something may', false, 'key', 2],
  ['at once if the store does not declare that it watches', 'undeclared', 'key', 2],
])('polls after a success: %s', async (_, watches, key, early) => {
  const { add, clock, processor, storage } = bench()
  await add(key)
  let polls = 0
  const store: typeof storage.inbox = {
    ...storage.inbox,
    leaseFeatures: watches === 'undeclared' ? {} : { isWatched: true },
    waitForWork: (signal, ms) => sleep(clock, ms, signal),
    async lease(request) {
      polls += 1
      return { ...(await storage.inbox.lease(request)), isWatched: watches !== false }
    },
  }
  await using subject = processor(succeed, { store, pollMs: 1000 })
  subject.start()
  await clock.advance(50)
  expect(polls).toBe(early)
  await clock.advance(200)
  expect(polls).toBe(early)
})

it('passes plain data to a store that takes no offers', async () => {
  const { add, clock, processor, storage } = bench()
  await add(undefined)
  const store: typeof storage.inbox = {
    ...storage.inbox,
    lease: (request) => storage.inbox.lease(structuredClone(request)),
  }
  const dispatch = jest.fn(succeed)
  await using subject = processor(dispatch, { store })
  subject.start()
  await clock.advance(50)
  expect(dispatch).toHaveBeenCalledTimes(1)
})

it('offers no slots while a slow handler runs, so that other instances take the next messages', async () => {
  const { add, clock, processor, storage } = bench()
  await add(undefined)
  const lease = jest.fn(storage.inbox.lease.bind(storage.inbox))
  const options = { store: { ...storage.inbox, lease }, pollMs: 400, concurrency: 8 }
  await using subject = processor(() => sleep(clock, 1000).then(succeed), options)
  subject.start()
  await clock.advance(1100)
  const offers = lease.mock.calls.map(([{ freeSlots }]) => freeSlots)
  expect(offers.filter((slots, at) => slots !== offers[at - 1])).toEqual([8, 7, 0, 8])
})

it('searches a lasting backlog for unhandled messages only after a minute', async () => {
  const clock = manualClock()
  const pass = createUnhandledPass({ clock, pollMs: 1000, dispatcher: { dispatch: succeed } })
  const full = { ...emptyPass(), batch: { envelopes: [{} as LeasedEnvelope], parked: 0, more: true } }
  const searches: number[] = []
  for (let second = 0; second < 100; second += 1) {
    const search = () => (searches.push(second), Promise.resolve(emptyPass()))
    await pass.interleave(() => Promise.resolve(full), search, false)
    await clock.advance(1000)
  }
  expect(searches).toEqual([60])
})

it('does not search an idle group for unhandled messages, and searches within five polls once it has a row', async () => {
  const clock = manualClock()
  const pass = createUnhandledPass({ clock, pollMs: 1000, dispatcher: { dispatch: succeed } })
  const searches: number[] = []
  for (let second = 0; second < 38; second += 1) {
    const poll = { ...emptyPass(), batch: { ...emptyPass().batch, isGroupIdle: second < 32 } }
    const search = () => (searches.push(second), Promise.resolve(emptyPass()))
    await pass.interleave(() => Promise.resolve(poll), search, false)
    await clock.advance(1000)
  }
  expect(searches).toEqual([35])
})
