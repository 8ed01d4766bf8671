/* The console in the less usual situations of an operator. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { fileURLToPath } from 'node:url'
import { describe, expect, it } from '@jest/globals'
import { defineWorkflow, scheduleRecurring } from '@litebus/bus'
import { defineContract, defineHandler, defineJob, reject, silentLogger } from '@litebus/core'
import { uuidV7 } from '@litebus/core/internal'
import { createOperations } from '@litebus/operations'
import { memoryStorage } from '@litebus/storage-memory'
import { postgresStorage } from '@litebus/storage-postgres'
import { openConsole, urlIn } from '../../../../packages/console/test/arrange.ts'
import { openBusyWorkflows, task } from '../../../support/operations/busy-workflows.ts'
import { mail, openEveryState, order } from '../../../support/operations/every-state.ts'
import { job, openBilling, openInstallation, writeGrants } from '../../../support/operations/installation.ts'
import { openShop, task as shopTask } from '../../../support/operations/partitioned-shop.ts'
import { encryption } from '../../../support/payloads/keys.ts'
import { eventually } from '../../../support/services/eventually.ts'
import { databaseKind } from '../../../support/storages/tested-storages.ts'

type Pages = ReturnType<typeof openConsole>

const redriveAll = '?page=redrive&axis=inbox&state=parked'

/** Confirms the plan of a page, and returns the URL of its result. */
async function confirm(pages: Pages, plan: string, count = 1): Promise<string> {
  const response = await pages.post(await pages.action(plan), { reason: 'incident', count: String(count) })
  expect([response.status, await response.text()]).toEqual([303, ''])
  return String(response.headers.get('location'))
}

