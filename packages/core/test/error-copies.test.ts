import { expect, it, jest } from '@jest/globals'
import * as own from '../src/index.ts'

let other = own
await jest.isolateModulesAsync(async () => {
  other = await import('../src/index.ts')
})

it('recognizes the errors of another copy of the package with instanceof', () => {
  class StoreDown extends other.StoreUnavailableError {}
  const conflict = new other.IdempotencyConflictError('taken', [])
  expect(other.LiteBusError).not.toBe(own.LiteBusError)
  expect(conflict).toBeInstanceOf(own.IdempotencyConflictError)
  expect(conflict).toBeInstanceOf(own.LiteBusError)
  expect(conflict).not.toBeInstanceOf(own.DuplicateInFlightError)
  expect(new StoreDown('down')).toBeInstanceOf(own.StoreUnavailableError)
})

it('does not confuse its classes with those of an application that have the same name', () => {
  class ArgumentError extends own.LiteBusError {}
  class FormatError extends Error {}
  expect(new ArgumentError('FORMAT_INVALID', '')).toBeInstanceOf(ArgumentError)
  expect(new ArgumentError('FORMAT_INVALID', '')).not.toBeInstanceOf(own.ArgumentError)
  expect(new other.ArgumentError('')).not.toBeInstanceOf(ArgumentError)
  for (const value of [new FormatError(), null, 'text']) expect(value).not.toBeInstanceOf(own.FormatError)
})
