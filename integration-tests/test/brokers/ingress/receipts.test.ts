import { expect, it } from '@jest/globals'
import { defineHandler } from '@litebus/core'
import { createInbox, createInboxProcessor } from '@litebus/inbox'
import { createOutbox, createOutboxProcessor } from '@litebus/outbox'
import { eventually } from '../../../support/services/index.ts'
import { describeTransports } from '../../../support/transports/describe-transports.ts'
import { orderPlaced } from '../../../support/transports/message-path.ts'

await describeTransports('a receipt', ({ withPath }) => {
  it('of the inbox says that the message is stored, while its handler is still at work and will fail', () =>
    withPath(async (path) => {
      const { inbox: store } = path.storage
      const { promise: told, resolve: tell } = Promise.withResolvers<undefined>()
      let begun = 0
      const handle = async (): Promise<undefined> => {
        begun += 1
        await told
        throw new Error('after the receipt')
      }
      const handlers = [defineHandler({ contract: orderPlaced, handle })]
      const worker = createInboxProcessor({ store, handlers, pollMs: 20, maxAttempts: 1 })
      path.scope.defer(async () => {
        tell(undefined)
        await worker.stop()
      })
      worker.start()
      const inbox = createInbox({ store, contracts: [orderPlaced] })
      const { id, outcome } = await inbox.accept(orderPlaced, { id: 'a' })
      expect([outcome, (await path.inboxRows()).map(({ message }) => message.id)]).toEqual(['accepted', [id]])
      await eventually(
        () => {
          expect(begun).toBe(1)
        },
        { expectation: 'the handler to begin' },
      )
      tell(undefined)
      await eventually(
        async () => {
          expect(await store.statusCounts()).toMatchObject({ parked: 1 })
        },
        { expectation: 'the message to fail' },
      )
    }))

  it('of the outbox says that the message is stored, while nothing can be published', () =>
    withPath(async (path) => {
      const { outbox: store } = path.storage
      const transport = path.scope.use(path.fixture.connect())
      await transport.close()
      const relay = createOutboxProcessor({ store, transport, pollMs: 20 })
      path.scope.defer(async () => {
        await relay.stop()
      })
      relay.start()
      const outbox = createOutbox({ store, contracts: [orderPlaced] })
      const { id, outcome } = await outbox.enqueue(orderPlaced, { id: 'a' })
      const { records } = await store.query({ limit: 10 })
      expect([outcome, records.map(({ message }) => message.id)]).toEqual(['enqueued', [id]])
      expect(records.map(({ state }) => state)).not.toContain('succeeded')
    }))
})
