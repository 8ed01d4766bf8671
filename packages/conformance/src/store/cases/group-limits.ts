import { deepStrictEqual, ok } from 'node:assert/strict'
import {
  aRequest,
  at,
  deadLettered,
  eventually,
  leaseAll,
  leaseSoon,
  messages,
  only,
  rejects,
  retried,
  succeeded,
  withAndWithoutKeys,
  type StoreCase,
} from '../support.ts'

const common: Pick<StoreCase, 'concern'> = {
  concern: 'group limits',
}

const hour = 3_600_000

/** `globalConcurrency` and `rateLimit` hold across storages. */
export const groupLimitCases: readonly StoreCase[] = [
  ...withAndWithoutKeys((keyOf) => ({
    ...common,
    title: 'gives racing owners no more than the limits allow, and leaves the other messages untouched',
    async run(fixture) {
      const stores = [fixture.inbox, (await fixture.another()).inbox, (await fixture.another()).inbox]
      for (let round = 0; round < 8; round += 1) {
        const group = `group-${String(round)}`
        const limits =
          round % 2 === 0 ? { globalConcurrency: 3 } : { rateLimit: { max: 1, perMs: hour, burst: 3 } }
        await fixture.inbox.append(messages(20, (index) => ({ group, ...keyOf(index) })))
        const leased = await Promise.all(
          stores.map((store, index) => leaseAll(store, { group, owner: String(index), limit: 2, ...limits })),
        )
        leased.push(await leaseAll(fixture.inbox, { group, ...limits }))
        deepStrictEqual(leased.flat().length, 3)
      }
      deepStrictEqual((await fixture.inbox.statusCounts()).awaiting, 8 * 17)
    },
  })),
  ...withAndWithoutKeys((keyOf) => ({
    ...common,
    title: 'frees a slot however its lease ends',
    async run(fixture) {
      const { inbox } = fixture
      const request = { globalConcurrency: 5 }
      await inbox.append(messages(20, keyOf))
      const held = await leaseAll(inbox, request)
      for (const end of [
        () => inbox.settle(succeeded([at(held, 0)])),
        () => inbox.settle([retried(at(held, 1), hour)]),
        () => inbox.settle([deadLettered(at(held, 2))]),
        () => inbox.release([at(held, 3).lease]),
        () => inbox.renew([at(held, 4).lease], 1),
      ]) {
        deepStrictEqual((await inbox.lease(aRequest(request))).limitedBy, 'globalConcurrency')
        await end()
        only((await leaseSoon(fixture, inbox, request)).envelopes)
      }
    },
  })),
  {
    ...common,
    title: 'refills tokens at the rate, and saves no more than the burst',
    async run(fixture) {
      const { inbox } = fixture
      const request = aRequest({ rateLimit: { max: 20, perMs: 1000 } })
      await inbox.append(messages(100))
      const startedMs = fixture.now()
      let count = 0
      await eventually(fixture, 'ten messages are leased', async () => {
        count += (await inbox.lease(request)).envelopes.length
        ok(count <= 2 + (fixture.now() - startedMs) / 50, 'expected no lease without a token')
        return count >= 10
      })
      await fixture.pass(300)
      deepStrictEqual((await inbox.lease(request)).envelopes.length, 2)
    },
  },
  ...withAndWithoutKeys((keyOf) => ({
    ...common,
    title: 'spends no token on an empty poll, and reports the limit only while messages wait',
    async run(fixture) {
      const { inbox, outbox } = fixture
      const request = aRequest({ rateLimit: { max: 1, perMs: hour } })
      for (const store of [inbox, outbox]) {
        await leaseAll(store, request)
        await store.append(messages(1, keyOf))
        await store.settle(succeeded([only(await leaseAll(store, request))]))
        deepStrictEqual((await store.lease(request)).limitedBy, undefined)
        await store.append(messages(1, keyOf))
        const { limitedBy, more, nextDueInMs = 0 } = await store.lease(request)
        deepStrictEqual([limitedBy, more, Math.round(nextDueInMs / hour)], ['rateLimit', false, 1])
      }
      // A raised limit applies without waiting for the former period.
      await leaseSoon(fixture, inbox, { rateLimit: { max: 100, perMs: 1000 } })
    },
  })),
  {
    ...common,
    title: 'rejects limits that allow nothing',
    async run({ inbox }) {
      for (const limits of [
        { globalConcurrency: 0 },
        { rateLimit: { max: 0, perMs: 1 } },
        { rateLimit: { max: 1, perMs: Number.NaN } },
        { rateLimit: { max: 1, perMs: 1, burst: 0 } },
      ])
        await rejects(inbox.lease(aRequest(limits)), 'ARGUMENT_INVALID')
    },
  },
]
