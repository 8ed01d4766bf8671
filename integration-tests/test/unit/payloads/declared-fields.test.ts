import { randomUUID } from 'node:crypto'
import { deserialize, serialize } from 'node:v8'
import { describe, expect, it, jest } from '@jest/globals'
import {
  defineContract,
  silentLogger as logger,
  jsonSerializer,
  type MessageContract,
  type PayloadSerializer,
} from '@litebus/core'
import { createOutbox } from '@litebus/outbox'
import { memoryStorage } from '@litebus/storage-memory'
import { type } from 'arktype'
import * as v from 'valibot'
import { z } from 'zod'

type Schema = NonNullable<MessageContract<unknown>['schema']>

/** Sends a message, and returns the body that would be published. */
async function stored(
  schema: Schema,
  message: unknown,
  { serializer }: { serializer?: PayloadSerializer } = {},
) {
  const contract = defineContract({ name: 'placed', version: 1, schema, ...(serializer && { serializer }) })
  const store = memoryStorage().outbox
  await createOutbox({ store, contracts: [contract], logger }).enqueue(contract, message)
  const { records } = await store.query({})
  return (serializer ?? jsonSerializer).deserialize(Buffer.from(records[0]?.message.body ?? []))
}

const user = z.object({ id: z.string() })
const row = Object.freeze({ id: '7', passwordHash: 'secret' })
const uuid = expect.stringMatching(/^[0-9a-f-]{36}$/)
const withId = z.object({ id: z.string().default(() => randomUUID()) })
const columns = Array.from({ length: 100 }, (_, n) => `column_${String(n)}`)

class Account {
  readonly #id: unknown
  constructor(id: unknown) {
    this.#id = id
  }
  get id() {
    return this.#id
  }
}

class Bag {
  readonly #fields: Record<string, unknown>
  constructor(fields: Record<string, unknown>) {
    this.#fields = fields
  }
  get(name: string) {
    return this.#fields[name]
  }
}

class Entity {
  id = '7'
  passwordHash = 'secret'
  save() {}
}

