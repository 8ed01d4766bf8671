import { expect, it } from '@jest/globals'
import { defineWorkflow } from '@litebus/bus'
import { createTestBus } from '@litebus/bus/testing'
import { defineContract, defineHandler, defineJob, reject, retry, silentLogger } from '@litebus/core'
import { storageKind, testStorage } from '../../../../integration-tests/support/storages/tested-storages.ts'
import { openConsole, urlIn } from '../arrange.ts'

const job = defineJob<number, unknown>({ name: 'import', version: 1 })
const approved = defineContract({ name: 'approved', version: 1 })
const workflow = defineWorkflow({
  contract: job,
  onCancel: 'stop',
  async handle(pages, { step, receive }) {
    for (let page = 0; page < pages; page++)
      await step(`page ${String(page)}`, () =>
        page === pages / 2 ? reject({ code: 'BAD', reason: 'secret row' }) : 'secret',
      ).catch(() => undefined)
    return receive('approval', approved, { timeoutMs: 3_600_000 })
  },
})

async function start(pages: number) {
  const bus = await createTestBus({
    ...(await testStorage(storageKind)).forTestBus(),
    handlers: [workflow],
    logger: silentLogger,
  })
  const { id } = await bus.send(job, pages)
  await bus.runUntilIdle()
  return { ...bus, id, url: `?page=message&axis=inbox&id=${id}` }
}

it('shows the failed step amid many, and the others on request', async () => {
  await using bus = await start(100)
  const { text } = openConsole({ storage: bus.storage })
  expect(await text(bus.url)).toMatch(/page 3 .*Show 46 more steps page 50 .*secret row.* approval/u)
  expect(await text(`${bus.url}&all-steps`)).toContain('page 30 ')
})

it('shows a viewer neither values nor error texts', async () => {
  await using bus = await start(2)
  const { html } = openConsole({
    storage: bus.storage,
    authorize: () => ({ actor: 'viewer', permissions: ['view'] }),
  })
  expect(await html(bus.url)).not.toMatch(/secret|page=(?:signal|step-value)/u)
  expect(
    await openConsole({ storage: bus.storage }).text(`?page=step-value&id=${bus.id}&step=page+0`),
  ).toContain('secret')
})

it('begins the page of a workflow with its name and state, and has each value beside its step', async () => {
  await using bus = await start(1)
  const page = await openConsole({ storage: bus.storage }).text(bus.url)
  expect(page).toMatch(/on-call import Waiting .* page 0 .*secret.* approval/u)
  expect(page).not.toMatch(/\dT\d\d:/u)
})

it('counts workflows by contract, step and state, and each count leads to its list', async () => {
  const refund = defineWorkflow({
    contract: defineJob<number>({ name: 'refund', version: 1 }),
    handle: (_, { step }) => step('approval', () => reject({ code: 'NO' })),
  })
  const plain = defineHandler({ contract: approved, handle: () => reject({ code: 'NO' }) })
  await using bus = await createTestBus({
    ...(await testStorage(storageKind)).forTestBus(),
    handlers: [workflow, refund, plain],
    logger: silentLogger,
  })
  for (const contract of [job, job, refund.contract]) await bus.send(contract, 0)
  await bus.send(approved, 0)
  await bus.runUntilIdle()
  const { html, text } = openConsole({ storage: bus.storage })
  expect(await text('?page=workflows')).toMatch(
    /import 2 at a step.*approval 2 refund 1 at a step.*approval 1 /u,
  )
  const page = await html('?page=workflows')
  expect(page).not.toContain('contract=approved')
  const list = await text(urlIn(page, /href="([^"]*state=parked[^"]*)"/u))
  expect(list).toMatch(/refund +\w{8} Dead letter approval.* 1 row,/u)
})

