import { expect, it } from '@jest/globals'
import { defineContract, reject } from '@litebus/core'
import {
  child,
  hour,
  open,
  succeeded,
  workflow,
} from '../../../../integration-tests/support/storages/workflow-service.ts'
import { storageKind } from '../../../../integration-tests/support/storages/tested-storages.ts'
import { openConsole, operator, urlIn } from '../arrange.ts'

it('leads from a final failure to its rerun, which needs its permission and happens once', async () => {
  const calls = { ship: 0, tidy: 0 }
  await using service = await open(
    storageKind,
    workflow(({ step }) =>
      step('ship', () => calls.ship++ || reject({ code: 'DOWN' })).finally(() =>
        step('tidy', () => ++calls.tidy),
      ),
    ),
  )
  const { storage } = service.bus
  const job = await service.start()
  const { html, action, post } = openConsole({ storage })
  const page = `?page=message&axis=inbox&id=${job.id}`
  expect(await html(page)).not.toContain('page=redrive')
  const choice = await html(urlIn(await html(page), /href="([^"]*)"[^>]*>Rerun from a step/u))
  expect(choice).toContain('A provider is down')
  expect(choice).not.toContain('method="post"')
  const plan = urlIn(choice, /href="([^"]*from-step=ship[^"]*)"/u)
  const target = await action(urlIn(await html(plan), /href="([^"]*)"[^>]*>Keep</u))
  for (const lack of [{ mayRerun: false }, { permissions: ['view', 'payloads'] as const }]) {
    const other = openConsole({ storage, authorize: () => ({ ...operator, ...lack }) })
    expect(await other.html(page)).not.toContain('page=rerun')
    expect([(await other.get(plan)).status, (await other.post(target, { reason: 'x' })).status]).toEqual([
      403, 403,
    ])
  }
  for (const status of [303, 303]) expect((await post(target, { reason: 'fixed' })).status).toBe(status)
  await service.bus.runUntilIdle()
  expect([await job.status(), calls]).toEqual([succeeded(1), { ship: 2, tidy: 1 }])
})

it.each([
  [[], 'objection', 'To wait for the signal again'],
  [['pay', 'mail'], undefined, /repeats the steps.*pay.*mail/u],
])('offers both repairs after a timeout and the steps %j', async (names, rerunFrom, advice) => {
  const objection = defineContract<null>({ name: 'objection', version: 1 })
  await using service = await open(
    storageKind,
    workflow(async ({ step, receive }) => {
      await step('prepare', () => 1)
      await receive('objection', objection, { timeoutMs: hour })
      for (const name of names) await step(name, () => 1)
      return reject({ code: 'BUG' })
    }),
  )
  const { id } = await service.start()
  await service.bus.advance(2 * hour)
  const page = await openConsole({ storage: service.bus.storage }).html(`?page=message&axis=inbox&id=${id}`)
  for (const expected of ['Redrive…', 'Rerun from a step…', advice]) expect(page).toMatch(expected)
  const details = await service.operations.message('inbox', id)
  expect([details?.timedOutWait, details?.rerunFrom]).toEqual(['objection', rerunFrom])
  expect(details?.reason?.text).not.toContain('prepare')
})

it('redrives a compensated child only after that choice', async () => {
  await using service = await open(
    storageKind,
    workflow(({ run, step }) => run('ship', child, -1).catch(() => step('refund', () => 1))),
  )
  await service.start()
  const { html, action, post, shows } = openConsole({ storage: service.bus.storage })
  const plan = await html('?page=redrive')
  expect(plan).toMatch(/1 left out.*refund/su)
  const response = await post(await action(urlIn(plan, /href="([^"]*)"[^>]*>Redrive alone/u)), {
    reason: 'wanted',
    count: '1',
  })
  const progress = String(response.headers.get('location'))
  await shows(progress, 'Redriven 1')
  service.fails.clear()
  await service.bus.runUntilIdle()
  await shows(progress, '1 of 1 message succeeded')
})

it('says to repeat a rerun that has missed a workflow', async () => {
  await using service = await open(
    storageKind,
    workflow(({ step, sleep }) => step('charge', () => 1).then(() => sleep('packing', hour))),
  )
  const [stays, leaves] = [await service.start(), await service.start(2)]
  const { html, action, post } = openConsole({ storage: service.bus.storage })
  const target = await action(`?page=rerun&id=${stays.id}&id=${leaves.id}&from-step=charge&send=`)
  await service.bus.storage.inbox.purge({ ids: [leaves.id], states: ['awaiting'] })
  const response = await post(target, { reason: 'repair', count: '2' })
  expect(await html(String(response.headers.get('location')))).toMatch(
    /Incomplete: .*no longer matched: 1\..*Repeat/u,
  )
})
