import { deepStrictEqual, ok } from 'node:assert/strict'
import type { LeasedEnvelope } from '@litebus/core/adapter'
import {
  aMessage,
  aRequest,
  deadLettered,
  eventually,
  idsOf,
  leaseAll,
  messages,
  only,
  rejects,
  retried,
  staysPending,
  succeeded,
  type StoreCase,
} from '../support.ts'

/** The store keeps working after aborted calls, invalid requests and waits. */
export const goingOnCases: readonly StoreCase[] = [
  {
    concern: 'ordering',
    needs: { capability: 'callersTransactions', met: ({ callersTransactions }) => callersTransactions },
    title: 'keeps no key for a producer that rolled back while it waited for its turn',
    async run(fixture) {
      const { outbox } = fixture
      const [first, second] = [await fixture.begin(), await fixture.begin()]
      const [a, b, c] = messages(3, () => ({ orderingKey: 'k' }))
      ok(a !== undefined && b !== undefined && c !== undefined)
      await outbox.append([a], { ...first, ordering: 'commit' })
      const waiting = outbox.append([b], { ...second, ordering: 'commit' })
      await staysPending(waiting)
      // A store may let the rollback wait for the append, or refuse the append.
      const rolledBack = Promise.allSettled([second.rollback(), waiting])
      await first.commit()
      await rolledBack
      await outbox.append([c], { ordering: 'commit' })
      deepStrictEqual(idsOf(await leaseAll(outbox)), [a.id, c.id])
    },
  },
  {
    concern: 'settle',
    title: 'takes a delay that is no number for none, and goes on leasing',
    async run(fixture) {
      const { inbox } = fixture
      await inbox.append([aMessage(), aMessage()])
      const [first, second] = (await inbox.lease(aRequest())).envelopes
      ok(first !== undefined && second !== undefined)
      await inbox.settle([retried(first, Number.NaN)])
      await inbox.release([second.lease], { delayMs: Number.NaN })
      const later = messages(2)
      await inbox.append(later)
      const seen = new Set<string>()
      await eventually(fixture, 'all four are leased', async () => {
        for (const id of idsOf((await inbox.lease(aRequest())).envelopes)) seen.add(id)
        return seen.size === 4
      })
    },
  },
  {
    concern: 'suspects',
    title: 'tells of what a lease call parked also when it goes on to a suspect',
    async run(fixture) {
      const { inbox } = fixture
      await inbox.append([aMessage()])
      await inbox.settle([retried(only((await inbox.lease(aRequest())).envelopes))])
      await inbox.append([aMessage()])
      await eventually(fixture, 'both are leased at once', async () => {
        const { envelopes } = await inbox.lease(aRequest({ leaseMs: 60 }))
        if (envelopes.length === 2) return true
        await inbox.release(envelopes.map(({ lease }) => lease))
        return false
      })
      await fixture.pass(80)
      let parked = 0
      await eventually(fixture, 'the message with an attempt left is leased', async () => {
        const batch = await inbox.lease(aRequest({ maxAttempts: 2 }))
        parked += batch.parked
        return batch.envelopes.length === 1
      })
      deepStrictEqual([parked, (await inbox.statusCounts()).parked], [1, 1])
    },
  },
  {
    concern: 'suspects',
    title:
      'says that it withholds messages while a suspect runs alone or waits, and that an empty store does not',
    async run(fixture) {
      const { inbox, outbox } = fixture
      ok((await inbox.lease(aRequest({ maxAttempts: 2 }))).withheld !== true)
      await outbox.append([aMessage()])
      const held = only((await outbox.lease(aRequest())).envelopes)
      await inbox.append([aMessage()])
      await inbox.lease(aRequest({ leaseMs: 60 }))
      await fixture.pass(80)
      const others: LeasedEnvelope[] = []
      await eventually(fixture, 'the suspect is found, and has to wait', async () => {
        await inbox.append([aMessage()])
        const { envelopes, withheld } = await inbox.lease(aRequest({ maxAttempts: 2 }))
        others.push(only(envelopes))
        return withheld === true
      })
      deepStrictEqual((await inbox.lease(aRequest({ maxAttempts: 2 }))).envelopes, [])
      await outbox.settle(succeeded([held]))
      await inbox.settle(succeeded(others))
      await eventually(fixture, 'the suspect runs', async () => {
        return (await inbox.lease(aRequest({ maxAttempts: 2 }))).envelopes.length === 1
      })
      await outbox.append([aMessage()])
      const { envelopes, withheld } = await outbox.lease(aRequest())
      deepStrictEqual([envelopes.length, withheld], [0, true])
    },
  },
  {
    concern: 'administration',
    title: 'refuses arguments that are missing, and lists of nothing',
    async run({ inbox }) {
      await inbox.append([aMessage()])
      await inbox.settle([deadLettered(only((await inbox.lease(aRequest())).envelopes))])
      const missing = null as never
      for (const refused of [
        () => inbox.query(undefined as never),
        () => inbox.query(missing),
        () => inbox.query({ after: 5 as never }),
        () => inbox.requeue(missing),
        () => inbox.requeue({}, missing),
        () => inbox.purge({ states: ['parked'] }, missing),
        () => inbox.purge({ states: Array<never>(1) }),
        () => inbox.purge({ ids: Array<never>(1) }),
        () => inbox.purge({ contracts: [undefined as never] }),
        () => inbox.runRetention(missing),
      ]) {
        await rejects(refused(), 'ARGUMENT_INVALID')
      }
      deepStrictEqual((await inbox.statusCounts()).parked, 1)
    },
  },
]
