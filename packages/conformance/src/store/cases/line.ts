import { deepStrictEqual, ok } from 'node:assert/strict'
import type { LeasedEnvelope } from '@litebus/core/adapter'
import {
  aMessage,
  aRequest,
  at,
  idsOf,
  leaseAll,
  messages,
  only,
  rejects,
  succeeded,
  withAndWithoutKeys,
  type StoreCase,
} from '../support.ts'

const line: Pick<StoreCase, 'concern' | 'needs'> = {
  concern: 'line',
  needs: { capability: 'oldestFirst', met: ({ oldestFirst }) => oldestFirst === true },
}

const handled: Pick<StoreCase, 'concern'> = {
  concern: 'handled contracts',
}

const keyings: readonly ((index: number) => number)[] = [
  (index) => 1000 + index,
  (index) => 9999 - index,
  (index) => (index * 7919) % 1009,
]

/** The oldest ready work goes first, to those who can run it. */
export const lineCases: readonly StoreCase[] = [
  {
    ...line,
    title: 'lets no message overtake a ready one, with rising, falling or scattered keys',
    async run({ inbox, outbox }) {
      for (const [store, hasTenants] of [
        [inbox, false],
        [outbox, true],
      ] as const) {
        for (const keyOf of keyings) {
          const written = messages(100, (index) => ({
            // Message 60 returns to a key whose first message is done.
            ...(index % 7 === 0 ? {} : { orderingKey: String(keyOf(index === 60 ? 3 : index)) }),
            ...(hasTenants ? { tenantId: String(index % 3) } : {}),
          }))
          await store.append(written.slice(0, 30))
          for (let done = 0; done < 100; done += 10) {
            const { envelopes } = await store.lease(aRequest({ limit: 10 }))
            deepStrictEqual(
              idsOf(envelopes),
              written.slice(done, done + 10).map(({ id }) => id),
            )
            await store.settle(succeeded(envelopes))
            await store.append(written.slice(done + 30, done + 40))
          }
        }
      }
    },
  },
  {
    ...line,
    title: 'sends a key to the back after each run',
    async run({ inbox }) {
      await inbox.append(messages(12, (index) => (index < 10 ? { orderingKey: index < 6 ? 'a' : 'b' } : {})))
      let order = ''
      for (let call = 0; call < 6; call += 1) {
        const { envelopes } = await inbox.lease(aRequest({ limit: 2 }))
        order += envelopes.map(({ message }) => message.orderingKey ?? '-').join('')
        await inbox.settle(succeeded(envelopes))
      }
      deepStrictEqual(order, 'aabb--aabbaa')
    },
  },
  ...withAndWithoutKeys((keyOf) => ({
    ...line,
    title: 'keeps the turn of a released or lost lease, but not of a postponed one',
    async run(fixture) {
      const { inbox } = fixture
      const written = messages(30, keyOf)
      await inbox.append(written)
      const next = async (leaseMs = 60_000): Promise<LeasedEnvelope> =>
        only((await inbox.lease(aRequest({ limit: 1, leaseMs }))).envelopes)
      const [released, postponed, lost] = [await next(), await next(), await next(3000)]
      for (let call = 0; call < 7; call += 1) await inbox.settle(succeeded([await next()]))
      await inbox.release([postponed.lease], { delayMs: 0 })
      await inbox.release([released.lease])
      deepStrictEqual(idsOf([await next(), await next()]), [released.message.id, at(written, 10).id])
      // Long enough for a store that recovers leases periodically.
      await fixture.pass(5200)
      ok(idsOf([await next(), await next()]).includes(lost.message.id))
    },
  })),
  ...withAndWithoutKeys((keyOf) => ({
    ...handled,
    title: 'selects by name and version, within the other filters',
    async run({ inbox }) {
      await inbox.append(
        messages(4, (index) => ({
          contractName: index < 2 ? 'a' : 'b',
          contractVersion: 1 + (index % 2),
          ...keyOf(index),
        })),
      )
      const some = [{ name: 'a', versions: [2, 3] }, { name: 'b' }]
      for (const [filter, expected] of [
        [{ handles: some }, 'a2,b1,b2'],
        [{ except: some }, 'a1'],
        [{ handles: some, contracts: ['a'] }, 'a2'],
        [{ handles: some, tenants: ['other'] }, ''],
        [{ handles: some, except: [{ name: 'b', versions: [1] }] }, 'a2,b2'],
        [{ handles: [] }, ''],
        [{ handles: [{ name: 'a', versions: [] }] }, ''],
        [{ except: [] }, 'a1,a2,b1,b2'],
        [{ handles: some, paused: ['b'] }, 'a2'],
      ] as const) {
        const leased = await leaseAll(inbox, filter)
        const names = leased.map(({ message }) => message.contractName + String(message.contractVersion))
        deepStrictEqual(names.sort().join(), expected)
        await inbox.release(leased.map(({ lease }) => lease))
      }
      await rejects(inbox.lease(aRequest({ handles: ['a' as never] })), 'ARGUMENT_INVALID')
    },
  })),
  {
    ...handled,
    title: 'lets a key wait behind a message for another instance',
    async run({ inbox }) {
      const written = ['a', 'b', 'a'].map((contractName) => aMessage({ contractName, orderingKey: 'k' }))
      await inbox.append(written)
      for (const [index, { contractName: name }] of written.entries()) {
        deepStrictEqual(await leaseAll(inbox, { except: [{ name }] }), [])
        const leased = await leaseAll(inbox, { handles: [{ name }] })
        deepStrictEqual(idsOf(leased), [at(written, index).id])
        await inbox.settle(succeeded(leased))
      }
    },
  },
]
