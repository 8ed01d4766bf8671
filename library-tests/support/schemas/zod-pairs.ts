import { Decimal } from 'decimal.js'
import { z } from 'zod'
import * as mini from 'zod/mini'
import { z as zod3 } from 'zod/v3'
import { newId, secret, today, when, type Pair } from './delivery.ts'

/** The pairs that both major versions can express. */
function common(zod: typeof z): Pair[] {
  const a = zod.object({ a: zod.string() })
  const id = zod.string().default(newId)
  const key = zod.string().optional()
  const row = { a: 'x', secret }
  const tagged = (first: z.ZodEnum | z.ZodLiteral, second: z.ZodEnum | z.ZodLiteral) =>
    zod.discriminatedUnion('t', [a.extend({ t: first }), zod.object({ t: second, secret: zod.string() })])
  return [
    ['an extra field', a, row],
    ['a random default', zod.object({ id }), {}],
    ['a partial object with a default', a.extend({ id }).partial(), { a: 'x' }],
    ['an intersection', a.and(zod.object({ b: zod.number().default(2) })), row],
    ['a brand', a.readonly().brand('X'), row],
    ['a union by literals', tagged(zod.literal('a'), zod.literal('b')), { t: 'a', ...row }],
    [
      'a union by enums before a transform',
      tagged(zod.enum(['a', 'c']), zod.enum(['b'])).transform((one) => one),
      { t: 'a', ...row },
    ],
    ['a key from the transform of a field', zod.object({ key: key.transform((one) => one ?? newId()) }), {}],
    [
      'a time from the transform of a field',
      zod.object({
        at: zod
          .date()
          .optional()
          .transform((at) => at ?? today()),
      }),
      {},
    ],
    [
      'a key from the transform of an object',
      a.extend({ key }).transform((one) => ({ ...one, key: one.key ?? newId() })),
      row,
    ],
    [
      'a key that is derived from a default',
      zod.object({ id, key }).transform((one) => ({ key: one.key ?? `key-${one.id}` })),
      {},
    ],
    [
      'a transform that notices an omitted field',
      zod.object({ key }).transform((one) => ({ key: one.key ?? 'none', isNew: one.key === undefined })),
      {},
    ],
    [
      'a key in place of a constant default',
      zod.object({
        key: zod
          .string()
          .default('')
          .transform((one) => one || newId()),
      }),
      {},
    ],
    [
      'a key in place of the empty text',
      zod.object({ key: zod.string().transform((one) => one || newId()) }),
      { key: '' },
    ],
    [
      'a key in place of null',
      zod.object({
        key: zod
          .string()
          .nullable()
          .transform((one) => one ?? newId()),
      }),
      { key: null },
    ],
    ['a key in place of an invalid value', zod.object({ key: zod.string().catch(newId) }), { key: 5 }],
    [
      'a bigint from a slow clock',
      zod.object({ at: zod.bigint().default(() => BigInt(Number(today()))) }),
      {},
    ],
    ['a fallback from a slow clock', zod.object({ at: zod.number().catch(() => Number(today())) }), {}],
    ['a secret that a transform adds', a.transform((one) => ({ ...one, length: secret.length })), row],
    [
      'one item or a list',
      zod.object({ to: zod.preprocess((to) => [to].flat(), zod.array(a)) }),
      { to: row },
    ],
    [
      'a preprocess that renames',
      zod.preprocess((one: { b: string }) => ({ a: one.b }), a),
      { b: 'x', secret },
    ],
    [
      'a preprocess that renames an optional field',
      zod.preprocess((one: { b: string }) => ({ key: one.b }), zod.object({ key })),
      { b: 'x', secret },
    ],
    [
      'a preprocess that unwraps',
      zod.preprocess((one: { data: unknown }) => one.data, zod.array(a)),
      { data: [row, row], secret },
    ],
    [
      'a preprocess that generates a key',
      zod.preprocess((one: object) => ({ a: newId(), ...one }), a),
      { secret },
    ],
    [
      'a preprocess before a decimal',
      zod.preprocess(
        (one) => one,
        a.transform((one) => ({ price: new Decimal(one.a) })),
      ),
      { a: '1.5', secret },
    ],
    [
      'a transform of anything before an object',
      zod
        .unknown()
        .transform((one) => one)
        .pipe(a),
      row,
    ],
  ]
}

const id = z.string().default(newId)
const isoDate = z.codec(z.iso.datetime(), z.date(), {
  decode: (text) => new Date(text),
  encode: (date) => date.toISOString(),
})
const tree: z.ZodType = z.object({
  a: z.string(),
  get children() {
    return z.array(tree).optional()
  },
})
const miniId = mini._default(mini.string(), newId)

export const zod3Pairs = common(zod3 as never)

export const zodPairs: Pair[] = [
  ...common(z),
  ['a codec', z.object({ at: isoDate }), { at: when.toISOString(), secret }],
  ['a codec with a time as its default', z.object({ at: isoDate.default(today) }), {}],
  ['a constant default that its field refuses', z.object({ on: z.stringbool().default(false) }), {}],
  [
    'any JSON',
    z.object({ on: z.stringbool(), data: z.json() }),
    { on: 'yes', data: { x: [1, { y: 2 }] }, secret },
  ],
  [
    'an exclusive union',
    z.xor([z.object({ a: z.string() }), z.object({ b: z.string() })]),
    { a: 'x', secret },
  ],
  ['an exact optional field', z.object({ a: z.string().exactOptional() }), { secret }],
  [
    'a partial record',
    z.partialRecord(z.enum(['a', 'b']), z.object({ n: z.number() })),
    { a: { n: 1, secret } },
  ],
  ['a default in a record with listed keys', z.record(z.enum(['a', 'b']), id), { a: 'x' }],
  ['defaults in a tuple', z.tuple([z.string(), id, id]), ['x']],
  ['defaults in a list', z.array(z.object({ id })), [{}, {}]],
  ['a prefault', z.object({ inner: z.object({ id }).prefault({}) }), {}],
  ['recursion', tree, { a: 'x', children: [{ a: 'y', secret }] }],
  [
    'a schema from JSON Schema',
    z.fromJSONSchema({ type: 'object', properties: { a: { type: 'string', default: 'd' } } }),
    { b: 1 },
  ],
  ['a preprocess of a field', z.object({ n: z.preprocess(Number, z.number()) }), { n: '3', secret }],
  ['zod/mini', mini.object({ id: miniId }), { secret }],
  [
    'the export of zod/mini',
    mini.toJSONSchema(mini.object({ a: mini.string(), id: miniId })),
    { a: 'x', secret },
  ],
]
