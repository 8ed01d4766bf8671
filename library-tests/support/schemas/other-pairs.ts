import vine from '@vinejs/vine'
import { type } from 'arktype'
import Joi from 'joi'
import * as yup from 'yup'
import { newId, secret, today, when, type Pair } from './delivery.ts'

const row = { a: 'x', secret }

/** Only its getter shows what it has taken from a payload. */
class Discount {
  readonly #percent: unknown
  constructor(fields: object) {
    this.#percent = Reflect.get(fields, 'percent')
  }
  get percent(): unknown {
    return this.#percent
  }
}

export const arkTypePairs: Pair[] = [
  ['an extra field that is kept', type({ a: 'string' }), row],
  ['an extra field that is deleted', type({ '+': 'delete', a: 'string', at: 'Date' }), { ...row, at: when }],
  ['a random default', type({ id: type.string.default(newId) }), {}],
  ['a time as a default', type({ at: type.Date.default(today) }), {}],
  [
    'parsed texts',
    type({ at: 'string.date.parse', n: 'string.numeric.parse' }),
    { at: when.toISOString(), n: '3' },
  ],
  [
    'a pipe that reads an undeclared field',
    type({ a: 'string' }).pipe((one) => ({ n: Reflect.get(one, 'b') as unknown })),
    { ...row, b: 2 },
  ],
  [
    'a pipe that collects the other fields',
    type({ a: 'string' }).pipe(({ a, ...rest }) => ({ a, rest })),
    { a: 'x', b: 2, c: { d: 3 } },
  ],
  ['a pipe that drops the other fields', type({ a: 'string' }).pipe(({ a }) => ({ b: a })), row],
  [
    'a pipe into a private field',
    type({ a: 'string' }).pipe((one) => new Discount(one)),
    { ...row, percent: 80 },
  ],
  ['a key from a pipe', type({ 'key?': 'string' }).pipe(({ key }) => ({ key: key ?? newId() })), {}],
]

export const yupPairs: Pair[] = [
  [
    'an extra field that is kept',
    yup.object({ a: yup.string().required(), at: yup.date() }),
    { ...row, at: when },
  ],
  ['an extra field that is stripped', yup.object({ a: yup.string().required() }).stripUnknown(), row],
  ['a stripped field', yup.object({ a: yup.string(), secret: yup.string().strip() }), row],
  [
    'renamed fields',
    yup
      .object({ orderId: yup.string().required(), id: yup.string().default(newId) })
      .camelCase()
      .stripUnknown(),
    { order_id: 'x', secret },
  ],
  ['a random default', yup.object({ id: yup.string().default(newId) }), {}],
  [
    'a random default in each row',
    yup.array(yup.object({ id: yup.string().default(newId) }).stripUnknown()),
    [{ secret }, {}],
  ],
  ['a time as a default', yup.object({ at: yup.date().default(today), b: yup.number() }), { b: 1 }],
  [
    'a default in an omitted object',
    yup.object({ inner: yup.object({ id: yup.string().default(newId) }) }),
    {},
  ],
]

const a = Joi.string()

export const joiPairs: Pair[] = [
  ['a constant default', Joi.object({ a, at: Joi.date(), n: Joi.number().default(1) }), { a: 'x', at: when }],
  ['an extra field that is kept', Joi.object({ a }).unknown(), row],
  ['an extra field that is stripped', Joi.object({ a }).options({ stripUnknown: true }), row],
  ['a renamed field', Joi.object({ orderId: a }).rename('order_id', 'orderId'), { order_id: 'x' }],
  [
    'a renamed required field',
    Joi.object({ orderId: a.required() }).rename('order_id', 'orderId').options({ stripUnknown: true }),
    { order_id: 'x', secret },
  ],
  ['a random default', Joi.object({ id: a.default(newId) }), {}],
  ['a time as a default', Joi.object({ at: Joi.date().default(today) }), {}],
  [
    'a conditional field',
    Joi.object({
      t: a,
      card: Joi.when('t', { is: 'card', then: Joi.object({ a }), otherwise: Joi.forbidden() }),
    }),
    { t: 'card', card: { a: '1' } },
  ],
  [
    'a condition that adds a field',
    Joi.object({ t: a }).when('.t', { is: 'card', then: Joi.object({ amount: Joi.number() }) }),
    { t: 'card', amount: '12' },
  ],
  ['a pattern that converts', Joi.object({ a }).pattern(/^n_/u, Joi.number()), { a: 'x', n_1: '12' }],
  [
    'one item or a list',
    Joi.object({
      a: Joi.array()
        .items(Joi.object({ n: Joi.number() }))
        .single(),
    }),
    { a: { n: 1 } },
  ],
  ['a tuple', Joi.array().ordered(a, Joi.number()), ['a', 1]],
]

const card = vine.group([
  vine.group.if((data) => data['t'] === 'card', { amount: vine.number() }),
  vine.group.else({}),
])

export const vinePairs: Pair[] = [
  ['an extra field', vine.create(vine.object({ a: vine.string() })), row],
  ['a renamed field', vine.create(vine.object({ order_id: vine.string() }).toCamelCase()), { order_id: 'x' }],
  ['a group', vine.create(vine.object({ t: vine.string() }).merge(card)), { t: 'card', amount: '12' }],
]
