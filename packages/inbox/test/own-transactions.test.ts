import { expect, it } from '@jest/globals'
import { defineContract, defineHandler, silentLogger } from '@litebus/core'
import { memoryStorage } from '@litebus/storage-memory'
import { createInbox, createInboxProcessor } from '../src/index.ts'

const contract = defineContract<{ readonly id: string }>({ name: 'order-placed', version: 1 })

it('retries a message whose completion failed, even if the handler ignored the error', async () => {
  const storage = memoryStorage()
  const { id } = await createInbox({ store: storage.inbox, contracts: [contract] }).accept(contract, {
    id: '7',
  })
  const lost = new Error('the connection was lost')
  const store = { ...storage.inbox, completeIn: () => Promise.reject(lost) }
  const handler = defineHandler({
    contract,
    async handle(_, { completeIn }) {
      await completeIn(undefined).catch(() => undefined)
    },
  })
  const heard: unknown[] = []
  const errors: string[] = []
  const worker = createInboxProcessor({
    store,
    handlers: [handler],
    logger: { ...silentLogger, error: (line) => errors.push(line) },
    onError: (error) => heard.push(error),
  })
  expect(await worker.processPending()).toMatchObject({ succeeded: 0, failed: 1 })
  await worker.stop()
  expect(await storage.inbox.get(id)).toMatchObject({ state: 'retryScheduled' })
  expect(heard).toEqual([lost])
  expect(errors).toEqual([expect.stringContaining('await completeIn')])
})

it('completes a message only if the transaction of the handler commits', async () => {
  const storage = memoryStorage()
  const inbox = createInbox({ store: storage.inbox, contracts: [contract] })
  const [kept, undone] = [
    await inbox.accept(contract, { id: 'a' }),
    await inbox.accept(contract, { id: 'b' }),
  ]
  const handler = defineHandler({
    contract,
    handle: ({ id }, { completeIn }) =>
      storage.transaction(async (transaction) => {
        await completeIn(transaction)
        if (id === 'b') throw new Error('undone')
      }),
  })
  const worker = createInboxProcessor({ store: storage.inbox, handlers: [handler], logger: silentLogger })
  await worker.processPending()
  await worker.stop()
  expect(await storage.inbox.get(kept.id)).toMatchObject({ state: 'succeeded' })
  expect(await storage.inbox.get(undone.id)).toMatchObject({ state: 'retryScheduled' })
})
