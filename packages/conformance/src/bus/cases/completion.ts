import { deepStrictEqual, rejects as rejectsAny } from 'node:assert/strict'
import { aMessage, idsOf, leaseAll, only, rejects } from '../../store/support.ts'
import { aLease, statesOf, type BusCase } from '../support.ts'

const concern = 'completion'

/** A message is completed together with its effects, and only under its current lease. */
export const busCompletionCases: readonly BusCase[] = [
  {
    concern,
    title: 'commits with the transaction of the caller',
    async run(fixture) {
      const inbox = fixture.storage.inbox
      const lease = await aLease(inbox)
      const open = await fixture.begin()
      const completion = await inbox.completeIn(lease, open.transaction)
      deepStrictEqual(await statesOf(inbox, lease), ['leased'])
      await open.commit()
      deepStrictEqual(await completion?.outcome(), 'committed')
      deepStrictEqual(await statesOf(inbox, lease), ['succeeded'])
    },
  },
  {
    concern,
    title: 'rolls back with the transaction of the caller, and keeps the lease',
    async run(fixture) {
      const inbox = fixture.storage.inbox
      const lease = await aLease(inbox)
      const open = await fixture.begin()
      const completion = await inbox.completeIn(lease, open.transaction)
      await open.rollback()
      deepStrictEqual(await completion?.outcome(), 'rolledBack')
      deepStrictEqual(await inbox.settle([{ kind: 'succeeded', lease }]), ['applied'])
    },
  },
  {
    concern,
    title: 'completes nothing under an older lease of the same owner',
    async run(fixture) {
      const inbox = fixture.storage.inbox
      const stale = await aLease(inbox)
      await inbox.release([stale])
      deepStrictEqual(idsOf(await leaseAll(inbox)), [stale.id])
      const open = await fixture.begin()
      deepStrictEqual(await inbox.completeIn(stale, open.transaction), undefined)
      await open.commit()
      deepStrictEqual(await statesOf(inbox, stale), ['leased'])
    },
  },
  {
    concern,
    title: 'refuses a handle without an open transaction',
    async run(fixture) {
      const inbox = fixture.storage.inbox
      const lease = await aLease(inbox)
      await rejects(inbox.completeIn(lease, await fixture.withoutTransaction()), 'INVALID_OPERATION')
      deepStrictEqual(await statesOf(inbox, lease), ['leased'])
    },
  },
  {
    concern,
    title: 'rolls back a batch whose work throws, and completes it on a second call',
    async run({ storage }) {
      const inbox = storage.inbox
      const leases = [await aLease(inbox), await aLease(inbox)]
      const fault = new Error('the work failed')
      const write = async (transaction: unknown): Promise<void> => {
        await storage.outbox.append([aMessage()], { transaction })
      }
      await rejectsAny(
        inbox.completeBatchInTransaction(leases, (transaction) =>
          write(transaction).then(() => Promise.reject(fault)),
        ),
        (error) => error === fault,
      )
      deepStrictEqual(await inbox.completeBatchInTransaction(leases, write), 'applied')
      deepStrictEqual(await statesOf(inbox, ...leases), ['succeeded', 'succeeded'])
      only(await leaseAll(storage.outbox))
    },
  },
  {
    concern,
    title: 'forwards a message to another group, and writes nothing under a lost lease',
    async run({ storage }) {
      const inbox = storage.inbox
      const lease = await aLease(inbox)
      const copy = aMessage({ group: 'mail' })
      deepStrictEqual(await inbox.forward(lease, [copy]), 'applied')
      deepStrictEqual(await statesOf(inbox, lease), ['succeeded'])
      deepStrictEqual(await inbox.forward(lease, [aMessage({ group: 'mail' })]), 'leaseLost')
      deepStrictEqual(idsOf(await leaseAll(inbox, { group: 'mail' })), [copy.id])
    },
  },
  {
    concern,
    title: 'keeps the lease if a forwarded copy is refused',
    async run({ storage }) {
      const inbox = storage.inbox
      const lease = await aLease(inbox)
      const copy = aMessage()
      await rejects(
        inbox.forward(lease, [copy, aMessage({ id: lease.id, contractName: 'other' })]),
        'IDEMPOTENCY_CONFLICT',
      )
      deepStrictEqual(await statesOf(inbox, lease, copy), ['leased', undefined])
      deepStrictEqual(await inbox.forward(lease, []), 'applied')
    },
  },
]
