import { expect, it } from '@jest/globals'
import { outcomeOf } from '../src/features/workflows/calls/step-value.ts'

it.each([
  { valueTypes: undefined, warnings: [expect.stringContaining('its dates are text')] },
  { valueTypes: '{}', warnings: [] },
])(
  'reads a time without a note as text, and warns only if release 2.0 has stored it: %j',
  ({ valueTypes, warnings }) => {
    const warned: string[] = []
    const at = '1970-01-01T00:00:00.005Z'
    const step = {
      name: 'charge',
      kind: 'step',
      position: 1,
      startedAt: 0,
      value: JSON.stringify({ at }),
      ...(valueTypes && { valueTypes }),
    } as const
    expect(outcomeOf(step, (text) => warned.push(text))).toEqual({ position: 1, value: { at } })
    expect(warned).toEqual(warnings)
  },
)
