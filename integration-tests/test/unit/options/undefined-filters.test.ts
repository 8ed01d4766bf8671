import { describe, expect, it } from '@jest/globals'
import { defineContract, defineHandler, silentLogger, type Logger } from '@litebus/core'
import { uuidV7 } from '@litebus/core/internal'
import { createInboxProcessor } from '@litebus/inbox'
import { createOutboxProcessor } from '@litebus/outbox'
import { createProcessor } from '@litebus/processing'
import { memoryStorage } from '@litebus/storage-memory'

const unset: object = { tenants: undefined, contracts: undefined }
const dispatcher = { dispatch: () => ({ kind: 'succeeded' }) as const }
const handlers = [
  defineHandler({ contract: defineContract({ name: 'a', version: 1 }), handle: () => undefined }),
]

function recording(): { readonly logger: Logger; readonly warnings: unknown[] } {
  const warnings: unknown[] = []
  return { warnings, logger: { ...silentLogger, warn: (_, fields) => warnings.push(fields) } }
}

describe('filters that are undefined', () => {
  it.each(['processor', 'inbox processor', 'outbox processor'])(
    'let the %s take all messages, with one warning',
    async (subject) => {
      const { logger, warnings } = recording()
      const storage = memoryStorage()
      const store = storage[subject === 'inbox processor' ? 'inbox' : 'outbox']
      await store.append([
        { id: uuidV7(), contractName: 'a', contractVersion: 1, tenantId: 't', body: Buffer.from('{}') },
      ])
      const options = { ...unset, store, logger }
      const create = subject === 'processor' ? createProcessor : createOutboxProcessor
      await using processor =
        store.axis === 'inbox'
          ? createInboxProcessor({ ...options, store: storage.inbox, handlers })
          : create({ ...options, dispatcher })
      expect(await processor.processPending()).toMatchObject({ succeeded: 1 })
      expect(warnings).toEqual([{ subject, filters: 'tenants, contracts' }])
    },
  )

  it.each(['query', 'purge', 'requeue'] as const)('are refused by %s of a store', async (method) => {
    const { inbox } = memoryStorage()
    await expect(inbox[method]({ ...unset, states: ['parked'] })).rejects.toThrow(
      'expected a value for tenants, found undefined',
    )
  })
})
