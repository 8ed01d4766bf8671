import { describe, expect, it } from '@jest/globals'
import { ArgumentError } from '../src/index.ts'
import { errorText } from '../src/policies/error-text.ts'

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
    ['prefixed with a lower-case code', coded('card_declined'), 'card_declined: no'],
    ['prefixed with a numeric code', coded(11000), '11000: no'],
    ['not prefixed with a code that is already the failure code', coded('SMTP_550'), 'no'],
    ['not prefixed with an overlong code', coded('x'.repeat(100)), 'no'],
    ['without the legacy number of a DOMException', new DOMException('late', 'TimeoutError'), 'late'],
    [
      'those of all errors of an aggregate',
      new AggregateError([new Error('a:25'), new Error('b:25')]),
      'a:25; b:25',
    ],
    [
      'that of an aggregate in a cause',
      new Error('fetch failed', { cause: new AggregateError(['a', 'b'], 'all') }),
      'fetch failed; caused by: all: a; b',
    ],
    [
      'the reason in a response body, without its other fields',
      { status: 422, error: { message: 'unknown recipient' }, token: 'secret' },
      'status: 422, error: unknown recipient',
    ],
    ['a number that was thrown', 404, '404'],
    ['a text that was thrown', 'out of stock', 'out of stock'],
    ['undefined for a value without a message', Object.freeze({ code: 5 }), undefined],
    ['undefined for an empty message', new Error(''), undefined],
    ['undefined for undefined', undefined, undefined],
    ['free of lone surrogates and NUL, which databases reject', new Error('a\uD800b\0c'), 'a\uFFFDb\uFFFDc'],
    [
      'followed by its causes',
      new Error('x', { cause: new Error('y', { cause: coded(7) }) }),
      'x; caused by: y; caused by: 7: no',
    ],
    [
      'without a cause that it quotes',
      new Error('failed: late', { cause: new Error('late') }),
      'failed: late',
    ],
    [
      'shortened to fit its cause',
      new Error('x'.repeat(5000), { cause: 'y' }),
      `${'x'.repeat(1010)}; caused by: y`,
    ],
    ['truncated to 1 KB', new Error('x'.repeat(5000)), 'x'.repeat(1024)],
    ['truncated at a character boundary', new Error(`x${'😀'.repeat(300)}`), `x${'😀'.repeat(255)}`],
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

  it('ends at a circular cause, and at a LiteBus error, whose cause may quote the payload', () => {
    const circular = new Error('a')
    circular.cause = new Error('b', { cause: circular })
    expect(errorText(circular)).toBe('a; caused by: b')
    expect(errorText(Object.assign(new ArgumentError('invalid'), { cause: 'card 4111' }))).toBe('invalid')
  })

  it('does not repeat the payload', () => {
    const payload = '{"card":"4111 1111"}'
    expect(errorText(new Error(`cannot book ${payload} today`), payload)).toBe('cannot book [payload] today')
    expect(errorText(new Error('no', { cause: payload }), payload)).toBe('no; caused by: [payload]')
    for (const broken of ['4111 1111', `{"card":"4111 1111",}`, `${'{"a":1}'.repeat(20)} 4111`]) {
      const text = errorText(thrownBy(() => JSON.parse(broken)))
      expect(text).toContain('JSON')
      expect(text).not.toMatch(/4111|"a":1/u)
    }
  })
})
