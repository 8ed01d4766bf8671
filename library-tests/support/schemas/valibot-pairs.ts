import { toStandardJsonSchema } from '@valibot/to-json-schema'
import * as v from 'valibot'
import { newId, secret, today, when, type Pair } from './delivery.ts'

const a = v.object({ a: v.string() })
const id = v.optional(v.string(), newId)
const row = { a: 'x', secret }

const pairs: (readonly [string, v.GenericSchema, unknown])[] = [
  ['a random default', v.object({ id }), { secret }],
  [
    'a trimmed text beside a default',
    v.object({ a: v.pipe(v.string(), v.trim()), id }),
    { a: ' x ', secret },
  ],
  ['a date beside a default', v.object({ at: v.date(), id }), { at: when, secret }],
  ['a time as a default', v.object({ at: v.optional(v.date(), today) }), {}],
  [
    'a variant',
    v.variant('t', [v.object({ t: v.literal('a') }), v.object({ t: v.literal('b'), secret: v.string() })]),
    { t: 'a', secret },
  ],
  ['an intersection', v.intersect([a, v.object({ id })]), row],
  ['a default for null', v.object({ id: v.nullable(v.string(), newId) }), { id: null }],
  ['a default for null or nothing', v.object({ id: v.nullish(v.string(), newId) }), { id: null }],
  [
    'a message and a configuration',
    v.message(v.config(v.object({ id }), { abortEarly: true }), 'm'),
    { secret },
  ],
  ['picked fields', v.pick(v.object({ a: v.string(), secret: v.string() }), ['a']), row],
  [
    'a key from a transform',
    v.pipe(
      v.object({ key: v.optional(v.string()) }),
      v.transform(({ key }) => ({ key: key ?? newId() })),
    ),
    {},
  ],
  [
    'a transform that collects the other fields',
    v.pipe(
      v.looseObject(a.entries),
      v.transform(({ a, ...rest }) => ({ a, rest })),
    ),
    { a: 'x', b: 2 },
  ],
  [
    'a transform of anything before an object',
    v.pipe(
      v.unknown(),
      v.transform((one) => ({ a: (one as { b: string }).b })),
      a,
    ),
    { b: 'x', secret },
  ],
]

export const valibotPairs: Pair[] = [
  ...pairs,
  ['a time as the default for null', v.object({ at: v.nullable(v.date(), today) }), { at: null }],
  ['a default in a tuple', v.tuple([v.string(), id]), ['x']],
  ['a cache', v.cache(a), row],
]

/** The wrapper hides the structure of a schema. */
export const wrappedValibotPairs = pairs.map(([title, schema, payload]): Pair => [
  title,
  toStandardJsonSchema(schema),
  payload,
])
