/* Instances take turns at a simulated broker; see docs/contributing/model-test.md. */
import { expect, it } from '@jest/globals'
import { brokers, historiesOn } from '../../../support/key-order/history.ts'
import { runHistory } from '../../../support/key-order/run-history.ts'
import { describeSeeds } from '../../../support/random/describe-seeds.ts'
import { fc } from '../../../support/random/fast-check.ts'

describeSeeds((seed) => {
  it.each(brokers)(
    'each key takes effect in order, nothing is lost, and the work ends: %s',
    async (broker) => {
      const property = fc.property(historiesOn(broker), async (history) => {
        expect(await runHistory(history)).toEqual([])
      })
      const numRuns = broker.startsWith('quorum') ? 400 : 100
      await fc.assert(property, {
        numRuns,
        seed,
        noDefaultPlugins: true,
        plugins: [fc.defaultReporter({ includeErrorInReport: true })],
      })
    },
    600_000,
  )
})
