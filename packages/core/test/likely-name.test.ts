import { expect, it } from '@jest/globals'
import { readOptions } from '../src/util/options/read-options.ts'

const shape = { maxAttempts: 'any?', batchSize: 'any?', leaseMs: 'any?', on: 'any?' } as const

it.each([
  ['maxAttemps', 'maxAttempts'],
  ['max_attempts', 'maxAttempts'],
  ['batchsize', 'batchSize'],
  ['leasMs', 'leaseMs'],
])('a misspelled option %s is refused with a suggestion', (found, meant) => {
  expect(() => readOptions('worker', { [found]: 1 }, { shape })).toThrow(
    `worker: expected no option ${found}: did you mean ${meant}?`,
  )
})

it.each(['retries', 'x', 'no', 'a'.repeat(100_000)])(
  'an unknown option with no close match is refused with the list of all options',
  (found) => {
    expect(() => readOptions('worker', { [found]: 1 }, { shape })).toThrow(
      'there are: maxAttempts, batchSize',
    )
  },
)

it('an internal option is accepted, but not listed', () => {
  const read = (given: object) =>
    readOptions('worker', given, { shape: { ...shape, keepsFirstBody: 'boolean?' } })
  expect(read({ keepsFirstBody: true })).toEqual({ keepsFirstBody: true })
  expect(() => read({ x: 1 })).toThrow(/there are: (?!.*keepsFirstBody)/u)
})
