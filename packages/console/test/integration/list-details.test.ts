import { describe, expect, it } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineHandler, silentLogger } from '@litebus/core'
import { storageKinds, testStorage } from '../../../../integration-tests/support/storages/tested-storages.ts'
import type { Access } from '../../src/index.ts'
import { openConsole, order, startService, urlIn } from '../arrange.ts'

type Console = ReturnType<typeof openConsole>

const later = { visibility: { afterMs: 3_600_000 } }
const parked = '?page=messages&state=parked'
const as = (...permissions: Access['permissions']) => ({ authorize: () => ({ actor: 'a', permissions }) })
const sourceIn = (html: string, kind: string) =>
  urlIn(html, new RegExp(`data-source="${kind}" href="([^"]+)"`, 'u'))

/** The counts that the browser would put on the tabs of a list. */
async function countsOf({ html }: Console, list: string): Promise<Record<string, string | undefined>> {
  const answer = await html(sourceIn(await html(list), 'counts'))
  const found = answer.matchAll(/data-slot="count ([^"]+)">(?:<span[^>]*>)? ([^<]+)/gu)
  return Object.fromEntries([...found].map(([, label = '', count]) => [label, count]))
}

describe.each(storageKinds)('the message list on %s', (kind) => {
  it('counts each tab with the filters of the list', async () => {
    await using service = await startService(kind)
    const ops = openConsole({ storage: service.storage, service: 'shop' })
    await service.park(3, { tenantId: 'acme' })
    await service.park(1, { tenantId: 'other', orderingKey: 'k' })
    service.fix()
    await service.bus.send(order, {}, { tenantId: 'acme' })
    const { id } = await service.bus.send(order, {}, { ...later, tenantId: 'acme' })
    for (const tenantId of ['acme', 'acme', 'other'])
      await service.bus.send(order, {}, { ...later, tenantId })
    await ops.post(await ops.action(`?page=cancel&id=${id}`), { reason: 'unwanted' })
    await ops.shows('?page=messages&state=succeeded', '1 row')

    const none = { Running: '0', Retrying: '0', 'Retrying a step': '0' }
    expect(await countsOf(ops, '?page=messages&tenant=acme')).toEqual({
      ...{ ...none, Unfinished: '2', Waiting: '2' },
      ...{ 'Dead letter': '3', Succeeded: '1', Cancelled: '1' },
    })
    expect(await countsOf(ops, parked)).toMatchObject({ Unfinished: '3', 'Dead letter': '4', Cancelled: '1' })
    for (const [filter, count] of Object.entries({
      'error=CLOSED': '4',
      'key=k': '1',
      'payload=card%3Dsecret': '4',
    }))
      expect(await countsOf(ops, `?page=messages&${filter}`)).toMatchObject({
        'Dead letter': count,
        Cancelled: '0',
      })
    expect(await ops.text('?page=messages&tenant=nobody')).toContain('Also search the')
  })

  it('calls a count exact only if it has examined every row that can match', async () => {
    await using service = await startService(kind)
    for (const tenantId of ['a', 'a', 'a', 'b']) await service.bus.send(order, {}, { ...later, tenantId })
    const work = service.storage.operations.work
    const counts = [3, 5].map(async (maxRows) => work.countAmong('inbox', { tenant: 'b' }, maxRows))
    expect(await Promise.all(counts)).toEqual(
      kind === 'memory'
        ? [
            { count: 1, isExact: true },
            { count: 1, isExact: true },
          ]
        : [
            { count: 0, isExact: false },
            { count: 1, isExact: true },
          ],
    )
  })

  it('recognizes a processor without a bus by its lease', async () => {
    await using data = await testStorage(kind)
    const storage = data.open()
    await using scope = new AsyncDisposableStack()
    scope.defer(async () => storage[Symbol.asyncDispose]?.())
    const message = { contractName: 'order', contractVersion: 1, body: Buffer.from('1') }
    await storage.inbox.append([1, 2].map(() => ({ ...message, id: crypto.randomUUID() })))
    const { text } = openConsole({ storage })
    expect(await text('?page=messages')).toContain('No running instance')
    await storage.inbox.lease({ owner: 'w', limit: 1, leaseMs: 600_000, maxAttempts: 5 })
    expect(await text('?page=messages&state=awaiting')).toMatch(/^(?!.*No running instance).*1 row/su)
  })

  it('has the start of each payload as text, and no byte of it without the permission', async () => {
    await using service = await startService(kind)
    const { storage } = service
    const { id } = await service.bus.send(order, `<u>secret${'€'.repeat(1000)}end`, later)
    const [ops, viewer] = [openConsole({ storage }), openConsole({ storage, ...as('view', 'act') })]
    const answers = []
    for (const url of ['?page=messages', `?page=message&axis=inbox&id=${id}`]) {
      const page = await ops.html(url)
      expect([page.includes('Show payloads'), page.includes('secret')]).toEqual([true, false])
      const source = sourceIn(page, 'payloads')
      answers.push(await ops.html(source))
      const refused = await viewer.get(source)
      expect(refused.status).toBe(403)
      expect((await viewer.html(url)) + (await refused.text())).not.toMatch(
        /secret|Show payloads|slots=payload/u,
      )
    }
    expect(answers).toEqual([
      expect.stringMatching(/&lt;u>secret€+</u),
      expect.stringMatching(/&lt;u>secret€{1000}end/u),
    ])
  })

  it('keeps an encrypted payload closed until it is asked for', async () => {
    await using data = await testStorage(kind)
    const encryption = { keys: { a: new Uint8Array(32).fill(1) }, currentKey: 'a', identityKey: 'a' }
    const handlers = [defineHandler({ contract: order, handle: () => undefined })]
    await using bus = createBus({ storage: data.open(), handlers, encryption, logger: silentLogger })
    await bus.start()
    const { id } = await bus.send(order, 'secret', later)
    const { html } = openConsole({ storage: bus.storage, encryption })
    for (const url of [
      '?page=messages',
      `?slots=payload-starts&axis=inbox&ids=${id}`,
      sourceIn(await html(`?page=message&axis=inbox&id=${id}`), 'payloads'),
    ]) {
      const page = await html(url)
      expect(page).not.toContain('secret')
      expect(await html(urlIn(page, /href="([^"]+)">Decrypt and show/u))).toContain('secret')
    }
  })

  it('redrives all dead letters of its filters, and no others', async () => {
    await using service = await startService(kind)
    const ops = openConsole({ storage: service.storage })
    const ids = await service.park(2, { tenantId: 'acme' })
    await service.park(1, { tenantId: 'other' })
    await service.park(1)
    const planOf = async (filters: string) =>
      urlIn(await ops.html(parked + filters), /href="([^"]+)"[^>]*>Redrive all/u)
    const { id } = await service.bus.send(order, { card: 'secret' }, { ...later, tenantId: 'acme' })
    await ops.post(await ops.action(`?page=cancel&id=${id}`), { reason: 'unwanted' })
    for (const [filters, count] of Object.entries({
      '': '4 dead letters',
      '&no-tenant=on': '1 dead letter',
      '&contract=order&tenant=acme&before=2099-01-01T00:00': '2 dead letters',
      '&payload=card%3Dsecret': '4 dead letters',
      [`&id=${String(ids[0])}`]: '1 dead letter',
    }))
      expect(await ops.text(await planOf(filters))).toContain(`${count} would be redriven`)

    const plan = await planOf('&error=CLOSED&tenant=acme')
    expect(await ops.text(plan)).toMatch(/Tenant: +acme.*CLOSED.*in stages/su)
    service.fix()
    const { headers } = await ops.post(await ops.action(plan), { reason: 'fixed', count: '2' })
    await ops.shows(String(headers.get('location')), 'Finished: 2 of 2')
    expect(service.handled.toSorted()).toEqual(ids.toSorted())
    expect(await ops.text(plan)).toContain('0 dead letters would be redriven')
    expect(await openConsole({ storage: service.storage, ...as('view') }).text(parked)).not.toContain(
      'Redrive all',
    )
  })
})

it('a tab whose count was cut off never shows fewer than its list, and never "0+"', async () => {
  await using service = await startService()
  await Promise.all(Array.from({ length: 51 }, () => service.bus.send(order, {}, later)))
  const { operations } = service.storage
  const work = { ...operations.work, countAmong: () => Promise.resolve({ count: 0, isExact: false }) }
  const ops = openConsole({ storage: { ...service.storage, operations: { ...operations, work } } })
  expect(await countsOf(ops, '?page=messages')).toMatchObject({ Unfinished: '50+', Cancelled: '?' })
})
