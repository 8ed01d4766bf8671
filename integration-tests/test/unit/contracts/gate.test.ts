import { expect, it } from '@jest/globals'
import { defineContract, jsonSerializer } from '@litebus/core'
import type { StandardSchemaV1 } from '@standard-schema/spec'
import { toStandardJsonSchema } from '@valibot/to-json-schema'
import { type } from 'arktype'
import * as v from 'valibot'
import { z } from 'zod'
import { contracts, documentOf, findingsOf, handlerOf } from '../../../support/contracts/check-documents.ts'

const eventOf = (schema: StandardSchemaV1, more = {}) =>
  defineContract({ name: 'placed', version: 1, stream: 'orders', schema, ...more })
const orders = (schema: StandardSchemaV1, more = {}) =>
  documentOf('orders', { publishes: [eventOf(schema, more)] })
const billing = (schema: StandardSchemaV1, more = {}) =>
  documentOf('billing', { handlers: [handlerOf(eventOf(schema, more))] })
const both = (schema: StandardSchemaV1, more = {}) => [orders(schema, more), billing(schema, more)]
const gate = (now: object[], before: object[], accepted: object = []) =>
  contracts(...now, '--ci', '--accepted', accepted, '--previous', ...before)
const failing = (text: string) => ({ code: 3, out: expect.stringContaining(text) })
const paid = z.object({
  id: z.uuid(),
  at: z.iso.datetime().transform((text) => new Date(text)),
  note: z.string().optional(),
})

it('passes a harmless change beside a transform, but not a new service with that transform', async () => {
  expect(await gate(both(paid.extend({ more: z.int().optional() })), both(paid))).toMatchObject({ code: 0 })
  expect(await gate(both(paid), [orders(paid)])).toMatchObject(failing('may run code'))
})

it('compares the other fields of a valibot schema with transforms', async () => {
  const of = (more: v.ObjectEntries) =>
    toStandardJsonSchema(
      v.object({
        id: v.pipe(v.string(), v.trim()),
        n: v.pipe(v.string(), v.transform(Number), v.integer()),
        ...more,
      }),
    )
  expect(await gate(both(of({ a: v.optional(v.string()) })), both(of({})))).toMatchObject({ code: 0 })
  const conflicts = (
    await findingsOf(orders(z.object({ id: z.string(), n: z.string() })), billing(of({ a: v.string() })))
  ).filter(({ severity }) => severity === 'conflict')
  expect(conflicts).toMatchObject([{ field: 'a' }])
})

it('reports an event or field that no writer supplies any more, unless another one does', async () => {
  const other = documentOf('shop', { publishes: [eventOf(paid)] })
  for (const [writers, text] of [
    [[orders(paid, { name: 'created' })], 'no writer publishes'],
    [[], 'no writer publishes'],
    [[orders(paid.omit({ note: true }))], 'field note\n  The reader uses it'],
  ] as const) {
    expect(await gate([...writers, billing(paid)], both(paid))).toMatchObject(failing(text))
    expect(await gate([...writers, billing(paid), other], [...both(paid), other])).toMatchObject({ code: 0 })
  }
})

it('reports a field that one variant has lost', async () => {
  const of = (more: object) =>
    z.discriminatedUnion('by', [
      z.object({ by: z.literal('card'), ...more }),
      z.object({ by: z.literal('cash'), note: paid.shape.note }),
    ])
  const before = of({ note: paid.shape.note })
  expect(await gate([orders(of({})), billing(before)], both(before))).toMatchObject(
    failing('no writer declares'),
  )
})

it('does not take a computed default for a change', async () => {
  const schema = z.object({
    id: z.string().default(() => crypto.randomUUID()),
    default: z.number().default(Date.now),
  })
  expect(await gate(both(schema), both(schema))).toMatchObject({ code: 0 })
})

it.each([
  ['zod', z.object({ at: z.date().nullable() })],
  ['valibot', toStandardJsonSchema(v.object({ at: v.date() }))],
  ['ArkType', type({ at: 'Date' })],
])(
  'describes a date in %s as text with a note, and refuses a reader that takes only text',
  async (_, schema) => {
    const own = documentOf('orders', { publishes: [eventOf(schema)], handlers: [handlerOf(eventOf(schema))] })
    expect(await gate([own], [own])).toMatchObject({ code: 0 })
    expect(JSON.stringify(own)).toMatch(
      /"x-litebus-non-json":"date","type":"string","format":"date-time".*"\$litebus":/u,
    )
    const files = [orders(schema), billing(z.object({ at: z.string().nullable() }))]
    expect(await gate(files, files)).toMatchObject(failing('sends the type "date"'))
    const serialized = both(schema, { serializer: { ...jsonSerializer } })
    expect(await gate(serialized, serialized)).toMatchObject({ code: 0 })
  },
)

it('refuses a type that no body can carry', async () => {
  const files = both(z.object({ upload: z.file() }))
  expect(await gate(files, files)).toMatchObject(failing('"file", which a body cannot carry'))
})

it.each([
  z.coerce.date(),
  z.date().or(z.string()),
  z.date().catch(new Date(0)),
  z.preprocess((text) => new Date(String(text)), z.date()),
])('passes a date for a reader that also takes text (%#)', async (at) => {
  const files = [orders(z.object({ at: z.date() })), billing(z.object({ at }))]
  expect(await gate(files, files)).toMatchObject({ code: 0 })
})

it('accepts a finding with a reason, until a schema changes again', async () => {
  const changed = paid.extend({ id: z.uuidv7() })
  const run = (schema: z.ZodType, entries: object) =>
    gate([orders(schema), billing(paid)], both(paid), entries)
  const entry = JSON.parse(/--accepted: (.*)/u.exec((await run(changed, [])).out)?.[1] ?? '') as object
  const reviewed = [{ ...entry, reason: 'Version 7 is a UUID.' }]
  expect(await run(changed, [entry])).toMatchObject({
    code: 2,
    err: expect.stringMatching(/file-\d.*why the finding is harmless/u),
  })
  expect(await run(changed, reviewed)).toMatchObject({
    code: 0,
    out: 'Failed: 0, accepted: 1, unchanged: 1.',
  })
  expect(await run(changed.extend({ more: z.int() }), reviewed)).toMatchObject(failing('no longer apply'))
})

it('reports a conflict once, although the previous reader has it too', async () => {
  expect(await gate([orders(z.int()), billing(z.string())], both(z.string()))).toMatchObject(
    failing('Failed: 1,'),
  )
})

it('names the added values of an enum', async () => {
  const values = Array.from({ length: 40 }, (_, n) => `awaiting_step_${String(n)}`)
  expect(
    await findingsOf(orders(z.enum([...values, 'held', 'refunded'])), billing(z.enum(values).nullable())),
  ).toMatchObject([{ problem: 'The writer may send "held", "refunded", which the reader refuses.' }])
})

it.each(['const', 'enum', 'default', 'other'])(
  'refuses a deeply nested %s, and names the file',
  async (keyword) => {
    const text = JSON.stringify(orders(z.null())).replace(
      '"type":"null"',
      `"${keyword}":${'['.repeat(50_000)}${']'.repeat(50_000)}`,
    )
    expect(await contracts(Buffer.from(text))).toMatchObject({
      code: 2,
      err: expect.stringMatching(/file-0: .*100 levels/u),
    })
  },
)