describe(`the console on ${databaseKind}`, () => {
  it('cancels a job that waits for a limit, and shows a postponed step as no failure', async () => {
    await using service = await openBusyWorkflows(databaseKind)
    const { bus, pages, operations, calls } = service
    const pageOf = (id: string): string => `?page=message&axis=inbox&id=${id}`
    const first = await bus.send(task, 'is limited')
    await pages.shows(pageOf(first.id), 'Succeeded')
    const { id } = await bus.send(task, 'is limited')
    await pages.shows(pageOf(id), 'its rateLimit of 1 per 60 s')
    expect(await pages.text('?page=messages&why=limited')).toContain(id.slice(-8))
    await pages.shows(await confirm(pages, `?page=cancel&id=${id}`), 'Done: 1 message cancelled')
    await eventually(
      async () => {
        expect(await pages.text('?page=groups')).not.toContain('step waiting')
      },
      { expectation: 'the effect of the action' },
    )
    expect(calls).toEqual([first.id])

    await bus.send(task, 'holds')
    expect(await pages.shows('?page=messages', 'Step postponed')).not.toContain('Step failed')
    expect(await operations.overview()).not.toHaveProperty('retryingSteps')
    const held = await bus.send(task, 'holds')
    await pages.shows(pageOf(held.id), 'The group mailer is held until')
    const form = urlIn(await pages.html(pageOf(held.id)), /href="([^"]+)"[^>]*>End the hold/u)
    expect(await pages.text(form)).toContain('This ends the hold of the group')
  })

  it('moves and cancels a recurring timer', async () => {
    await using service = await openEveryState(databaseKind)
    const { bus, pages, operations } = service
    await scheduleRecurring(bus, mail, 'succeeds', { key: 'digest', everyMs: 86_400_000, missed: 'once' })
    const plan = '?page=moveTimer&contract=mail&key=digest&to=2090-05-01T09:00'
    expect(await pages.text(plan)).toContain('will be due at 1 May 2090, 09:00:00 UTC')
    await confirm(pages, plan)
    expect((await operations.timers()).items).toMatchObject([
      { dueAt: new Date('2090-05-01T09:00Z'), recurrence: expect.any(String) },
    ])
    await confirm(pages, '?page=cancelTimer&contract=mail&key=digest')
    expect((await operations.timers()).items).toEqual([])
  })

  it('replays to a handler group only the messages of its plan', async () => {
    await using billing = await openBilling(databaseKind)
    const indexed: string[] = []
    const search = defineHandler({
      contract: job,
      name: 'index',
      group: 'search',
      handle: (text) => void indexed.push(text),
    })
    const before = await billing.start()
    await before.send(job, 'old')
    await before.stop()
    const bus = await billing.start({
      handlers: [defineHandler({ contract: job, handle: () => undefined }), search],
    })
    await using pages = openConsole({ storage: billing.storage })
    const target = await pages.action('?page=replay&group=search')
    await bus.send(job, 'new')
    for (let submits = 0; submits < 2; submits += 1)
      expect((await pages.post(target, { reason: 'index', count: '1' })).status).toBe(303)
    expect(await pages.shows('?page=replays', 'Finished 1 0')).not.toMatch(/To the handler.*To the handler/u)
    await eventually(
      () => {
        expect(indexed.toSorted()).toEqual(['new', 'old'])
      },
      { expectation: 'the effect of the action' },
    )
  })

  it('says what it cannot read without the encryption key, and still shows a failed child', async () => {
    await using billing = await openBilling(databaseKind)
    const report = defineJob<string, string>({ name: 'report', version: 1 })
    const workflow = defineWorkflow({
      contract: report,
      async handle(_, { step, run }) {
        await step('log', ({ reportOutput }) => reportOutput('a line'))
        await run('notify', mail, 'fails').catch(() => undefined)
        return 'done'
      },
    })
    const child = defineHandler({ contract: mail, handle: () => reject({ code: 'DECLINED' }) })
    const bus = await billing.start({ handlers: [workflow, child], encryption })
    const { id } = await bus.send(report, 'any')
    await using pages = openConsole({ storage: billing.storage })
    const text = await pages.shows(`?page=message&axis=inbox&id=${id}`, 'Duration')
    expect(text).toMatch(
      /1 of 1 child jobs failed.*Output It cannot be decrypted.*Result It cannot be decrypted/u,
    )
    expect(text).not.toContain('Run time')
  })

  it('names the cancelled jobs that no redrive brings back, and refuses a signal in an unknown version', async () => {
    await using service = await openEveryState(databaseKind)
    const { bus, pages } = service
    const [ended, setAside, waiting] = [
      await bus.send(order, 'sleeps'),
      await bus.send(mail, 'retries'),
      await bus.send(order, 'receives'),
    ]
    await bus.runUntilIdle()
    await service.act('cancel', { ids: [ended.id, setAside.id] })
    await bus.runUntilIdle()
    expect(await pages.text('?page=redrive&outcome=cancelled')).toMatch(
      /1 dead letter would be redriven.*1 left out .*ended them for good/u,
    )

    await using site = openConsole({
      ...service.options,
      contracts: [defineContract({ name: 'paid', version: 1 })],
    })
    const form = { reason: 'paid', body: '1', version: '2' }
    expect((await site.post(`?page=signal&id=${waiting.id}&step=payment&signal=paid`, form)).status).toBe(400)
  })

  it('says where a dead letter of the outbox goes', async () => {
    await using service = await openEveryState(databaseKind)
    const { pages, storage } = service
    await service.queueCommands(1, 'account')
    const { envelopes } = await storage.outbox.lease({
      owner: 'relay',
      limit: 1,
      leaseMs: 60_000,
      maxAttempts: 9,
    })
    await storage.outbox.settle(
      envelopes.map(({ lease }) => ({ kind: 'deadLettered', lease, category: 'UNKNOWN', code: 'REFUSED' })),
    )
    for (const page of [
      `message&id=${String(envelopes[0]?.message.id)}`,
      'messages&state=parked',
      'redrive&state=parked',
    ])
      expect(await pages.text(`?page=${page}&axis=outbox`)).toContain('service bank')
  })
})

