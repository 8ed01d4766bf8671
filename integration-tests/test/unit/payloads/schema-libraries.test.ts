/* The lowest and the newest version of each library whose declarations LiteBus reads. */
import { randomUUID } from 'node:crypto'
import { describe, expect, it } from '@jest/globals'
import { defineContract, jsonSerializer, type MessageContract } from '@litebus/core'
import { encodeMessage } from '@litebus/core/internal'
import { type } from 'arktype'
import { type as arkType2 } from 'arktype-2'
import * as valibot from 'valibot'
import * as valibot1 from 'valibot-1.0'
import { z as zod } from 'zod'
import { z as zod3 } from 'zod-3'
import { z as zod4 } from 'zod-4.0'
import * as mini from 'zod/mini'

type Schema = NonNullable<MessageContract<unknown>['schema']>
/** A schema, a payload, and what has to be stored of it. */
type Case = [title: string, schema: Schema, payload: unknown, stored: unknown]

const stored = async (schema: Schema, message: unknown) =>
  jsonSerializer.deserialize(await encodeMessage(defineContract({ name: 'a', version: 1, schema }), message))

const row = { id: '7', secret: 1 }
const id = { id: '7' }
const uuid = { id: expect.stringMatching(/^[0-9a-f-]{36}$/) }
const typed = { at: new Date(0), n: 1n }
/** Reads none of its input today, and might tomorrow. */
const hide = () => 'hidden'

function ofZod(z: typeof zod): Case[] {
  const user = z.object({ id: z.string() })
  const tree: zod.ZodType = z.lazy(() => z.object({ id: z.string(), children: z.array(tree).optional() }))
  const tagged = z.discriminatedUnion('kind', [
    z.object({ kind: z.literal('a'), id: z.string().default(() => randomUUID()) }),
    z.object({ kind: z.literal('b'), secret: z.number() }),
  ])
  const generated = z.string().default(() => randomUUID())
  return [
    ['an object', user, row, id],
    ['types', z.object({ at: z.date(), n: z.bigint() }), { ...typed, secret: 1 }, typed],
    ['a transform', user.transform(hide), row, id],
    ['a field that becomes nothing', z.object({ id: z.string().transform(() => undefined) }), row, id],
    ['wrappers', user.refine(Boolean).brand('b').readonly().nullable().optional().catch(null), row, id],
    ['a loose object', user.catchall(z.unknown()).transform(hide), row, row],
    ['other fields', z.object({}).catchall(user).transform(hide), { a: row }, { a: id }],
    ['a record', z.record(z.string().trim(), user), { ' a': row }, { ' a': id }],
    ['a coerced key', z.record(z.coerce.number(), user.or(z.object({}))), { '01': row }, { '01': id }],
    ['a tuple', z.tuple([user]).rest(user).transform(hide), [row, row], [id, id]],
    ['a set', z.set(user), new Set([row]), new Set([id])],
    ['a map', z.map(user, user), new Map([[row, row]]), new Map([[id, id]])],
    ['a union', z.union([user, z.object({ secret: z.number() })]), row, id],
    ['a union with a date', z.union([user, z.date()]), typed.at, typed.at],
    ['a discriminated union', tagged.transform(hide), { kind: 'a', secret: 1 }, { kind: 'a', ...uuid }],
    [
      'an intersection',
      user.and(z.object({ n: z.bigint() })).transform(hide),
      { ...row, n: 1n },
      { ...id, n: 1n },
    ],
    ['recursion', tree.transform(hide), { ...row, children: [row] }, { ...id, children: [id] }],
    ['a pipe from anything', z.unknown().pipe(user), row, id],
    ['a transform of anything', z.unknown().transform(hide), row, row],
    [
      'a renamed preprocess',
      z.object({ a: z.preprocess((one) => one, user) }).transform(hide),
      { a: id },
      { a: id },
    ],
    ['a default before a transform', z.object({ id: generated.transform(hide) }), {}, uuid],
    [
      'an omitted field that becomes a value which it refuses',
      z.object({ id: z.number().optional().transform(hide) }),
      {},
      {},
    ],
  ]
}

