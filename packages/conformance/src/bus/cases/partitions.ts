import { deepStrictEqual, rejects, strictEqual } from 'node:assert/strict'
import type { PartitionRecord } from '@litebus/core/adapter'
import { unplacedMessages } from '@litebus/core/internal'
import { aMessage } from '../../store/support.ts'
import type { StorageUnderTest } from '../bus-storage-fixture.ts'
import { aLease, allOf, having, hourMs, statesOf, type BusCase } from '../support.ts'
import { aTimer, timerKey } from './timer-support.ts'

const common = { concern: 'services', needs: allOf('partitions', 'transaction') } as const
const place = { name: 'a', home: 'a', partitions: ['a', 'b'] }
const recordOf = ({ inbox }: StorageUnderTest): PartitionRecord => having(inbox, 'partition').partition
const tenantsOf = (storage: StorageUnderTest): Promise<readonly string[]> =>
  recordOf(storage).tenants({ limit: 10 })

async function becomePartition(storage: StorageUnderTest, boundAs = 'a'): Promise<void> {
  recordOf(storage).bind(boundAs, (tenantId) => tenantId !== 'unknown')
  await recordOf(storage).record(place)
}

/** Cases of `PartitionRecord`. */
export const partitionCases: readonly BusCase[] = [
  {
    ...common,
    title: 'keep the first name and home of a partition, and add to its partitions',
    async run({ storage }) {
      const record = recordOf(storage)
      strictEqual(await record.read(), undefined)
      deepStrictEqual(await record.record(place), place)
      deepStrictEqual(await record.record({ ...place, name: 'x' }), place)
      deepStrictEqual(await record.record({ ...place, home: 'x', partitions: ['x'] }), place)
      await Promise.all(['d', 'c'].map((name) => record.record({ ...place, partitions: [name] })))
      deepStrictEqual(await record.read(), { ...place, partitions: ['a', 'b', 'c', 'd'] })
    },
  },
  {
    ...common,
    title: 'list a partition as vacant only until it is recorded as not vacant',
    async run({ storage }) {
      const record = recordOf(storage)
      const all = { ...place, partitions: ['a', 'b', 'c', 'd'] }
      const added = { ...all, vacant: ['b', 'c', 'd'] }
      await record.record(place)
      deepStrictEqual(await record.record(added), { ...all, vacant: ['c', 'd'] })
      await record.record({ ...place, partitions: ['c'] })
      deepStrictEqual(await record.record(added), { ...all, vacant: ['d'] })
      deepStrictEqual(await record.record(all), all)
    },
  },
  {
    ...common,
    title: 'record the tenants of a partition from its earlier rows and its committed writes',
    async run(fixture) {
      const storage = having(fixture.storage, 'transaction')
      await storage.inbox.append([aMessage({ tenantId: 't1' }), aMessage()])
      await storage.inbox.append([aMessage({ tenantId: 'kept', contractName: unplacedMessages.contract })])
      await storage.timers.set(aTimer({ message: aMessage({ tenantId: 't2' }) }))
      await becomePartition(storage)
      await storage.outbox.append(['t1', 't3', 'unknown'].map((tenantId) => aMessage({ tenantId })))
      await storage.transaction((transaction) =>
        storage.timers.set(aTimer({ message: aMessage({ tenantId: 't4' }) }), transaction),
      )
      const failing = storage.transaction(async (transaction) => {
        await storage.inbox.append([aMessage({ tenantId: 't5' })], { transaction })
        throw new Error('rolled back')
      })
      await rejects(failing, /rolled back/u)
      deepStrictEqual(await tenantsOf(storage), ['t1', 't2', 't3', 't4'])
      await fixture.pass(20)
      deepStrictEqual(await recordOf(storage).tenants({ after: 't1', limit: 2, withinMs: hourMs }), [
        't2',
        't3',
      ])
      deepStrictEqual(await recordOf(storage).tenants({ limit: 2, withinMs: 1 }), [])
    },
  },
  {
    ...common,
    title: 'let the first transactions of a tenant in a partition pass each other',
    async run(fixture) {
      const storage = having(fixture.storage, 'transaction')
      await becomePartition(storage)
      await storage.transaction(async (transaction) => {
        await storage.inbox.append([aMessage({ tenantId: 't1' })], { transaction })
        await storage.inbox.append([aMessage({ tenantId: 't1' })])
      })
      deepStrictEqual(await tenantsOf(storage), ['t1'])
    },
  },
  {
    ...common,
    title: 'refuse every write that is meant for another partition',
    async run(fixture) {
      const storage = having(fixture.storage, 'transaction')
      const lease = await aLease(storage.inbox)
      await becomePartition(storage, 'b')
      const sent = aMessage({ tenantId: 't1' })
      const message = /partition b, found that of partition a/u
      await rejects(storage.inbox.append([sent]), { name: 'StoreUnavailableError', message })
      await rejects(storage.timers.set(aTimer()), { name: 'StoreUnavailableError', message })
      const writes: Parameters<typeof storage.transaction>[0][] = [
        (transaction) => storage.inbox.append([sent], { transaction }),
        (transaction) => storage.outbox.append([sent, aMessage()], { transaction }),
        (transaction) => storage.timers.set(aTimer(), transaction),
        (transaction) => storage.timers.cancel(timerKey, transaction),
        (transaction) => storage.inbox.completeIn(lease, transaction),
      ]
      for (const write of writes)
        await rejects(storage.transaction(write), { name: 'InvalidOperationError', message })
      deepStrictEqual(await statesOf(storage.inbox, sent), [undefined])
      deepStrictEqual(await tenantsOf(storage), [])
    },
  },
  {
    ...common,
    title: 'refuse one of several partitions as a single store',
    async run({ storage }) {
      await recordOf(storage).record({ ...place, partitions: ['a'] })
      await storage.inbox.probe()
      await recordOf(storage).record(place)
      await rejects(storage.inbox.probe(), /found its partition a/u)
    },
  },
]
