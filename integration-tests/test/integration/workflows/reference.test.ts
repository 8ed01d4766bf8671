import { it } from '@jest/globals'
import { expectLifetimeAsPlain } from '../../../support/workflows/lifetime/on-bus.ts'
import { expectSameAsPlain } from '../../../support/workflows/on-bus.ts'

it.each([
  [100, 'memory'],
  [15, 'PostgreSQL'],
] as const)(
  '%i generated workflows in %s end as plain JavaScript does',
  (count, kind) => expectSameAsPlain(kind, 1, count),
  300_000,
)

it.each([
  [150, 'memory'],
  [10, 'PostgreSQL'],
] as const)(
  '%i generated workflows in %s are aborted, cancelled and changed as in plain JavaScript',
  (count, kind) => expectLifetimeAsPlain(kind, 1, count),
  300_000,
)