it('offers a waiting workflow its signal instead of a run, and sends it once', async () => {
  await using bus = await start(1)
  const { html, text, action, post } = openConsole({ storage: bus.storage })
  for (const url of [bus.url, '?page=messages&step=approval&by=step'])
    expect(await html(url)).not.toContain('runNow')
  const target = await action(urlIn(await html(bus.url), /href="([^"]*)"[^>]*>Send approved/u))
  for (const [body, status] of [
    ['{', 400],
    ['7', 303],
    ['8', 409],
  ] as const)
    expect((await post(target, { body, version: '1', reason: 'by phone' })).status).toBe(status)
  await bus.runUntilIdle()
  expect(await bus.jobOf(job, bus.id).status()).toMatchObject({ result: { payload: 7 } })
  expect(await text(bus.url)).toContain('Signal by on-call')
})

it('fills in the version of a signal only if it has that contract', async () => {
  await using bus = await start(1)
  const fieldWith = async (contracts: (typeof approved)[]) => {
    const { html } = openConsole({ storage: bus.storage, contracts })
    const form = await html(urlIn(await html(bus.url), /href="([^"]*)"[^>]*>Send approved/u))
    return /<input name="version"[^>]*>/u.exec(form)?.[0]
  }
  expect(await fieldWith([approved])).toContain('value="1"')
  expect(await fieldWith([])).not.toContain('value=')
})

it('signals the workflows of a list once, and a dead letter only after that choice', async () => {
  let isDown = true
  const gated = defineWorkflow({
    contract: job,
    async handle(number, { step, receive }) {
      await step('check', () => (isDown && number === 0 ? reject({ code: 'DOWN' }) : 1))
      return receive('approval', approved, { timeoutMs: 3_600_000 })
    },
  })
  await using bus = await createTestBus({
    ...(await testStorage(storageKind)).forTestBus(),
    handlers: [gated],
    logger: silentLogger,
  })
  const dead = await bus.deliver(job, 0)
  const waiting = [await bus.send(job, 1, { tenantId: 'a' }), await bus.send(job, 2, { tenantId: 'a' })]
  const other = await bus.send(job, 3, { tenantId: 'b' })
  await bus.runUntilIdle()
  const { html, text, action, post, shows } = openConsole({ storage: bus.storage })
  const plan = urlIn(
    await html('?page=workflows&contract=import&tenant=a'),
    /href="([^"]*)"[^>]*>Signal all/u,
  )
  expect(await text(plan)).toMatch(/2 signals would be sent(?!.*syntax was checked)/u)
  const [target, form] = [await action(plan), { body: '7', version: '1', reason: 'lost' }]
  for (const [count, status] of [
    ['3', 400],
    ['2', 303],
    ['2', 303],
  ] as const)
    expect((await post(target, { ...form, count })).status).toBe(status)

  const ofDead = `?page=signals&id=${dead.id}&signal=approved`
  expect(await text(ofDead)).toMatch(/0 signals.*1 left out.*choose “Keep it for a redrive”/u)
  await post(await action(urlIn(await html(ofDead), /href="([^"]*)"[^>]*>Keep it/u)), form)
  isDown = false
  const { headers } = await post(await action('?page=redrive'), { reason: 'fixed', count: '1' })
  await shows(String(headers.get('location')), 'Redriven 1')
  await bus.runUntilIdle()
  for (const { id } of [dead, ...waiting])
    expect(await bus.jobOf(job, id).status()).toMatchObject({ result: { payload: 7 } })
  expect((await bus.storage.inbox.get(other.id))?.state).toBe('awaiting')
})

