import { isDeepStrictEqual } from 'node:util'
import { describe, expect, it } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineContract, silentLogger } from '@litebus/core'
import { memoryStorage } from '@litebus/storage-memory'
import type { StandardSchemaV1 } from '@standard-schema/spec'
import { type } from 'arktype'
import { z } from 'zod'
import { documentOf, findingsOf, handlerOf } from '../../../support/contracts/check-documents.ts'

type Verdict = 'compatible' | 'conflict' | 'unchecked'
/** The same schema in zod and, as a definition, in ArkType. */
type Both = readonly [z.ZodType, unknown]

const uuid = '01890000-0000-7000-8000-000000000000'
const text: Both = [z.string(), 'string']
const number: Both = [z.number(), 'number']
const integer: Both = [z.int(), 'number.integer']
const id: Both = [z.uuid(), 'string.uuid']
const nil: Both = [z.null(), 'null']
const among = (...values: string[]): Both => [z.enum(values), type.enumerated(...values)]
const upTo = (length: number): Both => [z.string().max(length), `string <= ${String(length)}`]
const either = (a: Both, b: Both): Both => [z.union([a[0], b[0]]), [a[1], '|', b[1]]]
const list = (item: Both): Both => [z.array(item[0]), [item[1], '[]']]
const pair = (a: Both, b: Both): Both => [z.tuple([a[0], b[0]]), [a[1], b[1]]]
const record = (value: Both): Both => [z.record(z.string(), value[0]), { '[string]': value[1] }]
const object = (fields: Record<string, Both>): Both => [
  z.object(
    Object.fromEntries(
      Object.entries(fields).map(([key, [one]]) =>
        key.endsWith('?') ? [key.slice(0, -1), one.optional()] : [key, one],
      ),
    ),
  ),
  Object.fromEntries(Object.entries(fields).map(([key, [, one]]) => [key, one])),
]
const a = object({ a: text })
const ab = object({ a: text, b: text })
const card = object({ by: among('card'), a: text })
const cash = object({ by: among('cash') })
const isShort = (value: string): boolean => value.length < 2

/** Writer, reader, verdict, and a message that the writer allows. Unless they are compatible, the reader refuses it. */
type Change<Schema> = readonly [string, Schema, Schema, Verdict, unknown]

const changes: readonly Change<Both>[] = [
  ['nothing changes', a, a, 'compatible', { a: '' }],
  ['the writer adds a field', ab, a, 'compatible', { a: '', b: '' }],
  ['a new optional field', a, object({ a: text, 'b?': text }), 'compatible', { a: '' }],
  [
    'a new default',
    a,
    object({ a: text, b: [z.number().default(1), 'number = 1'] }),
    'compatible',
    { a: '' },
  ],
  ['a field becomes optional', a, object({ 'a?': text }), 'compatible', { a: '' }],
  ['a wider enum', among('x'), among('x', 'y'), 'compatible', 'x'],
  ['an enum becomes text', among('x', 'y'), text, 'compatible', 'y'],
  ['an integer becomes a number', integer, number, 'compatible', 1],
  ['a UUID becomes text', id, text, 'compatible', uuid],
  ['null is allowed', ab, either(a, nil), 'compatible', { a: '', b: '' }],
  ['a higher limit', upTo(2), upTo(3), 'compatible', 'xx'],
  ['a new variant', cash, either(card, cash), 'compatible', { by: 'cash' }],
  ['a tuple becomes a list', pair(text, text), list(text), 'compatible', ['', '']],
  ['a new required field', a, ab, 'conflict', { a: '' }],
  ['a renamed field', a, object({ b: text }), 'conflict', { a: '' }],
  ['a field becomes required', object({ 'a?': text }), a, 'conflict', {}],
  ['another type', a, object({ a: number }), 'conflict', { a: '' }],
  ['a narrower enum', among('x', 'y'), among('x'), 'conflict', 'y'],
  ['text becomes an enum', text, among('x', 'y'), 'conflict', 'z'],
  ['a number becomes an integer', number, integer, 'conflict', 0.5],
  ['text becomes a UUID', text, id, 'conflict', 'x'],
  ['null is refused', either(text, nil), text, 'conflict', null],
  ['a lower limit', upTo(3), upTo(2), 'conflict', 'xxx'],
  ['zero is refused', [z.number().min(0), 'number >= 0'], [z.number().gt(0), 'number > 0'], 'conflict', 0],
  ['a removed variant', either(card, cash), card, 'conflict', { by: 'cash' }],
  ['changed items', list(a), list(ab), 'conflict', [{ a: '' }]],
  ['an empty list is refused', list(text), [z.string().array().min(1), 'string[] > 0'], 'conflict', []],
  ['a value becomes a list', text, list(text), 'conflict', ''],
  ['a changed tuple', pair(text, text), pair(text, number), 'conflict', ['', '']],
  ['a changed record', record(text), record(number), 'conflict', { k: '' }],
  ['a strict reader', a, [z.strictObject({}), { '+': 'reject' }], 'conflict', { a: '' }],
  ['a refinement', text, [z.string().refine(isShort), type.string.narrow(isShort)], 'unchecked', 'xx'],
  [
    'a pipe',
    text,
    [z.string().transform(Number).pipe(z.int()), type.string.pipe(Number).to('number')],
    'unchecked',
    'x',
  ],
  ['text becomes a URL', text, [z.url(), 'string.url'], 'unchecked', 'x'],
  ['another pattern', id, [z.email(), 'string.email'], 'unchecked', uuid],
]

