import { deepStrictEqual } from 'node:assert/strict'
import {
  aMessage,
  aRequest,
  at,
  deadLettered,
  idsOf,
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
  concern: 'groups',
}

const mail = { group: 'mail' }

/** Handler groups are independent queues. */
export const groupCases: readonly StoreCase[] = [
  ...withAndWithoutKeys((keyOf) => ({
    ...common,
    title: 'leases a message only to its own group',
    async run({ inbox, outbox }) {
      const groups = ['default', 'mail', 'mail-2', '0']
      for (const store of [inbox, outbox]) {
        await store.append(groups.map((group) => aMessage({ group, ...keyOf(0) })))
        for (const group of groups) await store.append([aMessage({ group, topic: 'orders', ...keyOf(0) })])
        for (const group of groups) {
          const stored = group === 'default' ? undefined : group
          deepStrictEqual(
            (await leaseAll(store, { group })).map(({ message }) => message.group),
            [stored, stored],
          )
        }
      }
    },
  })),
  ...withAndWithoutKeys((keyOf) => ({
    ...common,
    title: 'keeps a message in its group through retry, release, requeue and lost leases',
    async run(fixture) {
      const { inbox } = fixture
      const next = async (leaseMs = 60_000): ReturnType<typeof leaseAll> => {
        deepStrictEqual(await leaseAll(inbox, { owner: 'other', leaseMs: 50 }), [])
        return [...(await leaseSoon(fixture, inbox, { ...mail, leaseMs })).envelopes]
      }
      await inbox.append([aMessage({ ...mail, ...keyOf(0) })])
      await inbox.settle([retried(only(await next()))])
      await inbox.release([only(await next()).lease])
      await inbox.settle([deadLettered(only(await next()))])
      await inbox.requeue({})
      for (const suspect of [false, false, true]) {
        deepStrictEqual(only(await next(50)).suspect, suspect)
        await fixture.pass(60)
      }
    },
  })),
  {
    ...common,
    title: 'counts each group apart, and delayed messages apart from the backlog',
    async run({ inbox }) {
      await inbox.append([aMessage(mail)])
      await inbox.settle([deadLettered(only(await leaseAll(inbox, mail)))])
      await inbox.append([aMessage({ ...mail, visibility: { afterMs: 3_600_000 } }), aMessage(), aMessage()])
      const { groups = [] } = (await inbox.queueStatistics()) ?? {}
      const shown = groups.map(({ group, awaiting, delayed, parked, oldestDueAgeMs }) => [
        group,
        { awaiting, delayed, parked, hasAge: oldestDueAgeMs !== undefined },
      ])
      deepStrictEqual(Object.fromEntries(shown), {
        default: { awaiting: 2, delayed: 0, parked: 0, hasAge: true },
        mail: { awaiting: 0, delayed: 1, parked: 1, hasAge: false },
      })
    },
  },
  {
    ...common,
    title: 'blocks an ordering key only in the group of the dead letter',
    async run({ inbox }) {
      const write = (): Promise<unknown> =>
        inbox.append(['default', 'mail', 'audit'].map((group) => aMessage({ group, orderingKey: 'k' })))
      await write()
      const first = only(await leaseAll(inbox, mail))
      await inbox.settle([deadLettered(first)])
      await write()
      deepStrictEqual(await leaseAll(inbox, mail), [])
      for (const group of ['default', 'audit'])
        deepStrictEqual((await leaseAll(inbox, { group, onKeyDeadLetter: 'park' })).length, 2)
      await inbox.requeue({})
      const requeued = idsOf(await leaseAll(inbox, mail))
      deepStrictEqual([requeued.length, requeued[0]], [2, first.message.id])
    },
  },
  {
    ...common,
    title: 'queries, requeues and purges by group',
    async run({ inbox }) {
      const groups = ['default', 'mail', 'audit']
      await inbox.append(groups.map((group) => aMessage({ group, headers: { group: 'mail' } })))
      for (const group of groups) await inbox.settle([deadLettered(only(await leaseAll(inbox, { group })))])
      deepStrictEqual(await inbox.requeue({ groups: ['mail'] }), { requested: 1, requeued: 1 })
      await inbox.settle(succeeded(await leaseAll(inbox, mail)))
      const { message, state } = only((await inbox.query({ groups: ['mail'] })).records)
      deepStrictEqual([message.group, state], ['mail', 'succeeded'])
      deepStrictEqual(await inbox.purge({ groups: ['', 'unknown'] }), 0)
      deepStrictEqual(await inbox.purge({ groups: ['default'] }), 1)
      deepStrictEqual(only((await inbox.query({ states: ['parked'] })).records).message.group, 'audit')
    },
  },
  ...withAndWithoutKeys((keyOf) => ({
    ...common,
    title: 'applies tenant and contract filters within a group',
    async run({ inbox }) {
      const written = messages(600, (index) => ({
        ...mail,
        ...keyOf(index),
        tenantId: at(['a', 'b', 'c', 'dd'], index % 4),
        contractName: index % 25 === 0 ? 'rare' : 'common',
      }))
      await inbox.append(written)
      const count = async (filter: object): Promise<number> =>
        (await leaseAll(inbox, { ...mail, limit: 10, ...filter })).length
      deepStrictEqual(await count({ contracts: ['rare'], tenants: ['dd', 'a'] }), 12)
      deepStrictEqual(await count({ contracts: ['rare'] }), 12)
      deepStrictEqual(await count({ tenants: ['dd', 'b'] }), 288)
    },
  })),
  {
    ...common,
    title: 'rejects an invalid group name',
    async run({ inbox }) {
      for (const group of ['', 'Mail', 'a"b', 'a|b', 'a'.repeat(41)]) {
        await rejects(inbox.append([aMessage({ group })]), 'INBOX_STORAGE_REFUSED')
        await rejects(inbox.lease(aRequest({ group })), 'ARGUMENT_INVALID')
      }
    },
  },
]
