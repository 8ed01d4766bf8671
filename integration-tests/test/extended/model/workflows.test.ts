import { describe, expect, it } from '@jest/globals'
import { spread } from '../../../support/spread.ts'
import { storageKinds } from '../../../support/storages/tested-storages.ts'
import { expectLifetimeAsPlain } from '../../../support/workflows/lifetime/on-bus.ts'
import { expectSameAsPlain, expectSameOnRunningBus } from '../../../support/workflows/on-bus.ts'
import { countSharedCheckpoints } from '../../../support/workflows/shared-checkpoints.ts'

const firstSeed = Number(process.env.LITEBUS_SEED ?? 1000)
/** A fifth of them runs. */
const seedsOf = (count: number, perTest: number) => {
  const seeds = Array.from({ length: count / perTest }, (_, index) => firstSeed + index * perTest)
  return [...Map.groupBy(seeds, (_, index) => Math.floor(index / 5)).values()].flatMap((five) => spread(five))
}

describe.each(storageKinds)('generated workflows in %s', (kind) => {
  const isInMemory = kind === 'memory'
  const count = isInMemory ? 5000 : 300
  const [perBus, perTest] = isInMemory ? [100, 500] : [50, 50]

  it.each(seedsOf(count, perBus))(
    'end as plain JavaScript does, from seed %i',
    (seed) => expectSameAsPlain(kind, seed, perBus),
    600_000,
  )

  it('end alike on a running bus, with local wake-ups and shared checkpoints in use', async () => {
    using shared = countSharedCheckpoints()
    expect(await expectSameOnRunningBus(kind, 30)).toBeGreaterThan(0)
    expect(shared.count() > 0).toBe(kind === 'PostgreSQL')
  }, 600_000)

  it.each(seedsOf(count, perTest))(
    'are aborted, cancelled and changed alike, from seed %i',
    (seed) => expectLifetimeAsPlain(kind, seed, perTest),
    600_000,
  )
})
