import { describe, it } from '@jest/globals'
import { expectSameAsPlain } from '../../../support/workflows/on-bus.ts'

const firstSeed = Number(process.env.LITEBUS_SEED ?? 1000)

describe.each([
  [5000, 'memory', 100],
  [300, 'PostgreSQL', 50],
] as const)('%i generated workflows in %s end as plain JavaScript does', (count, kind, perBus) => {
  const seeds = Array.from({ length: count / perBus }, (_, index) => firstSeed + index * perBus)
  it.each(seeds)('from seed %i', (seed) => expectSameAsPlain(kind, seed, perBus), 600_000)
})