it('shows the backoff of a step as retrying, ends it, and widens a rerun only to workflows like its own', async () => {
  let isDown = true
  const charging = defineWorkflow({
    contract: job,
    onCancel: 'stop',
    async handle(number, { step, sleep }) {
      await step('reserve', () => 1)
      await step('charge', () => {
        if (number === 0) return reject({ code: 'DECLINED' })
        return isDown && number === 1 ? retry({ code: 'DOWN', afterMs: 3_600_000 }) : 1
      })
      await sleep('rest', 3_600_000)
    },
  })
  await using bus = await createTestBus({
    ...(await testStorage(storageKind)).forTestBus(),
    handlers: [charging],
    logger: silentLogger,
  })
  const { id } = await bus.deliver(job, 0)
  for (const number of [0, 1, 2]) await bus.send(job, number)
  await bus.runUntilIdle()
  const { html, text, action, post } = openConsole({ storage: bus.storage })
  const widened = urlIn(
    await html(`?page=rerun&id=${id}&from-step=reserve`),
    /href="([^"]*)"[^>]*>Plan this for all/u,
  )
  const choice = urlIn(
    await html('?page=messages&contract=import&state=parked'),
    /href="([^"]*)"[^>]*>Rerun all from/u,
  )
  const ofList = urlIn(await html(choice), /href="([^"]*from-step=reserve[^"]*)"/u)
  for (const plan of [widened, ofList])
    expect(await text(plan)).toMatch(/2 workflows would be rerun from that step(?!.*--)/u)
  expect(await text('?page=cancel&contract=import')).toMatch(/Finished steps.*reserve&quot; \(2\)/u)

  const list = urlIn(await html('?page=workflows'), /href="([^"]*activity=retry[^"]*)"/u)
  expect(await text(list)).toMatch(/Retrying charge [0-9a-f-]{36} DOWN .* 1 row,/u)
  isDown = false
  await post(await action(urlIn(await html(list), /href="([^"]*)"[^>]*>Run all now/u)), {
    reason: 'it is back',
  })
  await bus.runUntilIdle()
  expect(await text('?page=workflows')).toMatch(/ rest 2 /u)
})

it('cancels a workflow with its cleanup, and then without', async () => {
  const rental = defineWorkflow({
    contract: job,
    onCancel: 'throw',
    handle: (_, { sleep }) =>
      sleep('rent', 3_600_000).finally(() => sleep('return', 3_600_000, { mustFinish: true })),
  })
  await using bus = await createTestBus({
    ...(await testStorage(storageKind)).forTestBus(),
    handlers: [rental],
    logger: silentLogger,
  })
  const { id } = await bus.deliver(job, 1)
  const { html, text, action, post } = openConsole({ storage: bus.storage })
  const preview = `?page=cancel&axis=inbox&id=${id}`
  const done = await post(await action(preview), { reason: 'by phone' })
  await bus.runUntilIdle()
  expect(await text(done.headers.get('location') ?? '')).toMatch(
    /now clean up: 1.*cancelled, and cleaning up/u,
  )
  const without = urlIn(await html(preview), /href="([^"]*)"[^>]*>Cancel without cleanup/u)
  await post(await action(without), { reason: 'it hangs' })
  expect((await bus.storage.inbox.get(id))?.state).toBe('parked')
})

it('labels a cancelled job, selects it by its outcome, and finds it by its idempotency key', async () => {
  await using bus = await start(1)
  const { id } = await bus.send(job, 1, { idempotency: { key: 'import:7' } })
  await bus.runUntilIdle()
  await bus.jobOf(job, id).cancel()
  const { text, get } = openConsole({ storage: bus.storage })
  for (const query of ['messages&outcome=cancelled', 'messages&state=succeeded', 'search&q=import:7'])
    expect(await text(`?page=${query}`)).toMatch(new RegExp(`${id.slice(-8)} Cancelled .*import:7`, 'u'))
  expect(await text('?page=messages&outcome=succeeded')).toContain('No message matches')
  expect((await get('?page=messages&outcome=constructor')).status).toBe(400)
  expect((await get('?page=messages&find=import:7')).headers.get('location')).toContain(
    'idempotency-key=import%3A7',
  )
  expect(await text(bus.url)).toMatch(/page 0 .*stepId +[0-9a-f-]{36}/u)
})
