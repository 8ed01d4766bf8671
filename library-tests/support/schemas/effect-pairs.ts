import { Effect, Schema as S } from 'effect'
import { Schema as S3 } from 'effect-3'
import { newId, secret, today, when, type Pair } from './delivery.ts'

const row = { a: 'x', secret }
const third = S3.standardSchemaV1

class Order3 extends S3.Class<Order3>('Order')({ a: S3.String }) {}

export const effect3Pairs: Pair[] = [
  ['a date from text', third(S3.Struct({ a: S3.String, at: S3.Date })), { a: 'x', at: when.toISOString() }],
  ['an extra field', third(S3.Struct({ a: S3.String })), row],
  [
    'a renamed field',
    third(S3.Struct({ orderId: S3.propertySignature(S3.String).pipe(S3.fromKey('order_id')) })),
    { order_id: 'x', secret },
  ],
  [
    'an option',
    third(S3.Struct({ a: S3.OptionFromNullOr(S3.Struct({ n: S3.Number })) })),
    { a: { n: 1, secret } },
  ],
  [
    'a map from a record',
    third(S3.Struct({ a: S3.ReadonlyMapFromRecord({ key: S3.String, value: S3.Number }) })),
    { a: { x: 1, y: 2 } },
  ],
  ['a class', third(Order3), row],
  ['a random default', third(S3.Struct({ id: S3.optionalWith(S3.String, { default: newId }) })), {}],
  [
    'a time as the default of a text',
    third(S3.Struct({ at: S3.optionalWith(S3.Date, { default: today }) })),
    {},
  ],
]

class Order extends S.Class<Order>('Order')({ a: S.String }) {}

/** Each call makes new schemas, since the wrappers of Effect change the schema that they get. */
const pairs = (): (readonly [string, S.Codec<unknown, unknown>, unknown])[] => [
  ['a date', S.Struct({ a: S.String, at: S.Date }), { a: 'x', at: when }],
  ['an extra field', S.Struct({ a: S.String }), row],
  [
    'a renamed field',
    S.Struct({ orderId: S.String }).pipe(S.encodeKeys({ orderId: 'order_id' })),
    { order_id: 'x', secret },
  ],
  ['an option', S.Struct({ a: S.OptionFromNullOr(S.Struct({ n: S.Number })) }), { a: { n: 1, secret } }],
  ['a class', S.Struct({ order: Order }), { order: row }],
  [
    'a random default',
    S.Struct({ id: S.String.pipe(S.withDecodingDefault(Effect.sync(newId))) }),
    { secret },
  ],
  [
    'a default from a slow clock',
    S.Struct({ at: S.Number.pipe(S.withDecodingDefault(Effect.sync(() => Number(today())))) }),
    {},
  ],
]

export const effectPairs = pairs().map(([title, schema, payload]): Pair => [
  title,
  S.toStandardSchemaV1(schema),
  payload,
])

export const exportedEffectPairs = pairs().map(([title, schema, payload]): Pair => [
  title,
  S.toStandardSchemaV1(S.toStandardJSONSchemaV1(schema)),
  payload,
])
