import { expect, it } from '@jest/globals'
import { fc } from '../../../integration-tests/support/random/fast-check.ts'
import { roundingOf } from '../src/features/sql/rounded-number.ts'

function fieldOf(number: string) {
  const { unsafeField, losesDecimals } = roundingOf(`{"a":{"b":1},"lines":[{},{"sum":${number},"n":2}]}`)
  return losesDecimals ? 'decimals' : unsafeField
}

it.each(['3.3333333333333333', '-1.123456789012345678', '0.10000000000000001', '1E-400'])(
  'finds that %s loses only decimals',
  (number) => {
    expect(fieldOf(number)).toBe('decimals')
  },
)

it('names a large number behind a quotient', () => {
  expect(roundingOf('{"mean":3.3333333333333333,"id":-9007199254740993.0}')).toEqual({ unsafeField: 'id' })
})

it.each(['9007199254740993', '9007199254740993.00', '1e400'])('names the field of %s', (number) => {
  expect(fieldOf(number)).toBe('lines.1.sum')
})

it.each(['19.900000000000000000', '-0.000000000000000000', '0.000000000000000001', '"9007199254740993"'])(
  'accepts %s',
  (number) => {
    expect(fieldOf(number)).toBeUndefined()
  },
)

it('accepts a float8 that PostgreSQL writes with more digits than JavaScript', () => {
  expect(fieldOf('9.999999999999999e+22')).toBeUndefined()
  expect(fieldOf('9.007199254740993e+15')).toBe('lines.1.sum')
})

it('accepts every double in its shortest form', async () => {
  await fc.assert(
    fc.property(fc.double({ noNaN: true, noDefaultInfinity: true }), (n) => {
      expect(fieldOf(n.toExponential())).toBeUndefined()
    }),
  )
})
