import { expect, it, jest } from '@jest/globals'
import type { BusStorage } from '@litebus/bus'
import { memoryStorage } from '@litebus/storage-memory'
import { asyncApiOfApp, OnMessage } from '../src/index.ts'
import { builderOf, placed } from './fixture.ts'

class Billing {
  @OnMessage(placed, { group: 'invoices' })
  bill(): undefined {
    return undefined
  }
}

it('describes the decorated methods before the application is initialized, without using the storage', async () => {
  const migrate = jest.fn(() => Promise.resolve())
  const storage: BusStorage<unknown> = { ...memoryStorage(), schema: { migrate }, forService: () => storage }
  const app = await builderOf({ providers: [Billing] }, { service: 'billing', storage }).compile()
  const document = await asyncApiOfApp(app)
  expect(Object.keys(document.operations)).toContain('receive.local.placed.v1.invoices')
  expect(migrate).not.toHaveBeenCalled()

  await app.init()
  const later = await asyncApiOfApp(app)
  await app.close()
  expect(migrate).toHaveBeenCalled()
  expect(later).toEqual(document)
})
