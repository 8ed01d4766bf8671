import { describe, expect, it } from '@jest/globals'
import { uuidV7 } from '@litebus/core/internal'
import { memoryStorage } from '../src/index.ts'

const message = () => ({ id: uuidV7(), contractName: 'a', contractVersion: 1, body: Buffer.from('{}') })

describe('a store that has reached its limit of pending rows', () => {
  it('is unavailable until others have ended, and refuses only a batch that never fits', async () => {
    const { outbox } = memoryStorage({ maxPendingRows: 2 })
    await outbox.append([message(), message()])
    await expect(outbox.append([message()])).rejects.toMatchObject({ code: 'STORE_UNAVAILABLE' })
    await expect(outbox.append([message(), message(), message()])).rejects.toMatchObject({
      code: 'INBOX_STORAGE_REFUSED',
    })
    const { envelopes } = await outbox.lease({ owner: 'w', limit: 1, leaseMs: 60_000, maxAttempts: 3 })
    await outbox.settle(envelopes.map(({ lease }) => ({ kind: 'succeeded', lease })))
    expect(await outbox.append([message()])).toMatchObject([{ status: 'inserted' }])
  })
})
