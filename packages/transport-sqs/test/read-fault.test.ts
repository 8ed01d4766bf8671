import { expect, it } from '@jest/globals'
import { readFault } from '../src/errors.ts'

it('names the error of the socket also where the client has tried several times', () => {
  const refused = Object.assign(new Error('connect'), { code: 'ECONNREFUSED', $metadata: { attempts: 3 } })
  expect(readFault(refused)).toEqual({ kind: 'unknown', code: 'ECONNREFUSED' })
})
