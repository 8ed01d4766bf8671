import { describe, expect, it } from '@jest/globals'
import { fc } from '../../../integration-tests/support/random/fast-check.ts'
import { noteOnRounding } from '../src/typed-json/losses.ts'
import { parsePayload } from '../src/sends/payload.ts'
import { describeNote } from '../src/index.ts'

const parse = (body: string | Uint8Array) => parsePayload(body, 4 * 1024 * 1024)

describe('a typed payload', () => {
  it.each([
    ['{\n  "amount": 10,\n  "amount" : 1000\n}', 'line 3, column 3'],
    ['[{"a":{"a":1},"b":"\\"a\\":","\\u0061":2}]', 'line 1, column 28'],
    ['{"__proto__":1,"__proto__":2}', 'line 1, column 16'],
  ])('is refused with the place of its repeated field: %s', (text, place) => {
    expect(() => parse(text)).toThrow(`a repeated field at ${place},`)
  })

  it('is taken without a warning if JSON.stringify has written it', async () => {
    const isSafe = (_: string, value: unknown) => (Number.isInteger(value) ? Number(value) % 2 ** 53 : value)
    await fc.assert(
      fc.property(fc.jsonValue(), (value) => {
        const text = JSON.stringify(value, isSafe, 2)
        expect(parse(text)).toEqual({ value: JSON.parse(text) as unknown, notes: [] })
      }),
      { seed: 1, numRuns: 500 },
    )
  })

  it.each(['1234567890.123456789012', '1e-400', '0.10000000000000001'])(
    'gets a warning for the number %s',
    (number) => {
      expect(
        parse(`{"a":"1.00000000000000000001",\n"b":${number}}`).notes.map((note) => describeNote(note)),
      ).toEqual([expect.stringContaining('line 2, column 5')])
    },
  )

  it.each(['1.50', '1E2', '-0.0', '0.000001230', '1e21', '100.0'])('gets no warning for %s', (number) => {
    expect(parse(number).notes).toEqual([])
  })

  it('with an integer that would be rounded cannot be sent, and gets a warning elsewhere', () => {
    expect(() => parse('9007199254740993')).toThrow('write it as a string')
    expect(() => parse('9007199254740993.0')).toThrow('write it as a string')
    expect(noteOnRounding('9007199254740993')).toBeDefined()
  })

  it('is read in UTF-8 with a byte order mark, and refused in any other encoding', () => {
    const text = '\uFEFF{"name":"Zoë"}\r\n'
    expect(parse(Buffer.from(text)).value).toEqual({ name: 'Zoë' })
    const little = Buffer.from(text, 'utf16le')
    for (const body of [little, Buffer.from(little).swap16(), Buffer.from(text.slice(1), 'latin1')])
      expect(() => parse(body)).toThrow('save the file as UTF-8')
  })

  it.each([
    [' \r\n', 'empty input'],
    ['{\n“items”: 3}', 'a syntax error at line 2, column 1:'],
    ['{"items": “3”}', 'a syntax error at line 1, column 11:'],
    ['at position 7', 'a syntax error at line 1, column 1:'],
  ])('that is not JSON is refused with the cause: %j', (text, cause) => {
    expect(() => parse(text)).toThrow(cause)
  })

  it('far above the limit is refused for its size, whatever its syntax', () => {
    expect(() => parse(Buffer.alloc(17 * 1024 * 1024, '['))).toThrow('at most 4194304 bytes')
  })
})
