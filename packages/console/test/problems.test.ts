import { expect, it } from '@jest/globals'
import { memoryStorage } from '@litebus/storage-memory'
import { openConsole, operator } from './arrange.ts'

it('shows a banner to those who may view the service, until its problem is acknowledged', async () => {
  const storage = memoryStorage()
  const finding = {
    check: 'queues',
    severity: 'warning',
    problem: 'A queue was lost.',
    remedy: 'Replay.',
    alarm: { name: 'q' },
  } as const
  await storage.instances.announce(
    { id: crypto.randomUUID(), sources: [], handles: [], sends: [], findings: [finding] },
    600_000,
  )
  let access = operator
  const { text, post, action } = openConsole({
    service: 'orders',
    otherServices: { billing: { storage } },
    authorize: () => access,
  })
  const shown = () =>
    Promise.all(
      ['?service=billing', '?page=services'].map(async (url) =>
        (await text(url)).includes('1 problem A queue was lost.'),
      ),
    )
  expect(await shown()).toEqual([true, true])
  access = { ...operator, permissionsByService: { billing: [] } }
  expect(await shown()).toEqual([false, false])
  access = operator
  await post(await action('?page=acknowledge&name=q&service=billing'), { reason: 'replayed' })
  expect(await shown()).toEqual([false, false])
})
