import { expect, it } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineHandler, silentLogger as logger } from '@litebus/core'
import type { Lease } from '@litebus/core/adapter'
import { createInboxProcessor } from '@litebus/inbox'
import { hour, parent, succeeded, workflow } from '../../../support/storages/workflow-service.ts'
import { testStorage } from '../../../support/storages/tested-storages.ts'

it('only a current bus leases a job that needs its lifetime, even if the other packages are current', async () => {
  await using data = await testStorage('PostgreSQL')
  const storage = data.open()
  const { inbox } = storage
  const handlers = [workflow(() => Promise.resolve('current'), { onCancel: 'throw' })]
  await using bus = createBus({ storage, handlers, logger })
  await bus.prepare()
  const [ids, leases] = [[] as string[], [] as Lease[]]
  for (const terms of [{}, { onCancel: 'throw' }] as const) {
    ids.push((await bus.send(parent, 1)).id)
    const { envelopes } = await inbox.lease({ owner: 'w', limit: 1, leaseMs: hour, maxAttempts: 3 })
    for (const { lease } of envelopes) {
      await inbox.steps?.workflows?.lifetime?.open(lease, { terms })
      leases.push(lease)
    }
  }
  await inbox.release(leases)

  // This is what the bus of release 1.2 makes of the current inbox and storage.
  const handled: string[] = []
  const handle = (_: number, { messageId }: { readonly messageId: string }) => void handled.push(messageId)
  await using earlier = createInboxProcessor({
    ...{ store: inbox, logger },
    handlers: [defineHandler({ contract: parent, acceptsSteps: true, handle })],
  })
  await earlier.processPending()
  expect(handled).toEqual([ids[0]])

  await bus.start()
  expect(await bus.jobOf(parent, String(ids[1])).wait({ timeoutMs: 20_000 })).toEqual(succeeded('current'))
})