const treeOf = (leaf: z.ZodType): z.ZodType => {
  const tree: z.ZodType = z.object({ leaf, children: z.array(z.lazy(() => tree)) })
  return tree
}
const tree = { leaf: '', children: [{ leaf: '', children: [] }] }
const textsBy = (...keys: string[]) => z.partialRecord(z.enum(keys), z.string())
const named = z.string().meta({ id: 'Named' })
const ofZod: readonly Change<z.ZodType>[] = [
  ['the same tree', treeOf(z.string()), treeOf(z.string()), 'compatible', tree],
  ['a changed tree', treeOf(z.string()), treeOf(z.number()), 'conflict', tree],
  ['a refined reference', z.array(named), z.array(named.refine(isShort).optional()), 'unchecked', ['xx']],
  [
    'a refined intersection',
    ab[0],
    a[0].refine(() => false).and(z.object({ b: z.string() })),
    'unchecked',
    { a: '', b: '' },
  ],
  [
    'a refined key',
    record(text)[0],
    z.record(z.string().refine(isShort), z.string()),
    'unchecked',
    { xx: '' },
  ],
  ['a refined variant', z.string(), z.string().refine(isShort).nullable(), 'unchecked', 'xx'],
  ['a coercing writer', z.coerce.number(), z.number(), 'unchecked', '1'],
  ['a writer with a fallback', z.number().catch(0), z.number(), 'unchecked', 'x'],
  ['a preprocessing writer', z.preprocess(Number, z.number()), z.number(), 'unchecked', '1'],
  ['a trimming reader', z.string().min(1), z.string().trim().min(1), 'unchecked', ' '],
  ['a dropped flag', z.string().regex(/a/i), z.string().regex(/a/), 'unchecked', 'A'],
  ['a dropped Unicode flag', z.string().regex(/^.$/u), z.string().regex(/^.$/), 'unchecked', '😀'],
  [
    'an open intersection',
    z.looseObject({}).and(z.object({})),
    z.object({ a: z.string().optional() }),
    'unchecked',
    { a: 1 },
  ],
  ['a narrower URL', z.url(), z.url({ protocol: /^https$/ }), 'unchecked', 'ftp://example.com'],
  ['a date', z.date(), z.date(), 'compatible', new Date(0)],
  [
    'a bigint',
    z.object({ id: z.bigint() }),
    z.strictObject({ id: z.bigint().nullable() }),
    'compatible',
    { id: 1n },
  ],
  ['a date becomes text', z.date(), z.string(), 'conflict', new Date(0)],
  ['text becomes a date', z.iso.datetime(), z.date(), 'conflict', '2027-01-02T00:00:00Z'],
  ['a coerced date becomes a date', z.coerce.date(), z.date(), 'conflict', '2027-01-02T00:00:00Z'],
  ['a bigint becomes a date', z.array(z.bigint()), z.array(z.date()), 'conflict', [1n]],
  ['an open writer', z.looseObject({}), z.object({ a: z.string().optional() }), 'unchecked', { a: 1 }],
  [
    'a record becomes a union',
    z.record(z.string(), z.int()),
    z.union([object({ 'b?': text })[0], a[0]]),
    'unchecked',
    { b: 1 },
  ],
  ['a removed key', textsBy('a', 'b'), textsBy('a'), 'unchecked', { b: '' }],
  [
    'a pattern of keys',
    record(text)[0],
    z.looseRecord(z.string().regex(/b/), z.int()),
    'unchecked',
    { b: '' },
  ],
  ['a URL with a prefix', z.string().startsWith('h'), z.url().startsWith('h'), 'unchecked', 'h'],
  ['optional items', z.string().optional().array(), z.string().array(), 'unchecked', [undefined]],
  ['a limit in metadata', z.string().meta({ maxLength: 1 }), z.string().max(1), 'unchecked', 'xx'],
  [
    'a piped new field',
    z.object({}),
    z.object({ a: z.string().optional().pipe(z.string()) }),
    'unchecked',
    {},
  ],
  ['an invalid prefault', z.object({}), z.object({ a: z.string().min(1).prefault('') }), 'unchecked', {}],
  ['an exclusive union', z.string(), z.xor([z.string(), z.string().max(1)]), 'unchecked', ''],
]

