import { setTimeout as sleep } from 'node:timers/promises'
import { expect, it } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineContract, defineHandler, retry, silentLogger } from '@litebus/core'
import { createOperations } from '@litebus/operations'
import { until } from '../../../support/services/eventually.ts'
import { storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'

const task = defineContract<number>({ name: 'task', version: 1 })
const workMs = 60

it.each(storageKinds)('in %s, each kind of handler records wait, run time and attempts', async (kind) => {
  await using data = await testStorage(kind)
  const handle = async (_: number, { attempt }: { attempt: number }) =>
    attempt === 1 ? retry({ code: 'AGAIN', afterMs: 0 }) : sleep(workMs + 5, undefined)
  await using bus = createBus({
    storage: data.open(),
    logger: silentLogger,
    handlers: [
      defineHandler({ contract: task, group: 'plain', handle }),
      defineHandler({ contract: task, group: 'transactional', transactional: true, handle }),
      defineHandler({
        contract: task,
        group: 'completing',
        handle: async (one, context): Promise<ReturnType<typeof retry> | undefined> =>
          (await handle(one, context)) ?? bus.transaction(context.completeIn).then(() => undefined),
      }),
    ],
  })
  const operations = createOperations({ storage: bus.storage })
  const succeeded = async () => (await operations.messages({ state: 'succeeded' })).items
  await bus.start()
  await bus.sendBatch(task, [{ message: 1 }, { message: 2 }])
  await until(async () => (await succeeded()).length === 6)
  const details = await Promise.all(
    (await succeeded()).map(({ message }) => operations.message('inbox', message.id)),
  )
  const timings = [...details, ...(await operations.groups()).filter(({ timing }) => timing)].map(
    (one) => one?.timing,
  )
  // A lower bound holds on any machine.
  expect(timings.map((one) => one && [one.attempts, one.runMs >= workMs, one.waitMs >= 0])).toEqual(
    Array(9).fill([2, true, true]),
  )
})
