import type { BusOptions } from '@litebus/bus'
import { createTestBus } from '@litebus/bus/testing'
import { silentLogger } from '@litebus/core'
import { createOperations, type RerunRequest } from '@litebus/operations'
import { testStorage } from '../storages/tested-storages.ts'
import { by } from './in-memory.ts'
import { rerunsOf } from './one-action.ts'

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
  const reruns = rerunsOf(options)
  return {
    ...bus,
    options,
    reruns,
    operations: createOperations(options),
    /** A test bus is not listed. This lists an instance with its handlers. */
    async announce() {
      const handles = given.handlers?.map(({ contract }) => contract.name) ?? []
      const instance = {
        id: crypto.randomUUID(),
        groups: ['default'],
        leases: handles.map((name) => ({ name, group: 'default' })),
        sources: [],
        handles,
        sends: [],
      }
      await bus.storage.instances.announce(instance, 3_600_000)
    },
    async rerun(request: RerunRequest) {
      await reruns.act(request, by)
      await bus.runUntilIdle()
    },
  }
}
