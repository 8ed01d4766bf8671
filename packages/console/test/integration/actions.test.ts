import { describe, expect, it } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineContract, defineHandler, reject, silentLogger } from '@litebus/core'
import { memoryStorage } from '@litebus/storage-memory'
import { storageKind, testStorage } from '../../../../integration-tests/support/storages/tested-storages.ts'
import { pages } from '../../src/routes.ts'
import { openConsole, operator, order, startService, urlIn } from '../arrange.ts'

const reason = 'incident'

const digestIn = (html: string): string => /name="digest" value="(\w+)"/u.exec(html)?.[1] ?? ''

describe('an action', () => {
  it('needs its preview and count, changes no more than that, and is audited with the ids', async () => {
    await using service = await startService(storageKind)
    await service.park(1, { tenantId: 'other' })
    const ids = await service.park(4)
    const { action, post, text } = openConsole({ storage: service.storage })
    const preview = '?page=purge&state=parked&no-tenant=on'
    const url = await action(preview)
    await service.park(2)
    expect((await post(preview, { reason, count: '4' })).status).toBe(400)
    expect((await post(url, { reason, count: '6' })).status).toBe(400)
    expect((await post(url, { count: '4' })).status).toBe(400)
    const { headers } = await post(url, { reason, count: '4' })
    const repeated = await post(url, { reason, count: '4' })
    expect(repeated.headers.get('location')).toBe(headers.get('location'))
    expect(await service.parked()).toBe(3)
    const audit = await text(headers.get('location') ?? '')
    expect(audit).toMatch(/Done: 4 messages deleted.*on-call incident/u)
    expect(ids.filter((id) => !audit.includes(id))).toEqual([])
    expect(await text('?page=history')).toMatch(/7 dead letters.*CLOSED/u)
  })

  it('says so if it no longer applies', async () => {
    await using service = await startService(storageKind)
    const [id = ''] = await service.park(1, { orderingKey: 'k' })
    const { action, post, text } = openConsole({ storage: service.storage })
    const plans = [await action(`?page=skip&id=${id}`), await action(`?page=skip&id=${id}`)] as const
    expect((await post(plans[0], { reason })).status).toBe(303)
    expect((await post(plans[1], { reason })).status).toBe(409)
    expect(await text(`?page=skip&id=${id}`)).toMatch(/applies only to dead letters that block(?!.*Reason)/u)
  })

  it.each(['purge', 'correct'])('%s is refused to the user of the application', async (page) => {
    await using service = await startService(storageKind)
    const { storage } = service
    const query = `?page=${page}&axis=inbox&id=${String(await service.park(1))}`
    const { html, post } = openConsole(await service.asApplication())
    expect(await html(query)).not.toContain('method="post"')
    expect(
      (await post(await openConsole({ storage }).action(query), { reason, count: '1', body: '{}' })).status,
    ).toBe(409)
  })

  it('moves a timer only to a time that exists, and cancels it', async () => {
    await using service = await startService(storageKind)
    await service.bus.schedule(order, {}, { key: 'k', afterMs: 3_600_000 })
    const { action, get, post, text } = openConsole({ storage: service.storage })
    const url = '?page=moveTimer&contract=order&key=k'
    expect(await text(url)).toContain('Choose the new time')
    for (const to of ['2099', '2099-02-30T09:00', '2099-02-03T09:00%2B02:00'])
      expect((await get(`${url}&to=${to}`)).status).toBe(400)
    await post(await action(`${url}&to=2099-02-03T09:00`), { reason })
    expect(await text('?page=search&q=k+')).toContain('3 Feb 2099, 09:00:00 UTC')
    await post(await action('?page=cancelTimer&contract=order&key=k'), { reason, count: '1' })
    expect(await text('?page=schedules')).toContain('No pending timers')
  })

  it.each([[[]], [[order]]])(
    'corrects a payload if it is valid and unchanged, and keeps the original (%#)',
    async (contracts) => {
      await using service = await startService(storageKind)
      const message = `axis=inbox&id=${String(await service.park(1))}`
      const { action, html, post, text } = openConsole({ storage: service.storage, contracts })
      const url = await action(`?page=correct&${message}`)
      const statuses = []
      const digest = digestIn(await html(`?page=correct&${message}`))
      for (const body of ['{', JSON.stringify('€'.repeat(22_000)), '{}'])
        statuses.push((await post(url, { reason, body, digest })).status)
      expect(statuses).toEqual([400, 303, 409])
      expect(await text(`?page=payload&${message}`)).toMatch(/€.*Original body.*secret/su)
      expect(await text(`?page=correct&${message}`)).toContain('with the CLI')
    },
  )
})

