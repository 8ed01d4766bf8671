import { expect, it } from '@jest/globals'
import type { WorkflowContext } from '@litebus/bus'
import { HandlerGroup, LiteBusService, OnMessage, OnWorkflow } from '../src/index.ts'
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

it('applies the rate of a group to the steps of a workflow', async () => {
  const seen: string[] = []
  class Summaries {
    @OnWorkflow(placed)
    async write(_: Order, { step }: WorkflowContext) {
      for (const name of ['a', 'b']) await step(name, () => seen.push(name), { limitsOf: 'ai' })
    }
  }
  const groups = { ai: { rateLimit: { max: 1, perMs: 60_000 }, stepsOnly: true } }
  await using app = await startWithTestBus({ providers: [Summaries] }, { groups })
  await app.bus.deliver(placed, { id: '1' })
  expect(seen).toEqual(['a'])
  await app.bus.advance(61_000)
  expect(seen).toEqual(['a', 'b'])
})
