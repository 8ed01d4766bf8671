import { deepStrictEqual } from 'node:assert/strict'
import { OptionsError } from '@litebus/core'
import type { ServiceInstance } from '@litebus/core/adapter'
import { uuidV7 } from '@litebus/core/internal'
import type { Scope } from '../../frame/scope.ts'
import { aMessage, idsOf, leaseAll } from '../../store/support.ts'
import type { BusStorageFixture, StorageUnderTest } from '../bus-storage-fixture.ts'
import { hourMs, type BusCase } from '../support.ts'

const concern = 'services'

/** Takes the steps of a bus that starts in a process of its own. */
async function startService(
  fixture: BusStorageFixture,
  scope: Scope,
  service: string,
): Promise<StorageUnderTest> {
  const profile = { service, sources: [], handles: ['orders.placed'], hasHandlers: true, sends: [] }
  const storage = (await fixture.another()).forService(profile)
  scope.defer(async () => storage[Symbol.asyncDispose]?.())
  await storage.claim?.locate()
  await storage.schema?.migrate()
  await storage.claim?.record()
  return storage
}

const anInstance = (): ServiceInstance => ({ id: uuidV7(), sources: ['orders'], handles: ['a'], sends: [] })

/** Services are kept apart, and the instances of one service see each other. */
export const busServiceCases: readonly BusCase[] = [
  {
    concern,
    title: 'share their messages between instances, and never with another service',
    async run(fixture, scope) {
      const first = await startService(fixture, scope, 'billing')
      const second = await startService(fixture, scope, 'billing')
      const foreign = await startService(fixture, scope, 'shipping').catch((error: unknown) => {
        // A storage with fixed tables refuses a second service.
        if (error instanceof OptionsError) return undefined
        throw error
      })
      for (const axis of ['inbox', 'outbox'] as const) {
        const message = aMessage()
        await first[axis].append([message])
        deepStrictEqual(await foreign?.[axis].get(message.id), undefined)
        deepStrictEqual(idsOf(await leaseAll(second[axis])), [message.id])
      }
    },
  },
  {
    concern,
    title: 'show an instance the latest announcement of each other instance',
    async run(fixture) {
      const { instances } = fixture.storage
      const other = (await fixture.another()).instances
      const first = anInstance()
      const updated = { ...first, holdsTimers: true, subscriptions: [{ contract: 'a', group: 'mail' }] }
      deepStrictEqual(await instances.announce(first, hourMs), [])
      deepStrictEqual(await instances.announce(updated, hourMs), [])
      deepStrictEqual(await other.announce(anInstance(), hourMs), [updated])
    },
  },
  {
    concern,
    title: 'forget an instance that has expired or withdrawn',
    async run(fixture) {
      const { instances } = fixture.storage
      const [renewed, withdrawn] = [anInstance(), anInstance()]
      await instances.announce(renewed, 1)
      await instances.announce(renewed, hourMs)
      await instances.announce(withdrawn, hourMs)
      await instances.announce(anInstance(), 1)
      await instances.withdraw(withdrawn.id)
      await fixture.pass(20)
      deepStrictEqual(await instances.announce(anInstance(), hourMs), [renewed])
    },
  },
]
