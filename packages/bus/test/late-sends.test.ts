import { expect, it } from '@jest/globals'
import { defineContract, defineHandler, silentLogger } from '@litebus/core'
import { memoryStorage } from '@litebus/storage-memory'
import { createBus } from '../src/index.ts'

const note = defineContract<string>({ name: 'note', version: 1 })

it.each([
  ['commit', 'sent', 1],
  ['rollback', 'TransactionEndedError', 0],
])('lets a send that middleware delays beyond the %s follow that outcome', async (end, answer, awaiting) => {
  const ended = Promise.withResolvers<undefined>()
  await using bus = createBus({
    storage: memoryStorage(),
    logger: silentLogger,
    handlers: [defineHandler({ contract: note, handle: () => undefined })],
    sendMiddleware: [(_, next) => ended.promise.then(() => next())],
  })
  let sending: Promise<string> | undefined
  await bus
    .transaction(() => {
      sending = bus.send(note, 'late').then(
        ({ outcome }) => outcome,
        (error: unknown) => (error as Error).name,
      )
      return end === 'commit' ? Promise.resolve() : Promise.reject(new Error('failed'))
    })
    .catch(String)
  ended.resolve(undefined)
  expect(await sending).toBe(answer)
  expect(await bus.storage.inbox.statusCounts()).toMatchObject({ awaiting })
})
