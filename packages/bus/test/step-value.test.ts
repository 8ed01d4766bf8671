import { expect, it } from '@jest/globals'
import { outcomeOf } from '../src/features/workflows/calls/step-value.ts'

it.each([
  { valueTypes: undefined, warnings: [expect.stringContaining('its dates are text')] },
  { valueTypes: '{}', warnings: [] },
])(
  'reads a time without a note as text, and warns only if release 2.0 has stored it: %j',
  ({ valueTypes, warnings }) => {
    const warned = []
    const step = { name: 'charge', position: 1, value: '{"at":"1970-01-01T00:00:00.005Z"}', valueTypes }
    expect(outcomeOf(step, (text) => warned.push(text)).value).toEqual({ at: '1970-01-01T00:00:00.005Z' })
    expect(warned).toEqual(warnings)
  },
)