describe.each(['stopped', 'killed'])('a redrive that is %s after its first stage', (end) => {
  it('leaves the rest for another plan', async () => {
    await using service = await openEveryState('PostgreSQL')
    const { bus, pages, operations, provider, scope } = service
    await bus.sendBatch(
      mail,
      [1, 2, 3].map(() => ({ message: 'fails' })),
    )
    await bus.runUntilIdle()
    provider.isRepaired = true
    const target = await pages.action(redriveAll)
    const program = fileURLToPath(new URL('../../../fixtures/workers/console-submit.ts', import.meta.url))
    const child =
      end === 'killed'
        ? spawn(process.execPath, ['--conditions=@litebus/source', program, service.url, target, '3'])
        : undefined
    scope.defer(() => void child?.kill())
    const progress = child ? String(await once(child.stdout, 'data')) : await confirm(pages, redriveAll, 3)
    // No handler runs, so the redrive waits for the outcome of its first message.
    await pages.shows(progress, 'Approved 3 Redriven 1')
    if (child) await Promise.all([once(child, 'exit'), child.kill('SIGKILL')])
    else await pages.post(await pages.action(progress), {})
    expect(await pages.text(progress)).not.toContain('Finished')
    const rest = urlIn(await pages.html(progress), /href="([^"]+)"[^>]*>Plan the rest/u)
    await service.whileHandling(pages.shows(await confirm(pages, rest, 2), 'Finished: 2 of 2'))
    expect(await operations.count({ state: 'succeeded' })).toMatchObject({ count: 3 })
  })
})

it('plans no more dead letters than one redrive reads, and says so', async () => {
  const storage = memoryStorage()
  const message = { contractName: 'mail', contractVersion: 1, body: Buffer.from('1') }
  for (const length of [...Array<number>(10).fill(1000), 50]) {
    await storage.inbox.append(Array.from({ length }, () => ({ ...message, id: uuidV7() })))
    const { envelopes } = await storage.inbox.lease({
      owner: 'worker',
      limit: length,
      leaseMs: 60_000,
      maxAttempts: 9,
    })
    await storage.inbox.settle(
      envelopes.map(({ lease }) => ({ kind: 'deadLettered', lease, category: 'UNKNOWN', code: 'REFUSED' })),
    )
  }
  await using pages = openConsole({ storage })
  expect(await pages.text(redriveAll)).toMatch(
    /10,000 dead letters would be redriven.*more dead letters than the 10000.*Type 10000/u,
  )
}, 120_000)

it('acts with a separate operator role that has the grants of the manual', async () => {
  await using installation = await openInstallation()
  const role = await installation.createRole(writeGrants)
  const bus = await installation.start()
  const { id } = await bus.send(job, 'later', { afterMs: 3_600_000 })
  await using storage = postgresStorage({
    connection: role.url,
    schema: 'litebus_billing',
    logger: silentLogger,
  })
  await using pages = openConsole({ storage, credentials: undefined as never })
  await pages.shows(await confirm(pages, '?page=limits&group=default&concurrency=2'), 'Done: 1 group')
  await pages.shows(await confirm(pages, `?page=purge&id=${id}`), 'Done: 1 message deleted')
  expect(await storage.inbox.get(id)).toBeUndefined()
})

it('redrives and changes limits in all partitions, once for two submits', async () => {
  await using shop = await openShop()
  const bus = await shop.start()
  for (const tenantId of ['eu:a', 'us:b']) await bus.send(shopTask, 'bad', { tenantId })
  const { storage } = bus
  await using pages = openConsole({ storage })
  await pages.shows(redriveAll, '2 dead letters would be redriven')
  shop.failing.clear()
  await pages.shows(await confirm(pages, redriveAll, 2), 'Finished: 2 of 2')
  expect(shop.handled.toSorted()).toEqual(['eu:a bad', 'us:b bad'])

  const target = await pages.action('?page=limits&group=default&concurrency=2')
  const responses = await Promise.all([1, 2].map(() => pages.post(target, { reason: 'load' })))
  expect(responses.map(({ status }) => status)).toEqual([303, 303])
  expect((await createOperations({ storage }).auditTrail({ action: 'setLimits' })).items).toHaveLength(1)
})
