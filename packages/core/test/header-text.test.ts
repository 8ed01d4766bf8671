import { describe, expect, it } from '@jest/globals'
import { textOf } from '../src/adapter.ts'
import { headerText } from '../src/transport-kit/wire/header-text.ts'

describe.each([
  ['a Buffer', (text: string): Uint8Array => Buffer.from(text)],
  ['part of a larger array', (text: string) => new TextEncoder().encode(`<${text}>`).subarray(1, -1)],
])('the text of a header in %s', (_name, bytesOf) => {
  it.each(['', 'plain', 'žluť 🐎', 'a \ufffd b'])('round-trips: %j', (text) => {
    expect(textOf(bytesOf(text))).toBe(text)
  })

  it('has its byte order mark stripped', () => {
    expect(textOf(bytesOf('\ufeffmarked'))).toBe('marked')
  })
})

it.each([[0xff], [0x61, 0xc3], [0xed, 0xa0, 0x80]])(
  'is undefined for bytes that are not UTF-8: %j',
  (...bytes) => {
    expect(textOf(Uint8Array.from(bytes))).toBeUndefined()
    expect(textOf(Buffer.from(bytes))).toBeUndefined()
  },
)

it('is a list of strings for handlers if the header is repeated', () => {
  expect(headerText([Buffer.from('admin'), Buffer.from('user')])).toBe('["admin","user"]')
})
