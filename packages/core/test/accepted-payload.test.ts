import { expect, jest, test } from '@jest/globals'
import { defineContract } from '../src/index.ts'
import {
  acceptedOf,
  recordAccepted,
  restoreAccepted,
  withGenerated,
  type Accepted,
} from '../src/api/contracts/accepted-payload.ts'

const contract = defineContract<unknown>({ name: 'booking', version: 1 })
const stored = async (input: unknown, result: unknown) => {
  const encoded = { version: 1, body: JSON.stringify(input) }
  const accepted = JSON.parse(JSON.stringify(await recordAccepted(contract, encoded, result))) as Accepted
  return { accepted, restored: await restoreAccepted(contract, encoded, accepted) }
}

test.each([
  [new Date(5)],
  [10n ** 30n],
  [{ link: new URL('a:b'), bytes: new Uint8Array([1]) }],
  [[undefined, Number.NaN, -Infinity, null, '', ['date', 5]]],
  [new Map([[new Date(1), new Set([1n])]])],
  [{ bytes: Buffer.from([0, 255]), nested: { list: [{}] } }],
  [JSON.parse('{"__proto__":{"isAdmin":true}}') as unknown],
])('the result %p of a schema is restored', async (result) => {
  expect((await stored('input', result)).restored).toStrictEqual({ message: result })
})

test('a result that equals its input takes no space', async () => {
  const input = { text: 'x'.repeat(1000) }
  expect(await stored(input, input)).toEqual({ accepted: {}, restored: { message: input } })
})

test('a result with an instance of a class is not restored, but keeps its generated members', async () => {
  const { accepted, restored } = await stored({ url: 'a:b' }, { url: new Response(), id: 'first' })
  expect(restored).toBeUndefined()
  expect(withGenerated(Object.freeze({ url: 'new', id: 'second' }), accepted)).toEqual({
    url: 'new',
    id: 'first',
  })
})

test('a generated member of any type keeps its first value', async () => {
  const { accepted } = await stored({}, { link: new URL('a:first'), id: 'first' })
  expect(withGenerated({ link: new URL('a:second'), id: 'second' }, accepted)).toStrictEqual({
    link: new URL('a:first'),
    id: 'first',
  })
})

test('a result is recorded in the form that release 2.0 reads, if that has its types', async () => {
  expect((await stored({}, { at: new Date(5) })).accepted).toEqual({
    generated: [[['at'], ['date', 5]]],
    value: [['object', ['list', ['list', 'at', ['date', 5]]]]],
  })
})

const nested = (depth: number, wrap: (inner: unknown) => unknown): unknown =>
  Array.from({ length: depth }).reduce(wrap, 1)
const reread = (accepted: Accepted) => JSON.parse(JSON.stringify(accepted)) as Accepted

test('the defaults of a list are restored with the same work per row, whatever its length', () => {
  const itemsCopiedPerRow = (length: number): number => {
    const rowsOf = (row: object) => Array.from({ length }, () => ({ ...row }))
    const accepted = reread(acceptedOf(rowsOf({}), rowsOf({ id: 'first' })))
    const copiers = (['with', 'slice', 'concat', 'toSpliced'] as const).map((name) =>
      jest.spyOn(Array.prototype, name),
    )
    const restored = withGenerated(rowsOf({ id: 'second' }), accepted)
    const copies = copiers.flatMap(({ mock }) => mock.results.map(({ value }) => value as unknown[]))
    for (const copier of copiers) copier.mockRestore()
    expect(restored).toEqual(rowsOf({ id: 'first' }))
    return copies.reduce((sum, copy) => sum + copy.length, 0) / length
  }
  expect(itemsCopiedPerRow(1000)).toBeLessThan(1.5 * itemsCopiedPerRow(100))
})

test.each([
  [
    'a long key above many rows',
    (size: number, row: object) => ({ ['k'.repeat(10 * size)]: Array.from({ length: size }, () => row) }),
  ],
  ['a default on each level', (size: number, row: object) => nested(size, (next) => ({ ...row, next }))],
])('the record of %s grows with the payload, and no faster', (_, payloadOf) => {
  const bytesPerRow = (size: number): number => {
    const first = payloadOf(size, { id: 'first' })
    const accepted = reread(acceptedOf(payloadOf(size, {}), first))
    const restored = withGenerated(payloadOf(size, { id: 'second' }), accepted)
    expect(JSON.stringify(restored) === JSON.stringify(first)).toBe(true)
    return JSON.stringify(accepted).length / size
  }
  expect(bytesPerRow(2000)).toBeLessThan(1.5 * bytesPerRow(200))
})

test('a payload keeps its defaults at any depth, although its first result is too deep to be stored', () => {
  const data = () => nested(50_000, (inner) => [inner])
  const accepted = reread(acceptedOf({ data: data() }, { data: data(), id: 'first' }))
  expect(accepted.value).toBeNull()
  expect((withGenerated({ data: data(), id: 'second' }, accepted) as { id: string }).id).toBe('first')
})

test('a payload that contains itself keeps its defaults', () => {
  const cycleOf = (members: object) => {
    const cycle: Record<string, unknown> = { ...members }
    return Object.assign(cycle, { self: cycle })
  }
  expect(acceptedOf(cycleOf({}), cycleOf({ id: 'first' })).generated).toEqual([[['id'], 'first']])
})

test.each(['short', 'long'.repeat(100)])(
  'a correction keeps only the defaults that it still omits',
  async (key) => {
    const { accepted: former } = await stored({ [key]: [{}, {}] }, { [key]: [{ id: 'a' }, { id: 'b' }] })
    const corrected = { version: 1, body: JSON.stringify({ [key]: [{ id: 'given' }, {}] }) }
    const result = { [key]: [{ id: 'given' }, { id: 'new' }] }
    const accepted = reread(await recordAccepted(contract, corrected, result, former))
    expect(withGenerated(result, accepted)).toEqual({ [key]: [{ id: 'given' }, { id: 'b' }] })
    expect(result).toEqual({ [key]: [{ id: 'given' }, { id: 'new' }] })
  },
)
