import type { BusOptions } from '@litebus/bus'
import { createTestBus } from '@litebus/bus/testing'
import { silentLogger } from '@litebus/core'
import { createReruns, createServiceOperations, type RerunRequest } from '@litebus/operations'
import { testStorage } from '../storages/tested-storages.ts'
import { by } from './in-memory.ts'

/** A test bus with the tools of its operator. */
export async function operatedBus(
  kind: Parameters<typeof testStorage>[0],
  given: Partial<BusOptions<unknown>>,
) {
  const bus = await createTestBus({
    ...(await testStorage(kind)).forTestBus(),
    logger: silentLogger,
    ...given,
  })
  const options = {
    storage: bus.storage,
    principal: 'operator',
    credentials: { application: ['app'] },
    logger: silentLogger,
    ...(given.encryption && { encryption: given.encryption }),
  }
  const reruns = createReruns(options)
  return {
    ...bus,
    options,
    reruns,
    operations: createServiceOperations(options),
    async rerun(request: RerunRequest) {
      await reruns.act(request, by)
      await bus.runUntilIdle()
    },
  }
}
