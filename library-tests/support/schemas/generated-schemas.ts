/* Generates the plan of an object, with a payload for it, and builds that plan in each library. */
import { toStandardJsonSchema } from '@valibot/to-json-schema'
import { type, type Type } from 'arktype'
import { Effect, Schema as S } from 'effect'
import Joi from 'joi'
import * as v from 'valibot'
import * as yup from 'yup'
import { z } from 'zod'
import { fc } from '../../../integration-tests/support/random/fast-check.ts'
import { newId, secret, today, when, type Schema } from './delivery.ts'

/** Each kind of field, and what a payload may have for it. */
const values = {
  text: ['x', 'y'],
  date: [when],
  numeric: ['3'],
  optional: ['x', undefined],
  constant: ['x', undefined],
  random: ['x', undefined],
  time: [5, undefined],
} as const

type Kind = keyof typeof values

/** An object. If it renames, the payload has `old_text`, and the result has `text` instead. */
export interface Plan {
  readonly fields: Readonly<Record<string, Kind | Plan>>
  readonly isList: boolean
  readonly renames: boolean
}

const planOf = (depth: number): fc.Arbitrary<Plan> => {
  const kinds = fc.constantFrom(...(Object.keys(values) as Kind[]))
  const field = depth === 0 ? kinds : fc.oneof(kinds, kinds, planOf(depth - 1))
  return fc.record({
    fields: fc.dictionary(fc.constantFrom('a', 'b', 'c', 'd'), field, { minKeys: 1, noNullPrototype: true }),
    isList: fc.boolean(),
    renames: fc.boolean(),
  })
}

function payloadOf(plan: Kind | Plan): fc.Arbitrary<unknown> {
  if (typeof plan === 'string') return fc.constantFrom<unknown>(...values[plan])
  const object = fc
    .record({
      ...mapFields(plan, payloadOf),
      [plan.renames ? 'old_text' : 'text']: fc.constant('t'),
      secret: fc.constantFrom<unknown>(undefined, secret, { secret }),
    })
    .map((fields) => Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)))
  return plan.isList ? fc.array(object, { maxLength: 3 }) : object
}

export const plansWithPayloads = planOf(2).chain((plan) => fc.tuple(fc.constant(plan), payloadOf(plan)))

function mapFields<T>({ fields }: Plan, build: (field: Kind | Plan) => T): Record<string, T> {
  return Object.fromEntries(Object.entries(fields).map(([name, field]) => [name, build(field)]))
}

/** The words of one library. Each object strips the fields that it does not declare. */
interface Words<T> extends Readonly<Record<Kind, T>> {
  readonly object: (fields: Record<string, T>) => T
  readonly renaming: (fields: Record<string, T>) => T
  readonly list: (item: T) => T
}

function builder<T>(words: Words<T>): (plan: Kind | Plan) => T {
  return function build(plan): T {
    if (typeof plan === 'string') return words[plan]
    const object = words[plan.renames ? 'renaming' : 'object']({
      ...mapFields(plan, build),
      text: words.text,
    })
    return plan.isList ? words.list(object) : object
  }
}

const now = (): number => Number(today())
const rename = (input: unknown): object => {
  const { old_text: text, ...rest } = input as Record<string, unknown>
  return { ...rest, text }
}

const ofZod = builder<z.ZodType>({
  text: z.string(),
  date: z.date(),
  numeric: z.string().transform(Number),
  optional: z.string().optional(),
  constant: z.string().default('c'),
  random: z
    .string()
    .optional()
    .transform((id) => id ?? newId()),
  time: z.number().default(now),
  object: z.object,
  renaming: (fields) => z.preprocess(rename, z.object(fields)),
  list: z.array,
})

const ofValibot = builder<v.GenericSchema>({
  text: v.pipe(v.string(), v.trim()),
  date: v.date(),
  numeric: v.pipe(v.string(), v.transform(Number)),
  optional: v.optional(v.string()),
  constant: v.optional(v.string(), 'c'),
  random: v.optional(v.string(), newId),
  time: v.optional(v.number(), now),
  object: v.object,
  renaming: ({ text = v.never(), ...fields }) =>
    v.pipe(
      v.object({ ...fields, old_text: text }),
      v.transform((one) => rename(one)),
    ),
  list: v.array,
})

const arkObject = (fields: object): Type => type.raw({ '+': 'delete', ...fields })
const ofArkType = builder<unknown>({
  text: 'string',
  date: 'Date',
  numeric: 'string.numeric.parse',
  optional: 'string?',
  constant: 'string = "c"',
  random: type.string.default(newId),
  time: type.number.default(now),
  object: arkObject,
  renaming: ({ text, ...fields }) => arkObject({ ...fields, old_text: text }).pipe(rename),
  list: (item) => (item as Type).array(),
})

const ofEffect = builder<S.Top>({
  text: S.String,
  date: S.Date,
  numeric: S.NumberFromString,
  optional: S.optionalKey(S.String),
  constant: S.String.pipe(S.withDecodingDefault(Effect.succeed('c'))),
  random: S.String.pipe(S.withDecodingDefault(Effect.sync(newId))),
  time: S.Number.pipe(S.withDecodingDefault(Effect.sync(now))),
  object: S.Struct,
  renaming: (fields) => S.Struct(fields).pipe(S.encodeKeys({ text: 'old_text' })),
  list: S.Array,
})

const ofYup = builder<yup.Schema<unknown, yup.AnyObject, unknown, yup.Flags>>({
  text: yup.string().required(),
  date: yup.date().required(),
  numeric: yup.number().required(),
  optional: yup.string(),
  constant: yup.string().default('c'),
  random: yup.string().default(newId),
  time: yup.number().default(now),
  object: (fields) => yup.object(fields).stripUnknown(),
  renaming: (fields) => yup.object(fields).from('old_text', 'text').stripUnknown(),
  list: (item) => yup.array(item),
})

const joiObject = (fields: Record<string, Joi.Schema>) => Joi.object(fields).options({ stripUnknown: true })
const ofJoi = builder<Joi.Schema>({
  text: Joi.string().required(),
  date: Joi.date().required(),
  numeric: Joi.number().required(),
  optional: Joi.string(),
  constant: Joi.string().default('c'),
  random: Joi.string().default(newId),
  time: Joi.number().default(now),
  object: joiObject,
  renaming: (fields) => joiObject(fields).rename('old_text', 'text'),
  list: (item) => Joi.array().items(item),
})

export const builders: [library: string, build: (plan: Plan) => Schema][] = [
  ['zod', ofZod],
  ['valibot', ofValibot],
  ['valibot with its JSON Schema', (plan) => toStandardJsonSchema(ofValibot(plan))],
  ['ArkType', (plan) => ofArkType(plan) as Type],
  ['Effect', (plan) => S.toStandardSchemaV1(ofEffect(plan) as S.Codec<unknown, unknown>)],
  ['yup', ofYup],
  ['joi', ofJoi],
]
