import { describe, expect, it } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineBatchHandler, defineContract, silentLogger } from '@litebus/core'
import { eventually } from '../../../support/services/index.ts'
import { storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'

const viewed = defineContract<number>({ name: 'viewed', version: 1 })
const count = 12

describe.each(storageKinds)('in %s', (kind) => {
  it.each([
    ['one crash', ['lost'], [count]],
    ['two crashes', ['lost', 'lost'], Array.from({ length: count }, () => 1)],
    ['a failure and a crash', ['failed', 'lost'], Array.from({ length: count }, () => 1)],
  ])('the sizes of the batches after %s', async (_, history, expected) => {
    await using scope = new AsyncDisposableStack()
    const storage = scope.use(await testStorage(kind)).open()
    const sizes: number[] = []
    const handlers = [
      defineBatchHandler({ contract: viewed, handle: (items) => void sizes.push(items.length) }),
    ]
    const bus = scope.use(createBus({ storage, handlers, logger: silentLogger }))
    await bus.prepare()
    await bus.sendBatch(
      viewed,
      Array.from({ length: count }, (_entry, message) => ({ message })),
    )
    const { inbox } = bus.storage
    const request = { owner: 'crashing', limit: count, leaseMs: 60_000, maxAttempts: 10 }
    for (const end of history) {
      const { envelopes } = await eventually(
        async () => {
          const batch = await inbox.lease(request)
          expect(batch.envelopes).toHaveLength(count)
          return batch
        },
        { expectation: 'the messages to be due' },
      )
      const leases = envelopes.map(({ lease }) => lease)
      const failure = { category: 'UNKNOWN', code: 'BUSY' } as const
      if (end === 'lost') await inbox.renew(leases, 1)
      else await inbox.settle(leases.map((lease) => ({ kind: 'retry', lease, ...failure, delayMs: 0 })))
    }
    await bus.start()
    await eventually(
      () => {
        expect(sizes.reduce((sum, size) => sum + size, 0)).toBe(count)
      },
      { expectation: 'all messages to be handled' },
    )
    expect(sizes).toEqual(expected)
  })
})
