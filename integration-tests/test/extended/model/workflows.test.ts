import { describe, it } from '@jest/globals'
import { expectLifetimeAsPlain } from '../../../support/workflows/lifetime/on-bus.ts'
import { expectSameAsPlain } from '../../../support/workflows/on-bus.ts'

const firstSeed = Number(process.env.LITEBUS_SEED ?? 1000)
const seedsOf = (count: number, perTest: number) =>
  Array.from({ length: count / perTest }, (_, index) => firstSeed + index * perTest)

describe.each([
  [5000, 'memory', 100],
  [300, 'PostgreSQL', 50],
] as const)('%i generated workflows in %s end as plain JavaScript does', (count, kind, perBus) => {
  it.each(seedsOf(count, perBus))('from seed %i', (seed) => expectSameAsPlain(kind, seed, perBus), 600_000)
})

describe.each([
  [5000, 'memory', 500],
  [300, 'PostgreSQL', 50],
] as const)(
  '%i generated workflows in %s are aborted, cancelled and changed alike',
  (count, kind, perTest) => {
    it.each(seedsOf(count, perTest))(
      'from seed %i',
      (seed) => expectLifetimeAsPlain(kind, seed, perTest),
      600_000,
    )
  },
)
