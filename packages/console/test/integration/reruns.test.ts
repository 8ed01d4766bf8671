import { expect, it } from '@jest/globals'
import { storageKind } from '../../../../integration-tests/support/storages/tested-storages.ts'
import { openConsole, operator, order, startService, urlIn } from '../arrange.ts'

const search = '?page=messages&state=succeeded&contract=order&payload=id%3D7'

it('reruns the result of a payload search once, also if the form is submitted twice', async () => {
  await using service = await startService(storageKind)
  const { bus, storage, handled } = service
  service.fix()
  const [{ id }] = await Promise.all([bus.send(order, { id: 7 }), bus.send(order, { id: 8 })])
  await bus.drain()
  const { html, text, action, post } = openConsole({ storage })
  expect(await text(search)).toContain('Searched 2 messages, to the end.')
  const target = await action(`${urlIn(await html(search), /href="([^"]*)"[^>]*>Rerun all/u)}&again=on&send=`)
  expect(await text(target)).toContain('Nothing is sent')
  expect(await text(`${target}&send=mail`)).toContain('Only mail will be sent')
  for (const status of [303, 303]) expect((await post(target, { reason: 'wrong tax' })).status).toBe(status)
  await bus.drain()
  expect(handled.slice(2)).toEqual([id])
  expect(await text(`?page=message&axis=inbox&id=${id}`)).toContain('Rerun by on-call')
})

it.each([search, '?page=cancel&payload=id%3D7'])(
  'refuses %s without the permission for payloads',
  async (url) => {
    const { get } = openConsole({ authorize: () => ({ ...operator, permissions: ['view', 'act'] }) })
    expect((await get(url)).status).toBe(403)
  },
)
