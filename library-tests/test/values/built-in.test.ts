import { expect, it, test } from '@jest/globals'
import { defineWorkflow } from '@litebus/bus'
import { createTestBus } from '@litebus/bus/testing'
import { defineHandler, defineJob, silentLogger as logger } from '@litebus/core'
import { Decimal } from 'decimal.js'
import { Op } from 'sequelize'
import { member, readInWorkflow, readsOf, refused } from '../../support/values/reads.ts'

const bytes = () => Uint8Array.from({ length: 32 }, (_, n) => n + 1).buffer
const views = [
  Int8Array,
  Uint8Array,
  Uint8ClampedArray,
  Int16Array,
  Uint16Array,
  Int32Array,
  Uint32Array,
  Float32Array,
  Float64Array,
  BigInt64Array,
  BigUint64Array,
]
const hide = <T extends object>(value: T, name: string, descriptor: PropertyDescriptor): T =>
  Object.defineProperty(value, name, descriptor)

class Line {
  sku = 'a'
  cost = 4
  shippedAt = new Date(5)
  toJSON() {
    return { sku: this.sku, shippedAt: this.shippedAt.toISOString() }
  }
}

class Invoice {
  id = 7n
  dueAt = new Date(0)
  total = new Decimal('1.5')
  card = '4242'
  token: string | null = 'token'
  note: string | undefined = undefined
  lines = [new Line(), new Line()]
  toJSON() {
    const [id, dueAt, total] = [String(this.id), this.dueAt.toISOString(), this.total.toJSON()]
    return {
      id,
      dueAt,
      total,
      card: '****',
      token: null,
      note: this.note,
      lines: this.lines.map((line) => line.toJSON()),
    }
  }
}

it.each([
  ...readsOf('an ArrayBuffer', () => new Response('%PDF').arrayBuffer(), [
    ['its bytes', (buffer) => Buffer.from(buffer).toString()],
  ]),
  ...readsOf('a DataView', () => new DataView(bytes(), 3, 4), [
    ['its bytes', (view) => [view.getUint32(0), view.byteLength]],
  ]),
  ...views.flatMap((View) =>
    readsOf(`a part of a ${View.name}`, () => new View(bytes(), 8, 2), [['its items', (view) => view]]),
  ),
  ...readsOf(
    'a value with more bytes than a step can have',
    () => ({ id: 7, file: new ArrayBuffer(2 ** 22) }),
    [
      ['its other fields', ({ id }) => id],
      ['its bytes', ({ file }) => file.byteLength, refused],
    ],
  ),
  ...readsOf('a match', () => /(?<year>\d{4})/u.exec('in 2027'), [
    ['its items', (match) => match?.[1]],
    ['its groups and index', (match) => [match?.groups?.['year'], match?.index]],
  ]),
  ...readsOf(
    'a condition of Sequelize',
    () => ({ paid: true, [Op.or]: [{ id: 1 }, { at: { [Op.lt]: new Date(0) } }] }),
    [['its operators', (where) => where]],
  ),
  ...readsOf(
    'an object with hidden members',
    () =>
      [1, 2].map((id) =>
        hide(hide({ id }, 'etag', { value: { at: new Date(id) } }), 'lazy', { get: () => id }),
      ),
    [
      ['their data', (rows) => rows.map((row) => member(row, 'etag'))],
      ['what a logger sees', (rows) => [rows, JSON.stringify(rows)]],
      ['a getter', ([row = {}]) => member(row, 'lazy'), refused],
    ],
  ),
  ...readsOf('an instance whose toJSON converts', () => new Invoice(), [
    ['a date', ({ dueAt }) => dueAt < new Date(1)],
    ['a bigint', ({ id }) => id + 1n],
    ['the text of a decimal', ({ total }) => String(total)],
    ['its JSON', (invoice) => JSON.stringify(invoice)],
    ['an undefined field', ({ note }) => note],
    ['a member that it lacks', (invoice) => [member(invoice, 'coupon'), 'coupon' in invoice]],
    ['a field that it has assigned', (invoice) => Object.assign(invoice, { card: 'new' }).card],
    ['a masked field', ({ card }) => card, refused],
    ['a field that has become null', ({ token }) => token, refused],
    ['the fields of its parts', ({ lines }) => lines.map(({ sku, shippedAt }) => [sku, shippedAt])],
    ['the JSON of its parts', ({ lines }) => JSON.stringify(lines)],
    ['a hidden field of a part', ({ lines }) => lines[0]?.cost, refused],
  ]),
  ...readsOf('a regular expression', () => /a/u, [['its source', ({ source }) => source, refused]]),
])('a workflow reads %s', async (_, run) => {
  const { found, expected } = await run()
  expect(found).toEqual(expected)
})

test.each<[string, () => object]>([
  ['URLSearchParams', () => new URLSearchParams('a=1')],
  ['a RegExp', () => /a/u],
  ['a Blob', () => new Blob(['a'])],
])('the error for %s advises nothing that would continue without its content', async (_, load) => {
  const { advice } = await readInWorkflow(load, ['text', String, refused])
  expect(advice).toContain('content was not stored')
  expect(advice).not.toMatch(/toJSON|registerClass|retry/u)
})

test('a value is read alike after it has passed a payload, a result or a second step', async () => {
  const child = defineJob<Float32Array, { vector: Float32Array; invoice: Invoice }>({
    name: 'child',
    version: 1,
  })
  const parent = defineJob<null, unknown>({ name: 'parent', version: 1 })
  const handlers = [
    defineHandler({
      contract: child,
      handle: (vector) => hide({ vector, invoice: new Invoice() }, 'etag', { value: 'e' }),
    }),
    defineWorkflow({
      contract: parent,
      async handle(_, { run, step }) {
        const { result } = await run('child', child, Float32Array.of(0.5))
        const [copy, line] = await step('copy', () => [result, result.invoice.lines[0]] as const)
        return [[...copy.vector], member(copy, 'etag'), copy.invoice.dueAt, line?.shippedAt]
      },
    }),
  ]
  await using bus = await createTestBus({ logger, handlers })
  const { id } = await bus.deliver(parent, null)
  expect(await bus.jobOf(parent, id).status()).toEqual({
    state: 'succeeded',
    result: [[0.5], 'e', new Date(0), new Date(5)],
  })
})
