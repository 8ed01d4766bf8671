import { expect, it } from '@jest/globals'
import { readDelivery } from '../src/delivery-facts.ts'
import { writeTable } from '../src/typed-headers.ts'

it.each([
  [2 ** 60, { '!': 'long', value: 2n ** 60n }],
  [-(2 ** 63), { '!': 'long', value: -(2n ** 63n) }],
  [2 ** 63, { '!': 'double', value: 2 ** 63 }],
  [0.5, { '!': 'double', value: 0.5 }],
])('writes %d as an integer where 64 bits hold it', (value, written) => {
  expect(writeTable({ value })).toEqual({ value: written })
})

it('omits an integer that the client may have rounded, and keeps the other numbers', () => {
  const rounded = Number(9_007_199_254_740_993n)
  const headers = { id: rounded, nested: [-rounded, 1], safe: Number.MAX_SAFE_INTEGER, float: 1e30 }
  const { message } = readDelivery({ properties: { headers }, fields: {} } as never, 'orders', 'classic')
  expect(message.headers).toStrictEqual({ safe: Number.MAX_SAFE_INTEGER, float: 1e30 })
  expect(message.inexactHeaders).toEqual(['id', 'nested'])
})
