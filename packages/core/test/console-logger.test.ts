import { expect, it, jest } from '@jest/globals'
import { consoleLogger } from '../src/util/logging/loggers.ts'

it('escapes the control characters that JSON allows', () => {
  using warn = jest.spyOn(console, 'warn').mockImplementation(() => undefined)
  consoleLogger.warn('failed', { id: 'é\u009b\u2028\u202e' })
  expect(warn.mock.calls).toEqual([['LiteBus: failed', String.raw`{"id":"é\u009b\u2028\u202e"}`]])
})