function ofValibot(v: typeof valibot): Case[] {
  const user = v.object({ id: v.string() })
  const hidden = (schema: valibot.GenericSchema) => v.pipe(schema, v.transform(hide))
  const tree: valibot.GenericSchema = v.lazy(() =>
    v.object({ id: v.string(), children: v.optional(v.array(tree)) }),
  )
  const generated = v.optional(v.string(), () => randomUUID())
  const tagged = v.variant('kind', [
    v.object({ kind: v.literal('a'), id: generated }),
    v.object({ kind: v.literal('b'), secret: v.number() }),
  ])
  return [
    ['an object', user, row, id],
    ['types', v.object({ at: v.date(), n: v.bigint() }), { ...typed, secret: 1 }, typed],
    ['a transform', hidden(user), row, id],
    [
      'wrappers',
      v.fallback(
        v.nullish(
          v.pipe(
            user,
            v.check(({ id }) => id !== ''),
            v.readonly(),
          ),
        ),
        null,
      ),
      row,
      id,
    ],
    ['a loose object', hidden(v.looseObject({ id: v.string() })), row, row],
    ['other fields', hidden(v.objectWithRest({}, user)), { a: row }, { a: id }],
    ['a record', v.record(v.pipe(v.string(), v.trim()), user), { ' a': row }, { ' a': id }],
    ['a tuple', v.tuple([user]), [row, 'secret'], [id]],
    ['a set', v.set(user), new Set([row]), new Set([id])],
    ['a map', v.map(user, user), new Map([[row, row]]), new Map([[id, id]])],
    ['a union', v.union([user, v.object({ secret: v.number() })]), row, id],
    ['a variant', hidden(tagged), { kind: 'a', secret: 1 }, { kind: 'a', ...uuid }],
    [
      'an intersection',
      hidden(v.intersect([user, v.object({ n: v.bigint() })])),
      { ...row, n: 1n },
      { ...id, n: 1n },
    ],
    ['recursion', hidden(tree), { ...row, children: [row] }, { ...id, children: [id] }],
    [
      'a schema that its input chooses',
      hidden(v.lazy((one) => ('id' in (one as object) ? user : v.any()))),
      row,
      id,
    ],
    ['a pipe from anything', v.pipe(v.unknown(), user), row, id],
    ['a transform of anything', hidden(v.unknown()), row, row],
    ['a default before a transform', v.object({ id: hidden(generated) }), {}, uuid],
    [
      'a default within a default',
      v.object({ a: v.optional(v.object({ id: generated }), {}) }),
      {},
      { a: uuid },
    ],
    [
      'an asynchronous default',
      v.pipeAsync(
        v.objectAsync({ id: v.optionalAsync(v.string(), () => Promise.resolve(randomUUID())) }),
        v.transform(hide),
      ),
      {},
      uuid,
    ],
  ]
}

function ofArkType(define: typeof type): Case[] {
  const user = define({ '+': 'delete', id: 'string' })
  return [
    ['an object that deletes', user, { ...row }, id],
    ['an object that keeps', define({ id: 'string', n: 'number = 1' }), { ...row }, { ...row, n: 1 }],
    ['types', define({ '+': 'delete', at: 'Date', n: 'bigint' }), { ...typed, secret: 1 }, typed],
    ['a morph', user.pipe(hide), { ...row }, id],
    ['a list', user.array().pipe(hide), [{ ...row }], [id]],
    ['a record', define({ '[string]': user }), { a: { ...row } }, { a: id }],
    ['a morph of anything', define('unknown').pipe(hide), row, row],
    ['a default', define({ id: define.string.default(() => randomUUID()) }), {}, uuid],
  ]
}

const miniUser = mini.object({ id: mini._default(mini.string(), () => randomUUID()) })

describe.each<[string, Case[]]>([
  ['zod 3.24', ofZod(zod3 as never)],
  ['zod 4.0', ofZod(zod4 as never)],
  ['zod', ofZod(zod)],
  ['zod/mini', [['a transform', mini.pipe(miniUser, mini.transform(hide)), { secret: 1 }, uuid]]],
  ['valibot 1.0', ofValibot(valibot1 as never)],
  ['valibot', ofValibot(valibot)],
  ['ArkType 2.1', ofArkType(arkType2 as never)],
  ['ArkType', ofArkType(type)],
])('%s', (_, cases) => {
  it.each(cases)(
    'has exactly the declared fields stored with %s',
    async (_title, schema, payload, expected) => {
      expect(await stored(schema, payload)).toEqual(expected)
    },
  )
})

it.each([
  ['zod 3.24', zod3 as never as typeof zod],
  ['zod', zod],
])('the code of a schema in %s gets only the payload and its defaults', async (_, z) => {
  const seen = new Set<unknown>()
  const noted = (value: unknown) => (seen.add(value), `made of ${String(value)}`)
  const schema = z
    .object({ price: z.any().transform(noted), unit: z.string().default('kg').transform(noted) })
    .transform(({ price }) => ({ cost: price }))
  expect(await stored(schema, { price: 80, secret: 1 })).toEqual({ price: 80, unit: 'kg' })
  expect([...seen]).toEqual([80, 'kg'])
})
