import { expect, it } from '@jest/globals'
import { brokerPlace } from '../src/index.ts'
import { bench, source } from './arrange.ts'

it.each([null, -1, Number.NaN])(
  'refuses a retention of %s, with which no plan would warn correctly',
  (retentionMs) => {
    const { transport } = bench()
    expect(() => brokerPlace({ transport, source, retentionMs: retentionMs as number })).toThrow(
      'expected retentionMs above 0',
    )
  },
)

it.each(['maxHeldBytes', 'maxSpilledBytes', 'quietMs'])(
  'refuses a %s that is negative or no number',
  (name) => {
    const { transport } = bench()
    for (const value of [-1, Number.NaN, 'x']) {
      expect(() => brokerPlace({ transport, source, [name]: value })).toThrow(`expected ${name} to be`)
    }
  },
)
