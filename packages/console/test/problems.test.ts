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

it('lists a check that could not run with each line of its remedy, but counts it in no banner', async () => {
  const storage = memoryStorage()
  const finding = {
    check: 'permissions',
    severity: 'warning',
    problem: 'Not checked.',
    remedy: 'Run:\nGRANT;',
    isUnchecked: true,
  } as const
  const { text } = openConsole({
    storage: {
      ...storage,
      operations: { ...storage.operations, diagnose: () => Promise.resolve([finding]) },
    },
  })
  expect(await text('?page=stalls')).toContain('Not checked. Run: GRANT;')
  expect(await text('')).not.toMatch(/1 problem|Not checked/u)
})
