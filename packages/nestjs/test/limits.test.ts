import { expect, it } from '@jest/globals'
import { HandlerGroup, LiteBusService, OnMessage } from '../src/index.ts'
import { placed, startWithTestBus, type Order } from './fixture.ts'

it('applies priorities, and the tenant limits of a handler group', async () => {
  const seen: string[] = []
  @HandlerGroup('billing', { tenantLimits: { rateLimit: { max: 1, perMs: 3_600_000 } } })
  class Billing {
    @OnMessage(placed)
    issue({ id }: Order) {
      seen.push(id)
    }
  }
  await using app = await startWithTestBus({ providers: [Billing] })
  for (const priority of ['low', 'high'] as const)
    await app.get(LiteBusService).send(placed, { id: priority }, { tenantId: 'a', priority })
  await app.bus.runUntilIdle()
  expect(seen).toEqual(['high'])
})
