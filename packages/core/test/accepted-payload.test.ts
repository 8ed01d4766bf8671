import { expect, test } from '@jest/globals'
import { defineContract } from '../src/index.ts'
import { recordAccepted, restoreAccepted, withGenerated, type Accepted } from '../src/internal.ts'

const contract = defineContract<unknown>({ name: 'booking', version: 1 })
const stored = async (input: unknown, result: unknown) => {
  const encoded = { version: 1, body: JSON.stringify(input) }
  const accepted = JSON.parse(JSON.stringify(await recordAccepted(contract, encoded, result))) as Accepted
  return { accepted, restored: await restoreAccepted(contract, encoded, accepted) }
}

test.each([
  [new Date(5)],
  [10n ** 30n],
  [[undefined, Number.NaN, -Infinity, null, '', ['date', 5]]],
  [new Map([[new Date(1), new Set([1n])]])],
  [{ bytes: Buffer.from([0, 255]), nested: { list: [{}] } }],
  [JSON.parse('{"__proto__":{"isAdmin":true}}') as unknown],
])('the result %p of a schema is restored', async (result) => {
  expect((await stored('input', result)).restored).toStrictEqual({ message: result })
})

test('a result that equals its input takes no space', async () => {
  const input = { text: 'x'.repeat(1000) }
  expect(await stored(input, input)).toEqual({ accepted: {}, restored: { message: input } })
})

test('a result with an instance of a class is not restored, but keeps its generated members', async () => {
  const { accepted, restored } = await stored({ url: 'a:b' }, { url: new URL('a:b'), id: 'first' })
  expect(restored).toBeUndefined()
  expect(withGenerated(Object.freeze({ url: 'new', id: 'second' }), accepted)).toEqual({
    url: 'new',
    id: 'first',
  })
})
