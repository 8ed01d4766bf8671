import { expect, it } from '@jest/globals'
import { restoreError } from '../src/errors/restored-error.ts'

it('reads an error that release 2.0 has stored as it is', () => {
  class Declined extends Error {}
  const cause = { name: 'Error', message: 'query', code: '23505', classNames: ['Error'] }
  const fields = { name: 'Declined', message: 'no', status: 402, response: { status: 402 } }
  const stored = { ...fields, classNames: ['Declined', 'Error'], cause }
  const copy = restoreError(stored, { classes: [Declined], refusalOf: String, onCopy: () => undefined })
  expect(copy).toBeInstanceOf(Declined)
  expect(copy.cause).toBeInstanceOf(Error)
  expect(copy).toMatchObject({ ...fields, cause: { code: '23505' } })
  expect(Reflect.get(copy, 'config')).toBeUndefined()
})
