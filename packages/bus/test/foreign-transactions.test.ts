import { expect, it } from '@jest/globals'
import { defineContract, defineHandler } from '@litebus/core'
import { createTestBus } from '../src/testing.ts'

const ship = defineContract<string>({ name: 'ship', version: 1 })

it.each([{}, { service: 'shop' }])(
  'a test bus with %j accepts the transaction of an ORM',
  async (options) => {
    const shipped: string[] = []
    await using bus = await createTestBus<unknown>({
      ...options,
      requireTransaction: true,
      handlers: [defineHandler({ contract: ship, handle: (name) => void shipped.push(name) })],
    })
    // That of Knex is a function.
    await bus.send(ship, 'a', { transaction: () => undefined })
    const transaction = {}
    await bus.sendBatch(ship, [{ message: 'b' }], { transaction })
    await bus.send(ship, 'c', { transaction, uniqueKey: 'c' })
    for (const key of ['d', 'e']) await bus.schedule(ship, key, { transaction, key, afterMs: 1000 })
    await bus.cancel(ship, { transaction, key: 'e' })
    await bus.advance(2000)
    expect(shipped.sort()).toEqual(['a', 'b', 'c', 'd'])

    await expect(bus.send(ship, 'f')).rejects.toThrow('transaction')
    const ended = await bus.transaction((own) => Promise.resolve(own))
    await expect(bus.send(ship, 'g', { transaction: ended })).rejects.toThrow('has ended')
  },
)

it('a handler of a test bus completes its message in the transaction of an ORM', async () => {
  const handler = defineHandler({ contract: ship, handle: (_, { completeIn }) => completeIn({}) })
  await using bus = await createTestBus<unknown>({ handlers: [handler] })
  await bus.deliver(ship, 'a')
  expect((await bus.storage.inbox.query({})).records).toMatchObject([{ state: 'succeeded' }])
})
