/* A module for `litebus check-workflows`. Node runs it without a build, so it applies its decorator by a call. */
import { defineWorkflow, type WorkflowContext } from '@litebus/bus'
import { createTestBus } from '@litebus/bus/testing'
import { defineContract } from '@litebus/core'
import { memoryStorage } from '@litebus/storage-memory'
import { NestFactory } from '@nestjs/core'
import { LiteBusModule, MessageBusService, OnWorkflow } from '../src/index.ts'

const placed = defineContract<string>({ name: 'placed', version: 1 })
const storage = memoryStorage()
const deployed = await createTestBus({
  storage,
  handlers: [defineWorkflow({ contract: placed, handle: (_, { sleep }) => sleep('packing', 3_600_000) })],
})
await deployed.deliver(placed, 'waiting')
await deployed.send(placed, 'due')

class Checkout {
  #wait = 'a name from before onModuleInit'

  onModuleInit(): void {
    this.#wait = 'packing'
  }

  async run(order: string, { sleep }: WorkflowContext): Promise<void> {
    if (order === 'due') process.exit(9)
    await sleep(this.#wait, 3_600_000)
  }
}
OnWorkflow(placed)(
  Checkout.prototype,
  'run',
  Object.getOwnPropertyDescriptor(Checkout.prototype, 'run') ?? {},
)

const root = {
  module: class App {
    readonly name = 'app'
  },
  imports: [LiteBusModule.forRoot({ storage })],
  providers: [Checkout],
}
export const bus = NestFactory.createApplicationContext(root).then((app) => app.get(MessageBusService))
