import { describe, expect, it, jest } from '@jest/globals'
import { systemClock, type Clock } from '@litebus/core'
import { storageKind } from '../../../../integration-tests/support/storages/tested-storages.ts'
import { pages } from '../../src/routes.ts'
import { formatPayload, maxPayloadBytes } from '../../src/ui/payload.ts'
import { openConsole, startService, urlIn, order } from '../arrange.ts'

describe('pages', () => {
  it('never read a broker, and refer to nothing outside their own URL', async () => {
    await using service = await startService(storageKind)
    const [id = ''] = await service.park(1, { orderingKey: 'k' })
    const open = jest.fn(() => Promise.reject(new Error('a delivery')))
    const { get } = openConsole({
      storage: service.storage,
      places: [{ name: 'queue', open }],
      allowSend: true,
    })
    for (const page of pages.keys()) {
      const response = await get(`?page=${page}&axis=inbox&id=${id}&q=k`)
      expect([page, response.status]).toEqual([
        page,
        /cancelTimer|limits|runSchedule|unsubscribe|[sS]aga$/u.test(page)
          ? 400
          : ({ 'step-value': 404, signal: 409 }[page] ?? 200),
      ])
      expect(await response.text()).not.toMatch(/(?:href|src|action)="[^?#]/u)
      await get(`?page=${page}&place=queue`)
    }
    expect(open).not.toHaveBeenCalled()
  })

  it('show the charts when the counts time out', async () => {
    // Only memory answers the other calls before the timers of this clock.
    await using service = await startService('memory')
    await service.park(1)
    const inbox = { ...service.storage.inbox, statusCounts: () => new Promise<never>(() => undefined) }
    const clock: Clock = { ...systemClock, schedule: (_, callback) => systemClock.schedule(1, callback) }
    const text = await openConsole({ storage: { ...service.storage, inbox }, clock }).text('')
    expect(text).toMatch(/The counts could not be read.*within 10 s.*Backlog/u)
  })

  it.each(['search&q=+a%26b+', 'messages&state=parked&no-tenant=on&group='])(
    'divide the list %s without losing a row',
    async (page) => {
      await using service = await startService(storageKind)
      const ids = await service.park(60, { correlationId: 'a&b' })
      const { html } = openConsole({ storage: service.storage })
      const first = await html(`?page=${page}`)
      const second = await html(urlIn(first, /href="([^"]+)">Next page/u))
      expect(ids.filter((id) => first.includes(id))).toHaveLength(50)
      expect(ids.filter((id) => first.includes(id) === second.includes(id))).toEqual([])
    },
  )

  it('offer to resume the service while every group has its own pause', async () => {
    await using service = await startService(storageKind)
    const { post, text } = openConsole({ storage: service.storage })
    await post('?page=pause&group=default', { reason: 'first' })
    await post('?page=pause', { reason: 'second' })
    expect(await text('?page=workers')).toMatch(/service is paused.*second Resume….*first Resume…/u)
    await post('?page=resume', { reason: 'done' })
    expect(await text('?page=workers')).toMatch(/Pause the service….*first Resume…/u)
  })

  it('say so if a pause of the service cannot be read', async () => {
    await using service = await startService(storageKind)
    const inbox = { ...service.storage.inbox, statusCounts: () => Promise.reject(new Error('too slow')) }
    const { post, text } = openConsole({ storage: { ...service.storage, inbox } })
    await post('?page=pause&group=default', { reason: 'first' })
    await post('?page=pause', { reason: 'second' })
    expect(await text('?page=workers')).toMatch(/could not be read.*too slow.*first Resume…/u)
  })

  it.each([
    ['?page=constructor', 404],
    ['?page=message&axis=inbox&id=7', 404],
    ['?page=message&axis=other&id=7', 400],
    ['?page=audit&after=nonsense', 400],
    ['?page=messages&state=other', 400],
    ['?page=purge&tenant=', 400],
    ['?page=purge&id=', 400],
    ['?page=runSchedule&name=none', 409],
    ['?page=redrive&before=never', 400],
  ])('answer %s with %d', async (query, status) => {
    expect((await openConsole().get(query)).status).toBe(status)
  })
})

describe('a payload', () => {
  it.each([
    [
      '{"a":9007199254740993, "a":[1.10,{}]}',
      '{\n  "a": 9007199254740993,\n  "a": [\n    1.10,\n    {}\n  ]\n}',
    ],
    ['" a,\\"{ "', '" a,\\"{ "'],
    ['not, JSON', 'not, JSON'],
  ])('%s keeps its values', (body, shown) => {
    expect(formatPayload(Buffer.from(body))).toBe(shown)
  })

  it('is hexadecimal unless it is UTF-8', () => {
    expect(formatPayload(Uint8Array.of(255, 0))).toBe('ff 00 ')
  })

  it('is truncated', () => {
    expect(formatPayload(Buffer.alloc(1_000_000, 'a'))).toHaveLength(maxPayloadBytes)
  })
})

it('counts cancelled messages apart from dead letters', async () => {
  await using service = await startService(storageKind)
  await service.park(1, { orderingKey: 'k' })
  const { id } = await service.bus.send(order, 1, { orderingKey: 'k' })
  const { post, action, text } = openConsole({ storage: service.storage })
  await post(await action(`?page=cancel&id=${id}`), { reason: 'flood' })
  expect(await text('?page=dead-letters')).toContain('1 dead letter and 1 cancelled message by cause')
})
