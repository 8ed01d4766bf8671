/* Ids and digests are derived from the forms `input` and `declared`. The expected texts are those of release 3.0. */
import { expect, it, jest } from '@jest/globals'
import { defineContract } from '@litebus/core'
import { encodePayload } from '@litebus/core/internal'
import * as yup from 'yup'
import { z } from 'zod'

const at = new Date('2027-01-01')
const plain = '{"at":"2027-01-01T00:00:00.000Z"}'
const noted = '{"at":"2027-01-01T00:00:00.000Z","$litebus":{"at":"Date"}}'
let count = 0n

async function formsOf(schema: object, payload: object) {
  const contract = defineContract({ name: 'charge', version: 1, schema: schema as never })
  const { input, declared, body } = await encodePayload(contract, payload as never)
  return [input, declared, body].map((form) => Buffer.from(form).toString())
}

it.each([
  ['a constant bigint', z.bigint().default(0n), plain],
  ['a constant date', z.date().default(new Date(0)), plain],
  ['a constant set', z.set(z.string()).default(new Set()), plain],
  [
    'the date of a transform',
    z
      .date()
      .optional()
      .transform((given) => given ?? new Date()),
    plain,
  ],
  ['the current time', z.date().default(() => new Date()), noted],
  ['the time as a bigint', z.bigint().default(() => BigInt(Date.now())), noted],
  ['a new bigint', z.bigint().default(() => (count += 1n)), noted],
])('a send with a coerced date keeps its identity if its schema generates %s', async (_, made, identity) => {
  const [input, declared, body] = await formsOf(z.object({ at: z.coerce.date(), made }), { at })
  expect([input, declared]).toEqual([identity, identity])
  expect(JSON.parse(body ?? '')).toHaveProperty('made')
})

it.each([1, 2, 3, 4, 5, 6, 7, 8, 9, 10])(
  'a default from the clock is stored beside an ignored field, if the clock moves after %i readings',
  async (readings) => {
    const now = jest.fn(() => new Date(now.mock.calls.length > readings ? 2000 : 1000))
    const schema = yup.object({ name: yup.string(), made: yup.date().default(now) }).noUnknown()
    const [, , body = ''] = await formsOf(schema, { name: 'Ann', hash: 'secret' })
    expect(Object.keys(JSON.parse(body))).toEqual(['name', 'made'])
  },
)
