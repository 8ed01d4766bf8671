import { expect, it } from '@jest/globals'
import { defineHandler } from '@litebus/core'
import { createTestBus } from '../src/testing.ts'
import { contractNamed } from './fixture.ts'

it.each([
  [290_000, [], 1],
  [340_000, [{ code: 'DUPLICATE_IN_FLIGHT' }], 0],
])(
  'a follow-up that another transaction holds for %i ms leaves the dead letters %j',
  async (ms, letters, sent) => {
    const [placed, billed] = [contractNamed('placed'), contractNamed('billed')]
    const options = { idempotency: { key: 'bill' } }
    const handler = defineHandler({
      contract: placed,
      transactional: true,
      maxAttempts: 1,
      async handle(order, context) {
        await context.send(billed, order, options)
      },
    })
    await using bus = await createTestBus({ handlers: [handler], sends: [billed] })
    await bus.send(placed, { n: 1 })
    const orphan = bus.transaction(async () => {
      await bus.send(billed, { n: 1 }, options)
      await bus.advance(ms)
      throw new Error('ended')
    })
    await expect(orphan).rejects.toThrow('ended')
    await bus.advance(30_000)
    expect(await bus.deadLetters()).toMatchObject(letters)
    expect(await bus.sent(billed)).toHaveLength(sent)
  },
)
