/** A module that uses both entry points of core. Its `handleOne` handles a message and answers `['Pending', '7']`. */
export const program: string = `
import { defineContract, defineHandler } from '@litebus/core'
import { statusOf } from '@litebus/core/internal'
import { createInbox, createInboxProcessor } from '@litebus/inbox'
import { createOutbox } from '@litebus/outbox'
import { memoryStorage } from '@litebus/storage-memory'

export async function handleOne(): Promise<string[]> {
  const contract = defineContract<{ id: string }>({ name: 'order-placed', version: 1 })
  const { inbox: store, outbox } = memoryStorage()
  createOutbox({ store: outbox, contracts: [contract] })
  const seen: string[] = [statusOf('inbox', 'awaiting')]
  const handlers = [defineHandler({ contract, handle: ({ id }) => void seen.push(id) })]
  const worker = createInboxProcessor({ store, handlers })
  await createInbox({ store, contracts: [contract] }).accept(contract, { id: '7' })
  await worker.processPending()
  await worker.stop()
  return seen
}
`
