import { expect, it } from '@jest/globals'
import type { WriteItem } from '@litebus/core'
import { createInbox } from '@litebus/inbox'
import { bench, contractHeaders, orderPlaced } from './arrange.ts'

it('a custom inbox can read bodyIsValidated, and loses no saga request by cloning a write', async () => {
  const id = '00000000-0000-7000-8000-000000000000'
  const sagaRequests = `${'a'.repeat(16)}.${id}.0.${id}`
  const parts = bench()
  const inbox = createInbox({ store: parts.storage.inbox, contracts: [orderPlaced] })
  const seen: WriteItem['options'][] = []
  const clone = (options: WriteItem['options'] = {}) => {
    seen.push(options)
    return { ...structuredClone(options), body: Uint8Array.from(options.body ?? []) }
  }
  const subject = parts.ingress({
    inbox: {
      accept: (contract, message, options) => inbox.accept(contract, message, clone(options)),
      acceptBatch: (items) =>
        inbox.acceptBatch(items.map((item) => ({ ...item, options: clone(item.options) }))),
    },
  })
  parts.put({ messageId: 'a', headers: { ...contractHeaders, 'litebus-saga-requests': sagaRequests } })
  await subject.start()
  await parts.clock.advance(1)
  await subject.stop()
  expect(seen).toMatchObject([{ bodyIsValidated: true }])
  expect(await parts.rows()).toMatchObject([{ message: { sagaRequests } }])
})
