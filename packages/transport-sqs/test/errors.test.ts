import { inspect } from 'node:util'
import { expect, it } from '@jest/globals'
import { readFault, unavailable } from '../src/errors.ts'

it.each([
  ['connect', 'EHOSTUNREACH', 'notSent'],
  ['connect', 'ENETUNREACH', 'notSent'],
  ['read', 'EHOSTUNREACH', 'unknown'],
  ['write', 'ENETUNREACH', 'unknown'],
])('classifies a request that failed in %s with %s as %s', (syscall, code, kind) => {
  const error = Object.assign(new Error(`${syscall} ${code}`), { syscall, code })
  expect(readFault(error)).toEqual({ kind, code })
})

it('does not keep an answer of the service as a cause: it may quote the request with its token', () => {
  const answer = Object.assign(new Error('the request should have been x-amz-security-token:do-not-show'), {
    name: 'SignatureDoesNotMatch',
    $metadata: { httpStatusCode: 403, requestId: 'request-1' },
  })
  const printed = inspect(unavailable('SQS cannot be used', readFault(answer), answer))
  expect(printed).not.toContain('do-not-show')
  expect(printed).toContain('request-1')
})
