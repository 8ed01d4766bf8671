import { expect, it } from '@jest/globals'
import { createBus, type BusOptions } from '@litebus/bus'
import { defineContract, defineHandler, postpone, silentLogger } from '@litebus/core'
import { eventually } from '../../../support/services/index.ts'
import { storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'

const charge = defineContract<number>({ name: 'charge', version: 1 })
const chargeV2 = defineContract<number>({ name: 'charge', version: 2 })
const refund = defineContract<number>({ name: 'refund', version: 1 })

it.each(storageKinds)(
  'four busy old instances never lease the messages of a new handler or version, in %s',
  async (kind) => {
    await using scope = new AsyncDisposableStack()
    const data = scope.use(await testStorage(kind))
    const start = async (handlers: NonNullable<BusOptions<unknown>['handlers']>) => {
      const storage = data.open()
      const seen = { leased: new Set<string>(), passes: 0 }
      const inbox: typeof storage.inbox = {
        ...storage.inbox,
        async lease(request) {
          const batch = await storage.inbox.lease(request)
          if (request.except !== undefined) seen.passes += 1
          for (const { message } of batch.envelopes)
            seen.leased.add(`${message.contractName} ${String(message.contractVersion)}`)
          return batch
        },
      }
      const bus = scope.use(
        createBus({
          storage: { ...storage, inbox },
          handlers,
          logger: silentLogger,
          worker: { pollMs: 50, concurrency: 1 },
        }),
      )
      await bus.start()
      return { bus, seen }
    }
    const endless = defineHandler({ contract: charge, handle: () => postpone({ afterMs: 100 }) })
    const old = await Promise.all([1, 2, 3, 4].map(() => start([endless])))
    for (let n = 0; n < 12; n++) await old[0]?.bus.send(charge, n)
    const awaitPasses = async (): Promise<void> => {
      for (const { seen } of old) seen.passes = 0
      await eventually(
        () => {
          expect(old.filter(({ seen }) => seen.passes === 0)).toEqual([])
        },
        { expectation: 'each old instance to look for unhandled messages' },
      )
    }

    // The new instance is stuck at first, so that its messages wait in the store.
    const stuck = Promise.withResolvers<undefined>()
    const handled = new Set<number>()
    const handle = (n: number) => stuck.promise.then(() => void handled.add(n))
    const { bus } = await start([refund, chargeV2].map((contract) => defineHandler({ contract, handle })))
    // A lease that was prepared before the registration cannot know of it.
    await awaitPasses()
    for (let n = 0; n < 30; n++)
      await bus.send(n % 2 === 0 ? refund : chargeV2, n, n % 3 === 0 ? { orderingKey: 'order-7' } : {})
    await awaitPasses()
    stuck.resolve(undefined)
    await eventually(
      () => {
        expect(handled.size).toBe(30)
      },
      { expectation: 'the new instance to handle its messages' },
    )
    expect(new Set(old.flatMap(({ seen }) => [...seen.leased]))).toEqual(new Set(['charge 1']))
  },
)
