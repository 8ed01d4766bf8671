import { expect, it } from '@jest/globals'
import { reject } from '@litebus/core'
import { LiteBusService, OnMessage } from '../src/index.ts'
import { placed, startWithTestBus, type Order } from './fixture.ts'

it('encrypts what it stores, and shows it decrypted to a test', async () => {
  class Billing {
    @OnMessage(placed)
    issue({ id }: Order) {
      return reject({ code: 'BAD', reason: `no ${id}` })
    }
  }
  const encryption = {
    keys: () => Promise.resolve(Buffer.alloc(32)),
    currentKey: 'k1',
    identityKey: 'identity',
  }
  await using app = await startWithTestBus({ providers: [Billing] }, { encryption })
  await app.get(LiteBusService).send(placed, { id: 'a' })
  await app.bus.runUntilIdle()
  expect(await app.bus.sent(placed)).toMatchObject([{ payload: { id: 'a' } }])
  expect(await app.bus.deadLetters()).toMatchObject([{ error: 'no a' }])
  const { records } = await app.bus.storage.inbox.query({})
  expect(Buffer.from(records[0]?.message.body ?? []).toString()).toMatch(/^litebus-enc1~/u)
})
