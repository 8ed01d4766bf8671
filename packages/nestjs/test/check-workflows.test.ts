import { expect, it, jest } from '@jest/globals'
import { checkWorkflows, type WorkflowContext } from '@litebus/bus'
import { Inject } from '@nestjs/common'
import { MessageBusService, OnWorkflow } from '../src/index.ts'
import { getTestBus } from '../src/testing.ts'
import { builderOf, invoiced, placed, startWithTestBus, type Order } from './fixture.ts'
import { application, TransactionHost } from './host-application.ts'

function releaseOf(charge: string) {
  class Checkout {
    @Inject(MessageBusService) readonly bus!: MessageBusService

    @OnWorkflow(placed)
    async run(order: Order, { step, sleep }: WorkflowContext): Promise<void> {
      if (charge !== 'charge') await this.bus.send(invoiced, order)
      await step(charge, () => undefined)
      await sleep('packing', 3_600_000)
    }
  }
  return { providers: [Checkout] }
}

it('checks the decorated workflows of an application that is not initialized, and stores none of their sends', async () => {
  await using deployed = await startWithTestBus(releaseOf('charge'))
  await deployed.bus.deliver(placed, { id: '1' })
  const { storage } = deployed.bus
  const check = async (charge: string) => {
    const app = await builderOf(releaseOf(charge), { storage }).compile()
    return checkWorkflows(app.get(MessageBusService))
  }
  expect(await check('charge')).toMatchObject({ hasPassed: true, jobs: 1, unchecked: 0 })
  expect((await check('bill card')).findings).toMatchObject([
    { severity: 'conflict', problem: expect.stringContaining('"bill card"') },
  ])
  expect((await storage.inbox.query({ contracts: ['invoiced'] })).records).toEqual([])
})

it('rolls back a transaction of the host in which a replay sends', async () => {
  const onCommit = jest.fn()
  let isReleased = false
  class Checkout {
    @Inject(MessageBusService) readonly bus!: MessageBusService
    @Inject(TransactionHost) readonly host!: InstanceType<typeof TransactionHost>

    @OnWorkflow(placed)
    async run(order: Order, { sleep }: WorkflowContext): Promise<void> {
      if (isReleased) await this.host.withTransaction(() => this.bus.send(invoiced, order)).then(onCommit)
      await sleep('packing', 3_600_000)
    }
  }
  await using app = await application([Checkout]).start()
  await getTestBus(app).deliver(placed, { id: '1' })
  isReleased = true
  expect(await checkWorkflows(app.get(MessageBusService))).toMatchObject({ jobs: 1 })
  expect(onCommit).not.toHaveBeenCalled()
})
