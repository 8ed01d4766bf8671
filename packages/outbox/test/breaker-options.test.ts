import { expect, it } from '@jest/globals'
import { resolveBreakerOptions } from '../src/breaker-options.ts'

it.each([
  [{}, 15_000],
  [{ initialDelayMs: 60_000 }, 60_000],
  [{ initialDelayMs: 60_000, maxDelayMs: 1000 }, 1000],
])('a circuit breaker with %j waits at most %i ms', (given, maxDelayMs) => {
  expect(resolveBreakerOptions(given).waits).toMatchObject({ maxDelayMs })
})
