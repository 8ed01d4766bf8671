/* The actions of the console during an outage, with encryption, on partitions and beside another service. */
import { expect, it } from '@jest/globals'
import { defineHandler, reject, silentLogger, defineJob } from '@litebus/core'
import { createOperations, type OperationsStorage } from '@litebus/operations'
import { openConsole, startService, urlIn } from '../../../../packages/console/test/arrange.ts'
import { mail, openEveryState } from '../../../support/operations/every-state.ts'
import { by } from '../../../support/operations/in-memory.ts'
import { job, openBilling } from '../../../support/operations/installation.ts'
import { openShop, partitionsAt, task } from '../../../support/operations/partitioned-shop.ts'
import { encryption, secret } from '../../../support/payloads/keys.ts'
import { startTcpProxy, until } from '../../../support/services/index.ts'
import { databaseKind } from '../../../support/storages/tested-storages.ts'

type Console = ReturnType<typeof openConsole>

/** Submits the form of a plan, and returns the URL of its result. */
async function confirm(pages: Console, target: string, count: number): Promise<string> {
  const response = await pages.post(target, { reason: 'incident', count: String(count) })
  expect([response.status, await response.text()]).toEqual([303, expect.anything()])
  return String(response.headers.get('location'))
}

it('finishes an action that an outage has interrupted, if its form is submitted again', async () => {
  await using service = await openEveryState(databaseKind)
  const later = { message: 'succeeds', options: { afterMs: 3_600_000 } }
  await service.bus.sendBatch(mail, Array<typeof later>(700).fill(later))
  const { hostname: host, port } = new URL(service.url)
  await using proxy = await startTcpProxy({ host, port: Number(port) })
  const bus = await service.start({ sendOnly: true }, proxy.through(service.url))
  const { work } = (bus.storage as OperationsStorage).operations
  const changeMessages: typeof work.changeMessages = async (...given) => {
    const batch = await work.changeMessages(...given)
    if (batch.ids.length === 500) {
      proxy.refuse()
      proxy.cut()
    }
    return batch
  }
  const { operations, ...parts } = bus.storage as OperationsStorage
  const storage = { ...parts, operations: { ...operations, work: { ...work, changeMessages } } }
  await using pages = openConsole({ storage })
  const target = await pages.action('?page=cancel&contract=mail')
  const interrupted = await pages.post(target, { reason: 'incident', count: '700' })
  expect(interrupted.status).toBeGreaterThanOrEqual(500)
  expect(await service.operations.count({ state: 'cancelled' })).toMatchObject({ count: 500 })

  proxy.accept()
  const { id } = await service.bus.send(mail, 'succeeds', later.options)
  await pages.shows('?page=messages', 'mail')
  expect(await pages.text(await confirm(pages, target, 700))).toContain('Done: 700 messages cancelled.')
  expect((await service.operations.messages()).items).toMatchObject([{ message: { id } }])
})

