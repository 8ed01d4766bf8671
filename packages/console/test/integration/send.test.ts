import { describe, expect, test } from '@jest/globals'
import { storageKinds } from '../../../../integration-tests/support/storages/tested-storages.ts'
import type { Access, LinkedMessage } from '../../src/index.ts'
import { openConsole, startService, urlIn } from '../arrange.ts'

const page = '?page=send&contract=order'
const markup = '"><script>alert(1)</script></textarea>'
const formIdIn = (html: string) => urlIn(html, /name="id" value="([^"]+)"/u)
const as = (...permissions: Access['permissions']) => ({ authorize: () => ({ actor: 'a', permissions }) })

describe.each(storageKinds)('the page "New job" on %s', (kind) => {
  test('creates one job from a form that is submitted twice, and keeps markup as text', async () => {
    await using service = await startService(kind)
    const ops = openConsole({ storage: service.storage, allowSend: true })
    await ops.shows('?page=send', 'order 1 default')
    const fields = {
      ...{ id: formIdIn(await ops.html(page)), body: JSON.stringify(markup), delay: '3600' },
      ...{ tenant: markup, key: markup, 'idempotency-key': markup, reason: markup },
    }
    const withoutKey = { ...fields, id: formIdIn(await ops.html(page)), 'idempotency-key': '' }
    for (const form of [fields, withoutKey]) {
      const opened = `?page=message&axis=inbox&id=${form.id}`
      expect((await ops.post(page, form)).headers.get('location')).toBe(opened)
      expect((await ops.post(page, form)).headers.get('location')).toBe(`${opened}&existed=`)
    }
    expect((await ops.post(page, { ...withoutKey, body: '2' })).status).toBe(409)
    const { records } = await service.storage.inbox.query({})
    expect(records.map(({ message }) => [message.tenantId, message.orderingKey])).toEqual([
      [markup, markup],
      [markup, markup],
    ])
    for (const url of [
      `?page=message&axis=inbox&id=${fields.id}`,
      `?page=send&copy=${fields.id}`,
      `?page=send&contract=${encodeURIComponent(markup)}`,
      '?page=audit&action=send',
    ]) {
      const html = await ops.html(url)
      expect(html).toContain('&lt;script>alert(1)')
      expect(html).not.toContain('<script>alert')
    }
    expect(await ops.text('?page=audit')).toContain(`send order ${fields.id} on-call`)
  })
})

test('a refused form says why, and stores nothing', async () => {
  await using service = await startService()
  const ops = openConsole({ storage: service.storage, allowSend: true })
  await ops.shows('?page=send', 'order 1 default')
  const fields = { id: formIdIn(await ops.html(page)), body: '1', reason: 'a trial' }
  for (const [change, status, text] of [
    [{ body: '{' }, 400, 'syntax error at line 1, column 2'],
    [{ body: `"${'x'.repeat(600_000)}"` }, 413, 'larger than'],
    [{ reason: '' }, 400, 'Give a reason'],
    [{ delay: markup }, 400, 'whole number of seconds'],
    [{ version: markup }, 400, 'version'],
    [{ id: markup }, 400, 'UUID'],
    [{ id: '' }, 400, 'Open the form first'],
  ] as const) {
    const response = await ops.post(page, { ...fields, ...change })
    expect([response.status, await response.text()]).toEqual([status, expect.stringContaining(text)])
  }
  expect((await ops.post(page, fields, { 'sec-fetch-site': 'cross-site' })).status).toBe(403)
  const asApplication = openConsole({ ...(await service.asApplication()), allowSend: true })
  expect([(await asApplication.get(page)).status, (await asApplication.post(page, fields)).status]).toEqual([
    409, 409,
  ])
  expect((await service.storage.inbox.query({})).records).toEqual([])
})

test('sending needs allowSend and act, and a copy also needs payloads', async () => {
  await using service = await startService()
  const [id = ''] = await service.park(1)
  const offered = async (options: Parameters<typeof openConsole>[0]) => {
    const ops = openConsole({ storage: service.storage, bus: service.bus, ...options })
    const text = await ops.text(`?page=message&axis=inbox&id=${id}`)
    const responses = [await ops.get(page), await ops.get(`?page=send&copy=${id}`), await ops.post(page, {})]
    return [text.includes('New job'), text.includes('Send a copy'), ...responses.map(({ status }) => status)]
  }
  expect(await offered({})).toEqual([false, false, 404, 404, 404])
  expect(await offered({ allowSend: true, ...as('view', 'payloads') })).toEqual([false, false, 403, 403, 403])
  expect(await offered({ allowSend: true, ...as('view', 'act') })).toEqual([true, false, 200, 403, 400])
  expect(await offered({ allowSend: true })).toEqual([true, true, 200, 200, 400])
})

test('the page of a message shows only the http and https links, and survives a function that fails', async () => {
  await using service = await startService()
  const [id = ''] = await service.park(1, { tenantId: 'acme' })
  const url = `?page=message&axis=inbox&id=${id}`
  const seen: LinkedMessage[] = []
  const urls = [
    `https://logs.test/?q=${markup}`,
    'http://traces.test/',
    'javascript:alert(1)',
    ' JAVA\nSCRIPT:1',
    'data:text/html,x',
    '//logs.test',
    '?page=purge',
  ]
  const html = await openConsole({
    storage: service.storage,
    links: (message) => (seen.push(message), urls.map((one) => ({ label: markup, url: one }))),
  }).html(url)
  expect(
    [...html.matchAll(/href="([^"]*)" target="_blank" rel="noopener noreferrer"/gu)].map(([, href]) => href),
  ).toEqual([
    'https://logs.test/?q=%22%3E%3Cscript%3Ealert(1)%3C/script%3E%3C/textarea%3E',
    'http://traces.test/',
  ])
  expect(html).not.toContain('<script>alert')
  expect(seen).toMatchObject([
    {
      id,
      contract: 'order',
      tenantId: 'acme',
      fromMs: Number(seen[0]?.createdAt) - 60_000,
      toMs: Number(seen[0]?.endedAt) + 60_000,
    },
  ])
  const failing = () => {
    throw new Error('secret')
  }
  for (const links of [failing, () => undefined as never, () => [null as never]]) {
    const text = await openConsole({ storage: service.storage, links }).text(url)
    expect(text).toMatch(/has thrown.*Timeline/su)
    expect(text).not.toContain('secret')
  }
})