describe('a stored payload', () => {
  it.each<[string, Schema, unknown, unknown]>([
    ['zod', user, row, { id: '7' }],
    ['valibot', v.object({ id: v.string() }), row, { id: '7' }],
    ['ArkType', type({ '+': 'delete', id: 'string' }), { ...row }, { id: '7' }],
    ['an asynchronous schema', user.refine(() => Promise.resolve(true)), row, { id: '7' }],
    ['a list', z.array(user), [row, { id: '8' }], [{ id: '7' }, { id: '8' }]],
    ['an entity of an ORM', user, new Entity(), { id: '7' }],
    ['a model with toJSON', user, { id: '7', toJSON: () => row }, { id: '7' }],
    ['values that need notes', user, { ...row, at: new Date(), roles: new Set([1]) }, { id: '7' }],
    ['inherited names', user, JSON.parse('{"id":"7","constructor":1,"__proto__":2}'), { id: '7' }],
    [
      'a transform to an object with private fields',
      z.object({ id: z.unknown().optional() }).transform(({ id }) => new Account(id)),
      row,
      { id: '7' },
    ],
    [
      'a result that contains itself',
      user.transform((one) => Object.assign(one, { children: [{ parent: one }, { parent: one }] })),
      row,
      { id: '7' },
    ],
    [
      'a transform to an object that hides its fields',
      user.transform((one) => new Bag(one)),
      row,
      { id: '7' },
    ],
    [
      'ArkType, beside a field that becomes such an object',
      type({ '+': 'delete', id: type.string.pipe((id) => new Bag({ id })) }),
      { ...row },
      { id: '7' },
    ],
    [
      'such a transform, if no declared field is given',
      z.object({ locale: z.string().optional() }).transform((one) => new Bag(one)),
      row,
      {},
    ],
    ['a transform to text', user.transform(({ id }) => id), row, { id: '7' }],
    ['a transform that adds a secret', user.transform((one) => ({ ...one, key: 'k' })), row, { id: '7' }],
    [
      'a renamed object',
      z.object({ user_row: user }).transform(({ user_row }) => ({ user: user_row })),
      { user_row: row, other: 1 },
      { user_row: { id: '7' } },
    ],
    [
      'a declared field that a transform drops',
      user.extend({ note: z.string().optional() }).transform(({ id }) => ({ id })),
      { ...row, note: 'n' },
      { id: '7', note: 'n' },
    ],
    [
      'a hundred renamed fields of any type',
      z.object(Object.fromEntries(columns.map((name) => [name, z.unknown()]))).transform(Object.values),
      { passwordHash: 'secret', ...Object.fromEntries(columns.map((name) => [name, 1])) },
      Object.fromEntries(columns.map((name) => [name, 1])),
    ],
    [
      'a transform that reads the clock',
      user.transform((one) => ({ ...one, readAt: performance.timeOrigin + performance.now() })),
      row,
      { id: '7' },
    ],
  ])('has only the declared fields with %s', async (_, schema, message, expected) => {
    expect(await stored(schema, message)).toEqual(expected)
  })

  const anyFields = z.record(z.string(), z.unknown())

  it.each<[string, Schema]>([
    ['private fields', z.object({ style: anyFields.transform((one) => new Bag(one)) })],
    [
      'private fields, unread',
      z.object({ style: z.custom<Record<string, unknown>>().transform((one) => new Bag(one)) }),
    ],
    [
      'an object that redacts itself',
      z.object({
        style: anyFields.transform((one) =>
          Object.assign(new Bag(one), { toJSON: () => 'hidden', [Symbol.toStringTag]: 'Bag' }),
        ),
      }),
    ],
    ['a loose object', z.looseObject({}).transform((one) => new Bag(one))],
    ['a renamed list', z.object({ style: anyFields }).transform(({ style }) => ({ all: [new Bag(style)] }))],
    [
      'a closure',
      z.object({ style: anyFields }).transform(({ style }) => ({ get: (key: string) => style[key] })),
    ],
    [
      'valibot',
      v.object({
        style: v.pipe(
          v.record(v.string(), v.unknown()),
          v.transform((one) => new Bag(one)),
        ),
      }),
    ],
  ])('keeps the fields that a transform hides in %s', async (_, schema) => {
    expect(await stored(schema, { style: { color: 'red' } })).toEqual({ style: { color: 'red' } })
  })

  it('has only the declared fields with a custom serializer', async () => {
    const serializer = { contentType: 'application/x-v8', serialize, deserialize }
    expect(await stored(user, new Entity(), { serializer })).toEqual({ id: '7' })
    const schema = withId.extend({ count: z.bigint() })
    expect(await stored(schema, { count: 1n, passwordHash: 'secret' }, { serializer })).toEqual({
      id: uuid,
      count: 1n,
    })
  })

  it('keeps the fields that a loose schema passes on', async () => {
    expect(await stored(user.loose(), row)).toEqual(row)
  })

  it.each<[string, Schema, unknown, unknown]>([
    ['zod', withId, { passwordHash: 'secret' }, { id: uuid }],
    ['valibot', v.object({ id: v.optional(v.string(), () => randomUUID()) }), {}, { id: uuid }],
    ['ArkType', type({ id: type.string.default(() => randomUUID()) }), {}, { id: uuid }],
    ['an undefined field', withId, { id: undefined }, { id: uuid }],
    ['a list', z.array(withId), [{}, { id: 'own' }, {}], [{ id: uuid }, { id: 'own' }, { id: uuid }]],
    ['a field of any type', z.object({ id: z.any().default(() => randomUUID()) }), {}, { id: uuid }],
    ['a date', z.object({ at: z.coerce.date().default(() => new Date()) }), {}, { at: expect.any(String) }],
    [
      'a constant that needs notes beside it',
      withId.extend({ count: z.bigint().default(1n), tags: z.set(z.string()).default(new Set()) }),
      {},
      { id: uuid, count: 1n, tags: new Set() },
    ],
    ['a transform that renames it', withId.transform(({ id }) => ({ paymentId: id })), {}, { id: uuid }],
    ['z.date()', z.object({ at: z.date().default(() => new Date()) }), {}, { at: expect.any(Date) }],
    [
      'ArkType and a date',
      type({ at: type('Date').default(() => new Date()) }),
      {},
      { at: expect.any(Date) },
    ],
    ['z.preprocess', z.preprocess((one) => one, withId), {}, { id: uuid }],
    [
      'a union',
      z.union([withId.extend({ a: z.int() }), withId.extend({ b: z.int() })]),
      { b: 1 },
      { b: 1, id: uuid },
    ],
  ])('has the generated default with %s', async (_, schema, message, expected) => {
    expect(await stored(schema, message)).toEqual(expected)
  })

  it.each<[string, Schema]>([
    [
      'message.id',
      z.object({
        id: z
          .string()
          .transform((id) => `pay-${id}`)
          .default(() => randomUUID()),
      }),
    ],
    ['message.at', z.object({ at: z.string().transform(Number).default(Math.random) })],
    ['message.id', z.union([withId, withId.extend({ b: z.int() })]).transform(({ id }) => ({ key: id }))],
    ['message.id', type({ id: type.string.default(() => randomUUID()) }).pipe(({ id }) => ({ key: id }))],
  ])('is refused if each reader would generate another %s', async (path, schema) => {
    await expect(stored(schema, {})).rejects.toThrow(`generates ${path} anew`)
  })

  it('is not refused if the clock moves between two validations of a schema that derives an age', async () => {
    let now = 5000
    using scope = new DisposableStack()
    scope.use(jest.spyOn(Date, 'now').mockImplementation(() => now))
    for (let movesAt = 1; movesAt <= 8; movesAt++) {
      let validations = 0
      const schema = z.object({ at: z.number() }).transform(({ at }) => {
        if (++validations === movesAt) now += 1
        return { at, ageMs: Date.now() - at }
      })
      expect(await stored(schema, { at: 1000 })).toEqual({ at: 1000 })
    }
  })

  const handWritten: Schema = {
    '~standard': {
      version: 1,
      vendor: 'test',
      validate: (one) => ({ value: { id: (one as typeof row).id } }),
    },
  }

  it.each<[string, Schema]>([
    ['z.preprocess', z.preprocess((one) => one, user)],
    ['a schema of another library', handWritten],
  ])('lacks a field without which %s gives the same result', async (_, schema) => {
    expect(await stored(schema, row)).toEqual({ id: '7' })
  })

  it('is taken at the call, also with an asynchronous schema', async () => {
    const message = { ...row, id: 'first' }
    const sending = stored(
      user.refine(() => Promise.resolve(true)),
      message,
    )
    message.id = 'second'
    expect(await sending).toEqual({ id: 'first' })
  })
})
