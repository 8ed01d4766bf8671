import { deepStrictEqual, ok } from 'node:assert/strict'
import type { LeasedEnvelope } from '@litebus/core/adapter'
import {
  aMessage,
  aRequest,
  at,
  eventually,
  idsOf,
  leaseAll,
  leaseSoon,
  messages,
  only,
  retried,
  succeeded,
  type StoreCase,
} from '../support.ts'

const concern = 'suspects'

/** With two attempts a message is a suspect as soon as it has lost one lease. */
const two = { maxAttempts: 2 } as const

/** A message that crashes its process does not use up the attempts of other messages. */
export const suspectCases: readonly StoreCase[] = [
  {
    concern,
    title: 'gives an expired message again as a suspect, with the next attempt',
    async run(fixture) {
      const { inbox } = fixture
      await inbox.append([aMessage()])
      const { message } = only((await inbox.lease(aRequest({ leaseMs: 60 }))).envelopes)
      await fixture.pass(80)
      const { leased, retryScheduled } = await inbox.statusCounts()
      deepStrictEqual(
        [(await inbox.get(message.id))?.state, leased, retryScheduled],
        ['retryScheduled', 0, 1],
      )
      const again = only((await leaseSoon(fixture, inbox, two)).envelopes)
      deepStrictEqual([again.attempt, again.suspect], [2, true])
      const record = await inbox.get(again.message.id)
      deepStrictEqual(
        record?.failures.map(({ attempt, code }) => [attempt, code]),
        [[1, 'LEASE_EXPIRED']],
      )
    },
  },
  {
    concern,
    title: 'leases a message normally after one lost lease, and alone after two in a row',
    async run(fixture) {
      const { inbox } = fixture
      await inbox.append([...messages(3), aMessage({ orderingKey: 'k' })])
      deepStrictEqual((await leaseAll(inbox, { leaseMs: 1000 })).length, 4)
      await fixture.pass(1020)
      const again: LeasedEnvelope[] = []
      await eventually(fixture, 'all four are leased again', async () => {
        // Long enough to lease all four before the first lease expires again.
        again.push(...(await inbox.lease(aRequest({ leaseMs: 1000 }))).envelopes)
        return again.length === 4
      })
      ok(again.every(({ attempt, suspect }) => attempt === 2 && !suspect))
      await fixture.pass(1020)
      const last: boolean[][] = []
      await eventually(fixture, 'all four are leased a third time', async () => {
        const { envelopes } = await inbox.lease(aRequest())
        if (envelopes.length > 0) last.push(envelopes.map(({ suspect }) => suspect))
        await inbox.settle(succeeded(envelopes))
        return last.length === 4
      })
      deepStrictEqual(last, Array<boolean[]>(4).fill([true]))
    },
  },
  {
    concern,
    title: 'leases a suspect alone, and nothing on either axis while it runs',
    async run(fixture) {
      const { inbox, outbox } = fixture
      await inbox.append(messages(2))
      deepStrictEqual((await inbox.lease(aRequest({ leaseMs: 60 }))).envelopes.length, 2)
      await fixture.pass(80)
      await inbox.append(messages(5))
      await outbox.append(messages(5))
      const shared: string[] = []
      let alone = 0
      // Leases are settled at once here, so a suspect is leased soon. While one runs, nothing else may be leased.
      await eventually(fixture, 'both suspects have run', async () => {
        const { envelopes } = await inbox.lease(aRequest(two))
        if (envelopes.some((envelope) => envelope.suspect)) {
          only(envelopes)
          alone += 1
          deepStrictEqual(await leaseAll(inbox, { ...two, owner: 'worker-2' }), [])
          deepStrictEqual(await leaseAll(outbox), [])
        } else shared.push(...idsOf(envelopes))
        await inbox.settle(succeeded(envelopes))
        return alone === 2
      })
      shared.push(...idsOf(await leaseAll(inbox, two)))
      deepStrictEqual(shared.length, 5)
      deepStrictEqual((await leaseAll(outbox)).length, 5)
    },
  },
  {
    concern,
    title: 'lets a suspect wait for the leases that are held',
    async run(fixture) {
      const { inbox, outbox } = fixture
      await outbox.append([aMessage()])
      const held = only((await outbox.lease(aRequest())).envelopes)
      await inbox.append([aMessage()])
      await inbox.lease(aRequest({ leaseMs: 60 }))
      await fixture.pass(80)
      for (let call = 0; call < 8; call += 1) {
        deepStrictEqual((await inbox.lease(aRequest(two))).envelopes, [])
        await fixture.pass(25)
      }
      await outbox.settle(succeeded([held]))
      ok(only((await leaseSoon(fixture, inbox, two)).envelopes).suspect)
    },
  },
  {
    concern,
    title: 'runs one suspect at a time beside work that does not end, and others beside it after a while',
    timeoutMs: 60_000,
    async run(fixture) {
      const { inbox, outbox } = fixture
      await outbox.append([aMessage()])
      only((await outbox.lease(aRequest())).envelopes)
      await inbox.append(messages(2))
      deepStrictEqual((await inbox.lease(aRequest({ leaseMs: 60 }))).envelopes.length, 2)
      await fixture.pass(80)
      ok(only((await leaseSoon(fixture, inbox, two)).envelopes).suspect)
      const other = aMessage()
      await outbox.append([other])
      deepStrictEqual(await leaseAll(outbox), [])
      deepStrictEqual(idsOf((await leaseSoon(fixture, outbox)).envelopes), [other.id])
      deepStrictEqual(await leaseAll(inbox, two), [])
    },
  },
  {
    concern,
    title: 'parks an expired message without attempts left when it would be leased',
    async run(fixture) {
      const { inbox } = fixture
      await inbox.append([aMessage(), aMessage({ orderingKey: 'k' })])
      deepStrictEqual((await inbox.lease(aRequest({ leaseMs: 60, maxAttempts: 1 }))).envelopes.length, 2)
      let parked = 0
      await eventually(fixture, 'both are parked', async () => {
        const batch = await inbox.lease(aRequest({ maxAttempts: 1 }))
        deepStrictEqual(batch.envelopes, [])
        parked += batch.parked
        return parked === 2
      })
      const { records } = await inbox.query({ states: ['parked'] })
      deepStrictEqual(
        records.map(({ failures }) => failures.at(-1)?.code),
        ['LEASE_EXPIRED', 'LEASE_EXPIRED'],
      )
    },
  },
  {
    concern,
    title: 'keeps a released suspect apart, because it has not run to an end',
    async run(fixture) {
      const { inbox } = fixture
      await inbox.append([aMessage()])
      await inbox.lease(aRequest({ leaseMs: 60 }))
      const suspect = only((await leaseSoon(fixture, inbox, two)).envelopes)
      await inbox.release([suspect.lease])
      await inbox.append(messages(3))
      const order: boolean[][] = []
      await eventually(fixture, 'all four were leased', async () => {
        const { envelopes } = await inbox.lease(aRequest(two))
        if (envelopes.length > 0) order.push(envelopes.map((envelope) => envelope.suspect))
        await inbox.settle(succeeded(envelopes))
        return order.flat().length === 4
      })
      ok(order.every((flags) => flags.length === 1 || !flags.includes(true)))
      deepStrictEqual(order.flat().filter(Boolean).length, 1)
    },
  },
  {
    concern,
    title: 'trusts a suspect again once it has failed without ending its process',
    async run(fixture) {
      const { inbox } = fixture
      await inbox.append([aMessage()])
      await inbox.lease(aRequest({ leaseMs: 60 }))
      const second = only((await leaseSoon(fixture, inbox, two)).envelopes)
      await inbox.settle([retried(second)])
      const third = only((await leaseSoon(fixture, inbox, two)).envelopes)
      ok(second.suspect)
      deepStrictEqual([third.attempt, third.suspect], [3, false])
    },
  },
  {
    concern,
    title:
      'costs every other message of a batch at most two attempts when one ends its process again and again',
    timeoutMs: 60_000,
    async run(fixture) {
      const killer = aMessage({ contractName: 'killer' })
      const batch = [...messages(20), killer, ...messages(20)]
      await fixture.inbox.append(batch)
      const attempts = new Map<string, number>()
      let store = fixture.inbox
      await eventually(fixture, 'everything has ended', async () => {
        const { envelopes } = await store.lease(aRequest({ leaseMs: 150, maxAttempts: 4 }))
        for (const { message, attempt } of envelopes) attempts.set(message.id, attempt)
        if (envelopes.some(({ message }) => message.contractName === 'killer')) {
          // Simulate a crash: the process loses all its leases, and another one takes over.
          store = (await fixture.another()).inbox
        } else await store.settle(succeeded(envelopes))
        const counts = await store.statusCounts()
        return counts.awaiting + counts.leased + counts.retryScheduled === 0
      })
      const { records } = await fixture.inbox.query({ states: ['parked'] })
      deepStrictEqual(
        records.map(({ message }) => message.id),
        [killer.id],
      )
      const others = batch.filter((message) => message !== killer).map(({ id }) => attempts.get(id) ?? 0)
      ok(others.every((attempt) => attempt >= 1 && attempt <= 3))
      deepStrictEqual(
        at(
          [...attempts].filter(([id]) => id === killer.id),
          0,
        )[1],
        4,
      )
    },
  },
  {
    concern,
    title: 'lets nobody wait for a suspect whose key is busy elsewhere',
    async run(fixture) {
      const { inbox } = fixture
      const how = { maxPerKey: 1, maxAttempts: 1, onKeyDeadLetter: 'skip' } as const
      await inbox.append(messages(2, () => ({ orderingKey: 'k' })))
      await inbox.lease(aRequest({ ...how, leaseMs: 60 }))
      const second = only((await leaseSoon(fixture, inbox, how)).envelopes)
      deepStrictEqual(await inbox.requeue({ failureCode: 'LEASE_EXPIRED' }), { requested: 1, requeued: 1 })
      const other = (await fixture.another()).inbox
      deepStrictEqual(await other.lease(aRequest(how)), { envelopes: [], parked: 0, more: false })
      const plain = aMessage()
      await other.append([plain])
      deepStrictEqual(idsOf((await other.lease(aRequest({ ...how, owner: 'worker-2' }))).envelopes), [
        plain.id,
      ])
      await inbox.settle(succeeded([second]))
    },
  },
  {
    concern,
    title: 'gives one suspect after another, and never says that nothing is left while one is',
    timeoutMs: 60_000,
    async run(fixture) {
      const { inbox } = fixture
      const count = 120
      await inbox.append(messages(count, (index) => ({ orderingKey: `k-${String(index)}` })))
      deepStrictEqual((await leaseAll(inbox, { leaseMs: 2500 })).length, count)
      await fixture.pass(2600)
      for (let done = 0; done < count;) {
        const { envelopes, more, withheld } = await inbox.lease(aRequest(two))
        ok(envelopes.length > 0 || more || withheld === true, `expected more than ${String(done)} suspects`)
        await inbox.settle(succeeded(envelopes))
        done += envelopes.length
      }
    },
  },
]
