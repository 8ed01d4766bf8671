import { describe, expect, it } from '@jest/globals'
import { errorText } from '../src/adapter.ts'

const thrownBy = (work: () => unknown): unknown => {
  try {
    return work()
  } catch (error) {
    return error
  }
}

const coded = (code: unknown) => Object.assign(new Error('no'), { code })

describe('the stored error text', () => {
  it.each([
    ['its message', new TypeError('no such file'), 'no such file'],
    ['that of the only error of an aggregate', new AggregateError([new Error('inner')], 'outer'), 'inner'],
    ['led by a code in lower case', coded('card_declined'), 'card_declined: no'],
    ['led by a number', coded(11000), '11000: no'],
    ['without a code that the failure is named by', coded('SMTP_550'), 'no'],
    ['without a code that is a text of its own', coded('x'.repeat(100)), 'no'],
    ['without the legacy number of a DOMException', new DOMException('late', 'TimeoutError'), 'late'],
    ['a text that was thrown', 'out of stock', 'out of stock'],
    ['nothing of a value without one', { code: 5 }, undefined],
    ['nothing of an empty one', new Error(''), undefined],
    ['nothing of nothing', undefined, undefined],
    ['no half of a pair and no NUL, which no database takes', new Error('a\uD800b\0c'), 'a\uFFFDb\uFFFDc'],
    ['1 KB', new Error('x'.repeat(5000)), 'x'.repeat(1024)],
    ['whole characters', new Error(`x${'😀'.repeat(300)}`), `x${'😀'.repeat(255)}`],
  ])('is %s', (_, error, text) => {
    expect(errorText(error)).toBe(text)
  })

  it('is undefined for an error whose properties throw on access', () => {
    const error = new Proxy(new Error('a'), {
      get() {
        throw new Error('no')
      },
    })
    expect(errorText(error)).toBeUndefined()
  })

  it('does not repeat the payload', () => {
    const payload = '{"card":"4111 1111"}'
    expect(errorText(new Error(`cannot book ${payload} today`), payload)).toBe('cannot book [payload] today')
    for (const broken of ['4111 1111', `{"card":"4111 1111",}`, `${'{"a":1}'.repeat(20)} 4111`]) {
      const text = errorText(thrownBy(() => JSON.parse(broken)))
      expect(text).toContain('JSON')
      expect(text).not.toMatch(/4111|"a":1/u)
    }
  })
})
