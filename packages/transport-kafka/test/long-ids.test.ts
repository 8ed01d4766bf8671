import { expect, it } from '@jest/globals'
import { readDelivery } from '../src/consuming/delivery-facts.ts'

it('identifies a republish by the hash of an id that is too long for an inbox', () => {
  const headers = { 'litebus-message-id': 'x'.repeat(401) }
  const place = { source: 'orders', partition: 0, handedOut: 1, retry: undefined, mayBeFormer: false }
  const [first, second] = [1n, 2n].map(
    (offset) => readDelivery({ offset, key: null, value: null, headers, timestampMs: 0 }, place).identity,
  )
  expect(second).toBe(first)
})
