import { it } from '@jest/globals'
import { expectSameAsPlain } from '../../../support/workflows/on-bus.ts'

it.each([
  [100, 'memory'],
  [15, 'PostgreSQL'],
] as const)(
  '%i generated workflows in %s end as plain JavaScript does',
  (count, kind) => expectSameAsPlain(kind, 1, count),
  300_000,
)
