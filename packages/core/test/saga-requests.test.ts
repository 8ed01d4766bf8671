import { expect, it } from '@jest/globals'
import { encodeStep, findRequest, validRequests, withRequest } from '../src/api/messages/saga-requests.ts'

const id = '00000000-0000-7000-8000-000000000000'
const requestsOf = (...scopes: string[]): string =>
  scopes.reduce(
    (text, digit, at) => withRequest(text, encodeStep({ scope: digit.repeat(16), stepId: id, at }), id),
    '',
  )

it('keeps the latest request of the last four saga instances', () => {
  const text = requestsOf('a', 'b', 'c', 'd', 'e', 'd')
  expect(['a', 'b', 'd'].map((digit) => findRequest(text, digit.repeat(16))?.at)).toEqual([undefined, 1, 5])
})

it('omits the malformed requests of a header', () => {
  const valid = requestsOf('a')
  expect([`${valid}\0,${valid}`, 'a.b.c.d', ''].map(validRequests)).toEqual([valid, undefined, undefined])
})
