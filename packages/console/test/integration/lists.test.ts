import { describe, expect, it } from '@jest/globals'
import { storageKind } from '../../../../integration-tests/support/storages/tested-storages.ts'
import { openConsole, startService, urlIn } from '../arrange.ts'

const list = '?page=messages&state=parked'

describe('the search field of a list', () => {
  it.each([
    ['order', 'contract=order'],
    [' k ', 'key=k'],
    ['acme', 'tenant=acme'],
    ['CLOSED', 'error=CLOSED'],
  ])('turns "%s" into the filter %s', async (text, filter) => {
    await using service = await startService(storageKind)
    await service.park(1, { orderingKey: 'k', tenantId: 'acme' })
    const { get } = openConsole({ storage: service.storage, service: 'shop' })
    const { headers } = await get(`${list}&group=&find=${encodeURIComponent(text)}`)
    expect(headers.get('location')).toBe(`?page=messages&axis=inbox&state=parked&${filter}&service=shop`)
  })

  it('leads to the tab that has a match, and leaves the list as it is without one', async () => {
    await using service = await startService(storageKind)
    const [id = ''] = await service.park(1, { orderingKey: 'k' })
    const { get, text } = openConsole({ storage: service.storage })
    for (const [wanted, filter] of [
      ['CLOSED', 'error=CLOSED'],
      [id.toUpperCase(), `id=${id}`],
    ] as const)
      expect((await get(`?page=messages&find=${wanted}`)).headers.get('location')).toContain(filter)
    expect(await text(`${list}&key=k&find=unknown`)).toMatch(
      /Ordering key: +k .*No message with these filters matches.*1 row/u,
    )
  })

  it('is followed by the active filters, each of which removes itself', async () => {
    const { html } = openConsole()
    const page = await html(`${list}&no-tenant=on&contract=order`)
    expect(urlIn(page, /href="([^"]*)"[^>]*><span>Without a tenant/u)).toBe(`${list}&contract=order`)
    expect(urlIn(page, /href="([^"]*)"[^>]*><span>Contract/u)).toBe(`${list}&no-tenant=on`)
  })
})

describe('selected rows', () => {
  /** The URL that the form of the rows opens. */
  const submit = (html: string, page: string, ids: readonly string[]): string => {
    const fields = html
      .split('class="selected"')[1]
      ?.matchAll(/type="hidden" name="(\w+)" value(?:="([^"]*)")?/gu)
    const query = new URLSearchParams([['page', page], ...ids.map((id) => ['message', id])])
    for (const [, name = '', value = ''] of fields ?? []) query.append(name, value)
    return `?${query.toString()}`
  }

  it('are purged or redriven without the others', async () => {
    await using service = await startService(storageKind)
    const ids = await service.park(5)
    const { html, action, post, shows } = openConsole({ storage: service.storage })
    const page = await html(list)
    const approval = { reason: 'checked', count: '2' }
    await post(await action(submit(page, 'purge', ids.slice(0, 2))), approval)
    service.fix()
    const { headers } = await post(await action(submit(page, 'redrive', ids.slice(2, 4))), approval)
    await shows(String(headers.get('location')), '2 of 2 messages succeeded')
    expect([service.handled.toSorted(), await service.parked()]).toEqual([ids.slice(2, 4).sort(), 1])
  })

  it('never stand for the whole list if there are none', async () => {
    await using service = await startService(storageKind)
    await service.park(2)
    const { html, text } = openConsole({ storage: service.storage })
    const page = await html(list)
    expect(await text(submit(page, 'purge', []))).toContain('Select at least one message')
    expect(await html(submit(page, 'redrive', []))).not.toContain('method="post"')
  })

  it('are not offered to a viewer', async () => {
    await using service = await startService(storageKind)
    await service.park(1)
    const authorize = () => ({ actor: 'viewer', permissions: ['view' as const] })
    expect(await openConsole({ storage: service.storage, authorize }).html(list)).not.toContain('Select ')
  })
})
