import { expect, it } from '@jest/globals'
import { readFault } from '../src/errors.ts'

it.each([
  ['connect', 'EHOSTUNREACH', 'notSent'],
  ['connect', 'ENETUNREACH', 'notSent'],
  ['read', 'EHOSTUNREACH', 'unknown'],
  ['write', 'ENETUNREACH', 'unknown'],
])('takes a request that failed in %s with %s as %s', (syscall, code, kind) => {
  const error = Object.assign(new Error(`${syscall} ${code}`), { syscall, code })
  expect(readFault(error)).toEqual({ kind, code })
})
