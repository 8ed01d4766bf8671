import { describe, expect, it } from '@jest/globals'
import { InvocationError, PayloadError, StoreUnavailableError, type Failure } from '../src/index.ts'
import { classifyFailure } from '../src/policies/classify-failure.ts'
import { failureCode } from '../src/policies/failure.ts'

const coded = (code: string): Error => Object.assign(new Error('password=hunter2'), { code })

/** Mimics the errors of PostgreSQL drivers. */
const databaseError = (code: string): Error => {
  class DatabaseError extends Error {}
  return Object.assign(new DatabaseError('Key (email)=(a@example.org) already exists'), { code })
}

describe('classifyFailure', () => {
  it.each<[string, unknown, Failure]>([
    ['a payload error', new PayloadError('x'), { category: 'DESERIALIZATION', code: 'PAYLOAD_INVALID' }],
    [
      'an unavailable store',
      new StoreUnavailableError('x'),
      { category: 'DEPENDENCY', code: 'STORE_UNAVAILABLE' },
    ],
    [
      'a wrapped error',
      new InvocationError('x', { cause: new PayloadError('y') }),
      { category: 'DESERIALIZATION', code: 'PAYLOAD_INVALID' },
    ],
    ['a refused connection', coded('ECONNREFUSED'), { category: 'DEPENDENCY', code: 'ECONNREFUSED' }],
    ['a timed-out connection', coded('ETIMEDOUT'), { category: 'TIMEOUT', code: 'ETIMEDOUT' }],
    [
      'a failed fetch',
      new TypeError('fetch failed', { cause: coded('ENOTFOUND') }),
      { category: 'DEPENDENCY', code: 'ENOTFOUND' },
    ],
    [
      'a refused connection wrapped by Sequelize',
      Object.assign(new Error('x'), { original: coded('ECONNREFUSED') }),
      { category: 'DEPENDENCY', code: 'ECONNREFUSED' },
    ],
    ['a code that only looks like a SQLSTATE', coded('53300'), { category: 'UNKNOWN', code: 'ERROR' }],
    ['an abort', new DOMException('x', 'AbortError'), { category: 'CANCELLED', code: 'ABORTED' }],
    ['a timeout', new DOMException('x', 'TimeoutError'), { category: 'TIMEOUT', code: 'TIMEOUT' }],
    ['a violated constraint', databaseError('23505'), { category: 'UNKNOWN', code: 'SQLSTATE_23505' }],
    ['a deadlock', databaseError('40P01'), { category: 'CONFLICT', code: 'SQLSTATE_40P01' }],
    ...['25006', '53300', '57P01', '57P03', '08006', '25P04'].map((state): [string, unknown, Failure] => [
      `a database that answers ${state}`,
      databaseError(state),
      { category: 'DEPENDENCY', code: `SQLSTATE_${state}` },
    ]),
    ['a bug', new TypeError('x of undefined'), { category: 'UNKNOWN', code: 'TYPEERROR' }],
    ['undefined', undefined, { category: 'UNKNOWN', code: 'THROWN_VALUE' }],
    ['text', 'secret', { category: 'UNKNOWN', code: 'THROWN_VALUE' }],
  ])('classifies %s', (_name, error, expected) => {
    expect(classifyFailure(error)).toEqual(expected)
  })
  it('tries the custom classifier first and sanitizes its code', () => {
    expect(classifyFailure(new Error('x'), () => ({ category: 'THROTTLED', code: 'rate limit!' }))).toEqual({
      category: 'THROTTLED',
      code: 'RATE_LIMIT_',
    })
    expect(classifyFailure(new PayloadError('x'), () => undefined).category).toBe('DESERIALIZATION')
  })
  it('copies no message, name or unknown code from an error', () => {
    const planted = Object.assign(coded('hunter2'), { name: 'hunter2' })
    expect(JSON.stringify(classifyFailure(planted))).not.toMatch(/hunter2/i)
  })
  it('survives a classifier that throws and values that cannot be read', () => {
    const hostile = new Proxy(
      {},
      {
        get: () => {
          throw new Error('x')
        },
      },
    )
    expect(classifyFailure(hostile)).toEqual({ category: 'UNKNOWN', code: 'UNCLASSIFIABLE' })
    expect(
      classifyFailure(new Error('x'), () => {
        throw new Error('y')
      }),
    ).toEqual({ category: 'UNKNOWN', code: 'ERROR' })
  })

  it.each([null, 'TIMEOUT', { category: 'WEATHER', code: 'X' }, { category: 'TIMEOUT' }, Promise.resolve()])(
    'falls back to the default rules when the classifier returns %p',
    (answer) => {
      expect(classifyFailure(new RangeError('x'), () => answer as never)).toEqual({
        category: 'UNKNOWN',
        code: 'RANGEERROR',
      })
    },
  )

  it.each([
    ['NOT_YET_KNOWN', { category: 'UNKNOWN', code: 'NOT_YET_KNOWN' }],
    ['toString', { category: 'UNKNOWN', code: 'TOSTRING' }],
    [undefined, { category: 'UNKNOWN', code: 'UNKNOWN' }],
  ])('recognizes an error from another copy of this package with code %p', (code, failure) => {
    const foreign = Object.assign(new Error('x'), { [Symbol.for('@litebus/error')]: true, code })
    expect(classifyFailure(foreign)).toEqual(failure)
  })
})

describe('failureCode', () => {
  it.each([
    ['OK_1.x-Y', 'OK_1.X-Y'],
    ['', 'UNKNOWN'],
    ['ä\n', '__'],
    ['x'.repeat(100), 'X'.repeat(64)],
  ])('converts %p to the code %p', (text, code) => {
    expect(failureCode(text)).toBe(code)
  })
})
