import { describe, expect, it } from '@jest/globals'
import { createTestBus } from '@litebus/bus/testing'
import { defineContract, defineHandler, retry } from '@litebus/core'
import { storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'

const placed = defineContract<string>({ name: 'placed', version: 1 })
const remind = defineContract<string>({ name: 'remind', version: 1 })
const [hour, day] = [3_600_000, 86_400_000]

describe.each(storageKinds)('in %s', (kind) => {
  it.each([
    ['another', 2, []],
    ['the same', 1, ['set meanwhile']],
  ])('a retry that cancels with %s sendKey', async (_, lastPage, expected) => {
    const seen: string[] = []
    const handler = defineHandler({
      contract: placed,
      async handle(_, { cancel, attempt }) {
        await cancel(remind, { key: 'k', sendKey: `page ${String(Math.min(attempt, lastPage))}` })
        return attempt === 1 ? retry({ code: 'AGAIN', afterMs: hour }) : undefined
      },
    })
    const recorder = defineHandler({ contract: remind, handle: (text) => void seen.push(text) })
    await using bus = await createTestBus({
      handlers: [handler, recorder],
      ...(await testStorage(kind)).forTestBus(),
    })
    await bus.deliver(placed, '')
    await bus.schedule(remind, 'set meanwhile', { key: 'k', afterMs: day })
    await bus.advance(2 * day)
    expect(seen).toEqual(expected)
  })
})
