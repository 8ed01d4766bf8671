import { deepStrictEqual } from 'node:assert/strict'
import {
  aMessage,
  aRequest,
  at,
  deadLettered,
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

const concern = 'ordering'
const keyed = (count: number, orderingKey = 'k'): ReturnType<typeof messages> =>
  messages(count, () => ({ orderingKey }))

/** One key, one run at a time, in order. */
export const orderingCases: readonly StoreCase[] = [
  {
    concern,
    title: 'gives the messages of a key in the order of their writes, and nothing more while they run',
    async run(fixture) {
      const { inbox } = fixture
      const batch = keyed(5)
      await inbox.append(batch.slice(0, 3))
      const run = (await inbox.lease(aRequest())).envelopes
      deepStrictEqual(idsOf(run), idsOfMessages(batch.slice(0, 3)))
      await inbox.append(batch.slice(3))
      const other = (await fixture.another()).inbox
      deepStrictEqual(await leaseAll(inbox, { owner: 'worker-2' }), [])
      deepStrictEqual(await leaseAll(other, { owner: 'worker-3' }), [])
      await inbox.settle(succeeded(run.slice(0, 2)))
      deepStrictEqual(await leaseAll(other, { owner: 'worker-3' }), [])
      await inbox.settle(succeeded(run.slice(2)))
      deepStrictEqual(idsOf(await leaseAll(other, { owner: 'worker-3' })), idsOfMessages(batch.slice(3)))
    },
  },
  {
    concern,
    title: 'gives at most the asked number of one key',
    async run({ inbox }) {
      const batch = keyed(5)
      await inbox.append(batch)
      const run = await leaseAll(inbox, { maxPerKey: 2 })
      deepStrictEqual(idsOf(run), idsOfMessages(batch.slice(0, 2)))
      await inbox.settle(succeeded(run))
      deepStrictEqual(idsOf(await leaseAll(inbox, { maxPerKey: 2 })), idsOfMessages(batch.slice(2, 4)))
    },
  },
  {
    concern,
    title: 'lets later messages of a key wait while an earlier one retries, and other keys go on',
    async run(fixture) {
      const { inbox } = fixture
      const [first, second] = [aMessage({ orderingKey: 'a' }), aMessage({ orderingKey: 'a' })]
      await inbox.append([first, second])
      const run = await leaseAll(inbox)
      await inbox.settle([retried(at(run, 0), 1500)])
      await inbox.release([at(run, 1).lease])
      const other = aMessage({ orderingKey: 'b' })
      await inbox.append([other])
      deepStrictEqual(idsOf(await leaseAll(inbox)), [other.id])
      await fixture.pass(1550)
      // A store may lease the failed message separately.
      const later: string[] = []
      await eventually(fixture, 'both are handled', async () => {
        const { envelopes } = await inbox.lease(aRequest())
        later.push(...idsOf(envelopes))
        await inbox.settle(succeeded(envelopes))
        return later.length === 2
      })
      deepStrictEqual(later, [first.id, second.id])
    },
  },
  {
    concern,
    title: 'scopes keys to their tenant',
    async run({ inbox }) {
      await inbox.append([aMessage({ orderingKey: 'k', tenantId: 'a' })])
      only(await leaseAll(inbox))
      await inbox.append([aMessage({ orderingKey: 'k', tenantId: 'b' })])
      only(await leaseAll(inbox, { owner: 'worker-2' }))
    },
  },
  {
    concern,
    title: 'gives a run that expired again in its order',
    async run(fixture) {
      const { inbox } = fixture
      const batch = keyed(4)
      await inbox.append(batch)
      deepStrictEqual((await inbox.lease(aRequest({ leaseMs: 60, maxPerKey: 3 }))).envelopes.length, 3)
      const order: string[] = []
      await eventually(fixture, 'all four were handled', async () => {
        const { envelopes } = await inbox.lease(aRequest())
        order.push(...idsOf(envelopes))
        await inbox.settle(succeeded(envelopes))
        return order.length === 4
      })
      deepStrictEqual(order, idsOfMessages(batch))
    },
  },
  {
    concern,
    title: 'blocks a key behind its dead letter until that is requeued, and then takes it first',
    async run({ inbox }) {
      const batch = keyed(3)
      await inbox.append(batch.slice(0, 2))
      const run = await leaseAll(inbox)
      await inbox.settle([deadLettered(at(run, 0))])
      await inbox.release([at(run, 1).lease])
      await inbox.append(batch.slice(2))
      deepStrictEqual(await leaseAll(inbox), [])
      deepStrictEqual((await inbox.statusCounts()).keysBlocked, 1)
      deepStrictEqual(await inbox.requeue({ ids: [at(batch, 0).id] }), { requested: 1, requeued: 1 })
      const again = await leaseAll(inbox)
      deepStrictEqual(idsOf(again), idsOfMessages(batch))
      deepStrictEqual((await inbox.statusCounts()).keysBlocked, 0)
    },
  },
  {
    concern,
    title: 'goes on with a key when its dead letter is purged',
    async run({ inbox }) {
      const batch = keyed(2)
      await inbox.append(batch)
      const run = await leaseAll(inbox)
      await inbox.settle([deadLettered(at(run, 0))])
      await inbox.release([at(run, 1).lease])
      deepStrictEqual(await leaseAll(inbox), [])
      deepStrictEqual(await inbox.purge({ states: ['parked'] }), 1)
      deepStrictEqual(idsOf(await leaseAll(inbox)), [at(batch, 1).id])
    },
  },
  {
    concern,
    title: 'parks what waits behind a dead letter where the policy says so',
    async run(fixture) {
      const { inbox } = fixture
      const batch = keyed(3)
      await inbox.append(batch.slice(0, 2))
      const run = await leaseAll(inbox)
      await inbox.settle([deadLettered(at(run, 0))])
      await inbox.release([at(run, 1).lease])
      await inbox.append(batch.slice(2))
      let parked = 0
      await eventually(fixture, 'the others are parked', async () => {
        const answer = await inbox.lease(aRequest({ onKeyDeadLetter: 'park' }))
        deepStrictEqual(answer.envelopes, [])
        parked += answer.parked
        return parked === 2
      })
      const { records } = await inbox.query({ failureCode: 'KEY_PARKED' })
      deepStrictEqual(
        records.map(({ message }) => message.id),
        idsOfMessages(batch.slice(1)),
      )
      await inbox.requeue({ orderingKey: 'k' })
      deepStrictEqual(idsOf(await leaseAll(inbox, { onKeyDeadLetter: 'park' })), idsOfMessages(batch))
    },
  },
  {
    concern,
    title: 'parks what a dead process held behind a dead letter, too',
    async run(fixture) {
      const { inbox } = fixture
      await inbox.append(keyed(3))
      deepStrictEqual((await inbox.lease(aRequest({ leaseMs: 60 }))).envelopes.length, 3)
      const first = only(
        (await leaseSoon(fixture, inbox, { maxPerKey: 1, onKeyDeadLetter: 'park' })).envelopes,
      )
      await inbox.settle([deadLettered(first)])
      await eventually(fixture, 'the others are parked', async () => {
        deepStrictEqual((await inbox.lease(aRequest({ onKeyDeadLetter: 'park' }))).envelopes, [])
        return (await inbox.statusCounts()).parked === 3
      })
    },
  },
  {
    concern,
    title: 'skips a dead letter where the policy says so',
    async run({ inbox }) {
      const batch = keyed(2)
      await inbox.append(batch)
      const run = await leaseAll(inbox)
      await inbox.settle([deadLettered(at(run, 0))])
      await inbox.release([at(run, 1).lease])
      deepStrictEqual(idsOf(await leaseAll(inbox, { onKeyDeadLetter: 'skip' })), [at(batch, 1).id])
    },
  },
]

function idsOfMessages(batch: readonly { readonly id: string }[]): string[] {
  return batch.map((message) => message.id)
}
