import { expect, it } from '@jest/globals'
import { StoreUnavailableError } from '@litebus/core'
import { withStoreErrors } from '@litebus/processing/internal'
import { explainError } from '../src/errors/explain-error.ts'

const answer = (code: string) => ({ severity: 'ERROR', code })

it.each([
  [answer('40P01'), 'deadlock'],
  [answer('40001'), 'conflict'],
  [answer('55P03'), 'lockTimeout'],
  [answer('25P03'), 'idleTransaction'],
  [Object.assign(new Error('from an ORM'), { original: answer('40P01') }), 'deadlock'],
  [new StoreUnavailableError('from the store', { cause: answer('42501') }), 'denied'],
  [answer('23505'), undefined],
  [null, undefined],
  ['40P01', undefined],
])('explains %j as %s', (error, condition) => {
  expect(explainError(error)?.condition).toBe(condition)
})

it('lets a processor record the deadlock inside the error of an ORM as a conflict', () => {
  const error = new Error('Failed query', { cause: answer('40P01') })
  expect(withStoreErrors({ explainError }, undefined)(error)).toEqual({
    category: 'CONFLICT',
    code: 'SQLSTATE_40P01',
  })
})