describe('several services', () => {
  it('are searched and changed only as far as the user may', async () => {
    await using orders = await startService(storageKind)
    await using billing = await startService(storageKind)
    await using hidden = await startService(storageKind)
    const [causationId = ''] = await orders.park(1, { orderingKey: 'k' })
    const [effect = ''] = await billing.park(1, { causationId })
    const [unseen = ''] = await hidden.park(1, { causationId })
    const { html, get, post, text } = openConsole({
      storage: orders.storage,
      service: 'orders',
      otherServices: { billing: { storage: billing.storage }, payroll: { storage: hidden.storage } },
      authorize: () => ({ ...operator, permissionsByService: { orders: ['view'], payroll: [] } }),
    })
    const found = await html('?page=search&q=k')
    expect(found).toMatch(new RegExp(`${causationId}.*<ol>.*${effect}&amp;service=billing`, 'u'))
    expect(found + (await html('?page=services'))).not.toMatch(new RegExp(`payroll|${unseen}`, 'u'))
    for (const page of pages.keys()) expect((await get(`?page=${page}&service=payroll`)).status).toBe(403)
    for (const service of ['', '&service=orders', '&service=payroll', '&service=unknown'])
      expect((await post(`?page=pause${service}`, { reason })).status).toBe(403)
    const { headers } = await post('?page=pause&service=billing', { reason })
    expect(await text(headers.get('location') ?? '')).toContain('is paused')
    expect(await text('?page=workers')).not.toContain('is paused')
  })

  it('stay usable while one is unavailable', async () => {
    await using billing = await startService(storageKind)
    await billing.park(1, { orderingKey: 'k' })
    const storage = memoryStorage()
    const down = () => Promise.reject(new Error('down'))
    const { text } = openConsole({
      storage: { ...storage, operations: { ...storage.operations, find: down, instances: down } },
      service: 'orders',
      otherServices: { billing: { storage: billing.storage } },
    })
    expect(await text('?page=search&q=k')).toMatch(/orders could not be searched.*billing order Dead letter/u)
    expect(await text('?page=services')).toMatch(/could not be read.*billing.*Dead letters 1/u)
  })
})

it('links to every page within its service, and shows text as text on each', async () => {
  const text = `"></textarea><u>&`
  const contract = defineContract({ name: '<u>order', version: 1 })
  await using data = await testStorage(storageKind)
  const storage = data.open()
  await using bus = createBus({
    storage,
    handlers: [defineHandler({ contract, handle: () => reject({ code: 'REFUSED', reason: text }) })],
    schedules: [{ name: text, contract, cron: '0 0 1 1 *', missed: 'once', message: () => ({}) }],
    logger: silentLogger,
  })
  await bus.start()
  const ids = { orderingKey: text, tenantId: text }
  const { id } = await bus.send(contract, { text }, ids)
  await bus.send(contract, { text }, { ...ids, causationId: id })
  await bus.schedule(contract, {}, { key: text, tenantId: text, afterMs: 3_600_000 })
  const { crawl, html: read, shows, post, action } = openConsole({ storage, service: text, allowSend: true })
  await shows('', 'Dead letters 1')
  const form = `?page=correct&axis=inbox&id=${id}`
  await post(await action(form), {
    digest: digestIn(await read(form)),
    reason: text,
    body: JSON.stringify(text),
  })
  await post('?page=pause&group=default', { reason: text })
  const found = await crawl('?page=overview')
  const reached = [...found.keys()].map((url) => new URLSearchParams(url).get('page'))
  expect([...pages.keys()].filter((page) => !reached.includes(page))).toEqual([
    'output',
    'step-value',
    'signal',
    'signals',
    'saga',
    'progress',
    'rerun-step',
    'reset-limits',
    'resume-replay',
    'acknowledge',
    'runNow',
    'rerun',
    'endSaga',
    'unsubscribe',
  ])
  for (const html of found.values()) expect(html).not.toMatch(/<u>|="\?page=(?![^"]*service=)/u)
})

it('keeps every filter of a list in its action', async () => {
  await using service = await startService(storageKind)
  await service.park(2)
  const { html, text, get, action, post } = openConsole({ storage: service.storage })
  const list = '?page=messages&why=deadLettered&error=CLOSED&from=2020-01-01T00:00'
  const preview = urlIn(await html(list), /href="(\?page=purge[^"]+)"/u)
  expect(await text(preview)).toMatch(/2 messages would be deleted.*CLOSED.*dead lettered.*1 Jan 2020/u)
  expect(await text(`${preview}&encryption-key=k1`)).toContain('0 messages')
  expect(await text('?page=messages&error=CLOSED')).toMatch(/This has matches.*Dead letter/u)
  for (const bad of ['from=2026-02-31T00:00', 'before=7', 'why=late', 'message=7'])
    expect((await get(`?page=messages&${bad}`)).status).toBe(400)
  const viewer = openConsole({
    storage: service.storage,
    authorize: () => ({ actor: 'guest', permissions: ['view'] }),
  })
  const confirmation = [await action(preview), { reason: 'obsolete', count: '2' }] as const
  expect((await viewer.post(...confirmation)).status).toBe(403)
  await post(...confirmation)
  expect(await text('?page=audit&action=purge&actor=on-call')).toContain('2 messages deleted')
  expect(await text('?page=audit&action=cancel')).toContain('No entry matches')
})
