import { expect, jest, test } from '@jest/globals'
import { jsonOf, tooLarge } from '../src/features/jobs/output-json.ts'

test.each<unknown>(['é', { a: [1, null, 'é'], skipped: undefined }, { file: Buffer.from('ab') }])(
  'a value of output fits into exactly the bytes of its JSON: %p',
  (value) => {
    const text = JSON.stringify(value)
    const bytes = Buffer.byteLength(text)
    expect([jsonOf(value, bytes), jsonOf(value, bytes - 1)]).toEqual([text, tooLarge])
  },
)

test('a Buffer beyond the limit is not turned into a list', () => {
  const file = Buffer.alloc(1000)
  const toJSON = jest.spyOn(file, 'toJSON')
  expect(jsonOf({ parts: [{ file }] }, 1000)).toBe(tooLarge)
  expect(toJSON).not.toHaveBeenCalled()
})

test('the items beyond the limit are not converted', () => {
  const toJSON = jest.fn(() => 'x'.repeat(100))
  expect(jsonOf(new Array(10_000).fill({ toJSON }), 1000)).toBe(tooLarge)
  expect(toJSON).toHaveBeenCalledTimes(10)
})
