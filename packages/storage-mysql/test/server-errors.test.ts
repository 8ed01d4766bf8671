import { expect, it } from '@jest/globals'
import { isReadOnly } from '../src/errors/server-errors.ts'

it.each([
  ['--read-only', true],
  ['--read-only=ON', true],
  ['--super-read-only', true],
  ['--secure-file-priv', false],
])(
  'tells whether the option %s, which has prevented a statement, makes a server read-only',
  (option, expected) => {
    const text = `The MySQL server is running with the ${option} option so it cannot execute this statement`
    const cause = Object.assign(new Error(text), { errno: 1290, sqlState: 'HY000' })
    expect(isReadOnly(cause)).toBe(expected)
    expect(isReadOnly(new Error('Failed query: select 1 --note', { cause }))).toBe(expected)
  },
)