it('searches, corrects and redrives encrypted payloads, and shows them and their output only with the key', async () => {
  await using billing = await openBilling(databaseKind)
  const letter = defineJob<{ to: string }>({ name: 'letter', version: 1 })
  const handled: string[] = []
  const handler = defineHandler({
    contract: letter,
    handle({ to: address }, { reportOutput }) {
      reportOutput(`sending to ${address}`)
      return address === secret ? reject({ code: 'UNKNOWN_ADDRESS' }) : void handled.push(address)
    },
  })
  const bus = await billing.start({ handlers: [handler], encryption })
  const { id } = await bus.send(letter, { to: secret })
  await using withKey = openConsole({ storage: billing.storage, encryption })
  await using withoutKey = openConsole({ storage: billing.storage })
  await withKey.shows('?page=messages&state=parked', 'UNKNOWN_ADDRESS')

  const details = `?page=message&axis=inbox&id=${id}`
  expect(await withKey.text(details)).toContain(`sending to ${secret}`)
  for (const page of [details, `?page=payload&axis=inbox&id=${id}`, `?page=redrive&id=${id}`])
    expect(await withoutKey.text(page)).not.toContain(secret)
  const search = `?page=purge&state=parked&payload=${encodeURIComponent(`to=${secret}`)}`
  expect(await withKey.text(search)).toContain('1 message would be deleted')
  expect(await withoutKey.text(search)).toMatch(/0 messages would be deleted.*encryption key: 1/u)

  const correction = `?page=correct&axis=inbox&id=${id}`
  const corrected = await withKey.post(correction, {
    digest: urlIn(await withKey.html(correction), /name="digest" value="(\w+)"/u),
    body: '{ "to": "ada@example.com" }',
    reason: 'typo',
  })
  expect(corrected.status).toBe(303)
  expect(Buffer.from((await billing.storage.inbox.get(id))?.message.body ?? []).toString()).not.toContain(
    'ada@',
  )
  const progress = await confirm(withoutKey, await withoutKey.action(`?page=redrive&id=${id}`), 1)
  await withoutKey.shows(progress, 'Finished: 1 of 1')
  expect(handled).toEqual(['ada@example.com'])
})

it('redrives a search on all partitions, and holds one limit across them', async () => {
  await using shop = await openShop()
  const bus = await shop.start()
  const profile = { service: 'shop', sources: [], handles: [], sends: [], hasHandlers: true }
  const storage = shop.scope.use(
    partitionsAt(shop.urls).forService(profile) as OperationsStorage & AsyncDisposable,
  )
  const operations = createOperations({
    storage,
    credentials: { application: ['app'] },
    logger: silentLogger,
  })
  for (const tenantId of ['eu:1', 'us:1'])
    for (const correlationId of ['import', 'import', 'other', 'other'])
      await bus.send(task, 'bad', { tenantId, correlationId })
  await using pages = openConsole({ storage })
  await pages.shows('?page=messages&state=parked', '8 rows')
  shop.failing.clear()

  const list = String((await pages.get('?page=messages&state=parked&find=import')).headers.get('location'))
  const plan = urlIn(await pages.html(list), /href="([^"]+)"[^>]*>Redrive all/u)
  await pages.shows(await confirm(pages, await pages.action(plan), 4), 'Finished: 4 of 4')
  expect(shop.handled.toSorted()).toEqual(['eu:1 bad', 'eu:1 bad', 'us:1 bad', 'us:1 bad'])

  const purge = { action: 'purge', state: 'parked' } as const
  const approval = { ...(await operations.preview(purge)).bounds, ...by, limit: 3 }
  for (const submit of [1, 2])
    expect([submit, (await operations.act(purge, approval)).count]).toEqual([submit, 3])
  expect(await operations.count({ state: 'parked' })).toMatchObject({ count: 1 })
})

it('changes only the service whose page has planned the action', async () => {
  await using orders = await startService(databaseKind)
  await using billing = await openBilling(databaseKind)
  const bus = await billing.start({
    handlers: [defineHandler({ contract: job, handle: () => reject({ code: 'BAD' }) })],
  })
  const options = { correlationId: 'import' }
  await orders.park(3, options)
  for (const text of ['a', 'b']) await bus.send(job, text, options)
  const parked = async () => (await billing.storage.inbox.statusCounts()).parked
  await until(async () => (await parked()) === 2)
  await using pages = openConsole({
    storage: orders.storage,
    service: 'orders',
    otherServices: { billing: { storage: billing.storage, credentials: { application: ['app'] } } },
  })
  const list = await pages.html('?page=messages&state=parked&correlation-id=import&service=billing')
  const target = await pages.action(urlIn(list, /href="([^"]+)"[^>]*>Purge all/u))
  expect(await pages.text(await confirm(pages, target, 2))).toContain('Done: 2 messages deleted.')
  expect([await orders.parked(), await parked()]).toEqual([3, 0])
})
