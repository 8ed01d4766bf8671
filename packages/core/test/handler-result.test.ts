import { describe, expect, it } from '@jest/globals'
import { reject, retry, type HandlerResult } from '../src/index.ts'
import { failureOfResult, resultOfReturned } from '../src/api/handlers/handler-result.ts'
import { storeLimits } from '../src/api/messages/storable.ts'

it('a result from JavaScript without a code has the code UNKNOWN', () => {
  expect(retry(undefined as never)).toMatchObject({ kind: 'retry', code: 'UNKNOWN' })
  expect(retry({ afterMs: 5 } as never)).toMatchObject({ kind: 'retry', code: 'UNKNOWN', afterMs: 5 })
  expect(reject(undefined as never)).toMatchObject({ kind: 'reject', code: 'UNKNOWN' })
})

describe('failureOfResult', () => {
  it('treats undefined as success', () => {
    expect(failureOfResult(undefined)).toBeUndefined()
  })

  it.each<[string, HandlerResult, object]>([
    ['retry', retry({ code: 'later' }), { failure: { category: 'UNKNOWN', code: 'LATER' } }],
    [
      'retry with a delay',
      retry({ code: 'later', afterMs: 5 }),
      { failure: { category: 'UNKNOWN', code: 'LATER' }, retryAfterMs: 5 },
    ],
    ['reject', reject({ code: 'never' }), { failure: { category: 'REJECTED', code: 'NEVER' } }],
    [
      'a result built without retry() or reject()',
      { kind: 'reject', code: 'free text!' },
      { failure: { category: 'REJECTED', code: 'FREE_TEXT_' } },
    ],
  ])('maps %s to a failure', (_name, result, expected) => {
    expect(failureOfResult(result)).toEqual(expected)
  })

  it.each([
    [Number.NaN, undefined],
    [-1, 0],
    [Number.POSITIVE_INFINITY, storeLimits.delayMs],
  ])('clamps a delay of %p ms to the store limits, or drops it', (afterMs, expected) => {
    expect(failureOfResult(retry({ code: 'X', afterMs }))?.retryAfterMs).toBe(expected)
  })

  it.each([[null], [7], ['retry'], [{}], [{ kind: 'ok' }], [[]], [[{ kind: 'reject' }]]])(
    'treats %p as a success',
    (value) => {
      expect(failureOfResult(resultOfReturned(value))).toBeUndefined()
    },
  )

  it.each([[new Error('declined')], [[undefined, reject({ code: 'BAD' })]]])(
    'treats %p as an invalid result',
    (value) => {
      expect(failureOfResult(resultOfReturned(value))).toEqual({
        failure: { category: 'CONFIGURATION', code: 'HANDLER_RESULT_INVALID' },
      })
    },
  )
})