const eventOf = (schema: StandardSchemaV1) =>
  defineContract({ name: 'placed', version: 1, stream: 'orders', schema })

async function verdictOf(writer: StandardSchemaV1, reader: StandardSchemaV1): Promise<string> {
  const findings = await findingsOf(
    documentOf('orders', { publishes: [eventOf(writer)] }),
    documentOf('billing', { handlers: [handlerOf(eventOf(reader))] }),
  )
  return findings.at(-1)?.severity ?? 'compatible'
}

async function stateAfterSending(writer: StandardSchemaV1, reader: StandardSchemaV1, message: unknown) {
  const storage = memoryStorage()
  await using sender = createBus({
    storage,
    logger: silentLogger,
    sends: [eventOf(writer)],
  })
  await using receiver = createBus({
    storage: storage.another(),
    logger: silentLogger,
    handlers: [handlerOf(eventOf(reader))],
  })
  const { id } = await sender.send(eventOf(writer), message)
  await receiver.runOnce()
  return (await storage.inbox.get(id))?.state
}

const convert = (schemaOf: (both: Both) => StandardSchemaV1) =>
  changes.map(([title, writer, reader, ...rest]): Change<StandardSchemaV1> => [
    title,
    schemaOf(writer),
    schemaOf(reader),
    ...rest,
  ])

describe.each([
  ['zod', [...convert(([schema]) => schema), ...ofZod]],
  ['ArkType', convert(([, definition]) => type.raw(definition))],
])('the verdict agrees with a real message in %s', (_, cases) => {
  it.each(cases)('%s', async (_title, writer, reader, verdict, message) => {
    expect(await verdictOf(writer, reader)).toBe(verdict)
    expect(await stateAfterSending(writer, reader, message)).toBe(
      verdict === 'compatible' ? 'succeeded' : 'parked',
    )
  })
})

it('does not pass a renamed optional field, which a handler would get as undefined', async () => {
  expect(await verdictOf(object({ 'a?': text })[0], object({ 'b?': text })[0])).toBe('unchecked')
})

it("does not pass ArkType's object, which includes arrays", async () => {
  expect(await verdictOf(type('object'), z.object({}))).toBe('unchecked')
  expect(await verdictOf(type({ a: 'object' }), z.object({ a: z.object({}) }))).toBe('unchecked')
})

it('does not trust the export of an unknown library to be complete', async () => {
  const { validate, jsonSchema } = z.string()['~standard']
  const other = { '~standard': { version: 1, vendor: 'other', validate, jsonSchema } } as const
  expect([await verdictOf(z.string(), other), await verdictOf(z.number(), other)]).toEqual([
    'unchecked',
    'conflict',
  ])
})

it('passes no pair of these schemas for which one of the messages is a counterexample', async () => {
  const cases = [...convert(([schema]) => schema), ...ofZod]
  const schemas = [...new Set(cases.flatMap(([, writer, reader]) => [writer, reader]))] as z.ZodType[]
  const messages = cases.map((one) => one[4])
  const parsed = schemas.map((schema) => {
    const results = messages.map((one) => schema.safeParse(one))
    return {
      schema,
      shapes: (['input', 'output'] as const).map((io) =>
        z.toJSONSchema(schema, { io, unrepresentable: 'any' }),
      ),
      sends: results.map(({ data }, at) => isDeepStrictEqual(data, messages[at])),
      refuses: results.map(({ success }) => !success),
    }
  })
  // Many cases build equal schemas, and the cost is quadratic.
  const parties = [
    ...new Map(parsed.map((one) => [JSON.stringify([one.shapes, one.sends, one.refuses]), one])).values(),
  ]
  const writers = parties.filter(({ sends }) => sends.includes(true))
  const findings = await findingsOf(
    ...writers.map(({ schema }, w) => documentOf(`w${String(w)}`, { publishes: [eventOf(schema)] })),
    ...parties.map(({ schema }, r) =>
      documentOf(`r${String(r)}`, { handlers: [handlerOf(eventOf(schema))] }),
    ),
  )
  const reported = new Set(findings.map(({ writer, reader = '' }) => writer + reader))
  const missed = writers.flatMap(({ shapes, sends }, w) =>
    parties
      .filter(
        ({ refuses }, r) =>
          !reported.has(`w${String(w)}r${String(r)}`) && sends.some((isSent, at) => isSent && refuses[at]),
      )
      .map((reader) => [shapes, reader.shapes]),
  )
  expect(missed).toEqual([])
}, 240_000)
