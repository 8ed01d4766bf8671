/* What a send stores, or refuses, where the handler's value alone would not show a fault. */
import { expect, test } from '@jest/globals'
import { createTestBus } from '@litebus/bus/testing'
import { defineContract, defineHandler, silentLogger as logger } from '@litebus/core'
import { type } from 'arktype'
import { Schema as S } from 'effect-3'
import * as yup from 'yup'
import { z } from 'zod'
import { deliver, newId, secret, type Schema } from '../../support/schemas/delivery.ts'

test.each<[string, Schema, object]>([
  ['the new name of a renamed field', yup.object({ orderId: yup.string() }).camelCase(), { order_id: 'x' }],
  [
    'a setting that a preprocess adds',
    z.preprocess((one: object) => ({ ...one, token: secret }), z.object({ token: z.string() })),
    {},
  ],
  [
    'a constant in place of null',
    z.object({
      n: z
        .number()
        .nullable()
        .transform((n) => n ?? 0),
    }),
    { n: null },
  ],
  ['a fallback that its field refuses', z.object({ n: z.number().min(1).catch(0) }), {}],
])('a body does not gain %s', async (_, schema, payload) => {
  expect((await deliver(schema, payload)).body).toBe(JSON.stringify(payload))
})

test('a record with hundreds of keys keeps them all when its schema makes a map of it', async () => {
  const schema = S.standardSchemaV1(S.ReadonlyMapFromRecord({ key: S.String, value: S.Number }))
  const payload = Object.fromEntries(Array.from({ length: 600 }, (_, n) => [`key${String(n)}`, n]))
  expect(JSON.parse((await deliver(schema, payload)).body)).toEqual(payload)
})

test('a field is kept if ArkType passes it to a closure', async () => {
  const schema = type({ a: 'string' }).pipe((one) => ({
    get: (name: string): unknown => Reflect.get(one, name),
  }))
  expect((await deliver(schema, { a: 'x', b: 2 })).body).toBe('{"a":"x","b":2}')
})

test('a send throws if the result cannot show whether a field is needed', async () => {
  const schema = S.standardSchemaV1(
    S.Struct({ login: S.Redacted(S.Struct({ token: S.optional(S.String) })) }),
  )
  await expect(deliver(schema, { login: { token: 't' } })).rejects.toThrow(
    'whether it needs message.login.token',
  )
})

test('each send throws for a default from the clock that its field does not accept, and none for a constant', async () => {
  const digits = z.string().transform(Number)
  const schema = z.object({ at: digits.default(Date.now) })
  for (let send = 0; send < 5; send++)
    await expect(deliver(schema, {})).rejects.toThrow('generates message.at anew')
  const { found, expected } = await deliver(
    z.object({ id: z.string().default(newId), n: digits.default(5) }),
    {},
  )
  expect(found).toEqual(expected)
})

test('a recurring timer refuses a random default of any library, and leaves a time to each tick', async () => {
  const schema = yup.object({ id: yup.string().default(newId), at: yup.number().default(Date.now) })
  const contract = defineContract<unknown>({ name: 'tick', version: 1, schema })
  await using bus = await createTestBus({
    logger,
    handlers: [defineHandler({ contract, handle: () => undefined })],
  })
  const series = { key: 'k', everyMs: 60_000, missed: 'once' } as const
  await expect(bus.scheduleRecurring(contract, {}, series)).rejects.toThrow('expected message.id')
  await expect(bus.scheduleRecurring(contract, { id: 'own' }, series)).resolves.toBeDefined()
})
