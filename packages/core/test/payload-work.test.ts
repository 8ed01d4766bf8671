import { afterEach, expect, jest, test } from '@jest/globals'
import { validateNow } from '../src/api/contracts/contract-registry.ts'
import { errorText } from '../src/policies/error-text.ts'
import { encodePayload, type PayloadForms } from '../src/api/payloads/encode-payload.ts'
import { encodeValue } from '../src/api/values/encode-value.ts'
import { defineContract } from '../src/index.ts'

afterEach(() => {
  jest.restoreAllMocks()
})

const contractOf = (parse: (input: unknown) => unknown) =>
  defineContract<unknown>({
    name: 'tree',
    version: 1,
    schema: { '~standard': { version: 1, vendor: 'test', validate: (input) => ({ value: parse(input) }) } },
  })

/** A list of `size` rows below as many levels. */
const deepList = (size: number, row: object): unknown =>
  Array.from({ length: size }).reduce(
    (inner) => ({ inner }),
    Array.from({ length: size }, () => ({ ...row })),
  )

/** By what factor the operations grow with ten times the data. */
async function growthOf(operationsFor: (size: number) => number | Promise<number>): Promise<number> {
  const small = await operationsFor(50)
  jest.restoreAllMocks()
  return (await operationsFor(500)) / Math.max(1, small)
}

test('the search for cycles does not compare each object with all its ancestors', async () => {
  const growth = await growthOf((size) => {
    const message = deepList(size, { price: 1 })
    const { includes } = Array.prototype
    let compared = 0
    jest.spyOn(Array.prototype, 'includes').mockImplementation(function (this: unknown[], item) {
      compared += this.length
      return includes.call(this, item)
    })
    const { losses } = encodeValue(message)
    const operations = size + compared
    expect(losses).toEqual([])
    return operations
  })
  expect(growth).toBeLessThan(15)
})

test('the check that a schema restores dates does not format the path of each', async () => {
  const growth = await growthOf((size) => {
    const contract = contractOf(() => deepList(size, { at: new Date(0) }))
    const formatted = jest.spyOn(RegExp.prototype, 'test')
    void encodePayload(contract, deepList(size, { at: new Date(0) }))
    return formatted.mock.calls.length
  })
  expect(growth).toBeLessThan(15)
})

test('a schema that does not say what it reads is called no more often for more rows', () => {
  const callsFor = (size: number) => {
    const parse = jest.fn(() => deepList(size, {}))
    const { body } = encodePayload(contractOf(parse), deepList(size, { secret: 1 })) as PayloadForms
    expect(Buffer.from(body).toString()).not.toContain('secret')
    return parse.mock.calls.length
  }
  expect(callsFor(500)).toBe(callsFor(5))
})

// The steps of a regular expression cannot be counted. A search from each quote would take hours for this text.
test('an error that quotes a large payload is cut to its beginning', () => {
  const quoted = JSON.stringify(Array.from({ length: 1_000_000 }, String)).replaceAll(',', ', ')
  expect(errorText(new Error(quoted))).toBe(quoted.slice(0, 1024))
})

test('a payload that is too deep for a recursive schema gets an error that says so', () => {
  const parse = (input: unknown): unknown => (Array.isArray(input) ? input.map(parse) : input)
  const payload: unknown = JSON.parse('['.repeat(100_000) + ']'.repeat(100_000))
  expect(() => validateNow(contractOf(parse), payload)).toThrow('nested too deeply')
})
